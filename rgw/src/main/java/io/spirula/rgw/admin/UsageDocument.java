package io.spirula.rgw.admin;

import io.spirula.common.format.Formatter;
import io.spirula.common.format.TimeFormats;
import io.spirula.rgw.usage.UsageCounts;
import io.spirula.rgw.usage.UsageEntry;
import io.spirula.rgw.usage.UsageFilter;
import io.spirula.rgw.usage.UsageLog;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Writes the output of {@code radosgw-admin usage show}: the matching usage log entries and the totals per user.
 *
 * @param categories the kinds of requests to show; empty for all
 */
public record UsageDocument(UsageFilter filter, Set<String> categories, boolean entries, boolean summary) {
    public CompletableFuture<Void> write(UsageLog log, Formatter out) {
        SortedMap<String, SortedMap<String, UsageCounts>> sums = new TreeMap<>();
        out.openObject("usage");
        if (entries) {
            out.openArray("entries");
        }
        return log.read(filter, entry -> {
                    if (entries && !sums.containsKey(entry.user())) { // The entries of a user follow each other.

                        endLastUser(out, sums.keySet());
                        out.openObject("user").put("user", entry.user()).openArray("buckets");
                    }
                    SortedMap<String, UsageCounts> sum = sums.computeIfAbsent(entry.user(), x -> new TreeMap<>());
                    SortedMap<String, UsageCounts> shown = new TreeMap<>(entry.categories());
                    shown.keySet().removeIf(name -> !categories.isEmpty() && !categories.contains(name));
                    shown.forEach((category, traffic) -> sum.merge(category, traffic, UsageCounts::plus));
                    if (entries) {
                        write(entry, shown, out);
                    }
                })
                .thenAccept(x -> {
                    if (entries) {
                        endLastUser(out, sums.keySet());
                        out.close();
                    }
                    if (summary) {
                        out.objects("summary", "user", sums.entrySet(), sum -> {
                            categories(sum.getValue(), out.put("user", sum.getKey()));
                            UsageCounts total =
                                    sum.getValue().values().stream().reduce(UsageCounts.NONE, UsageCounts::plus);
                            out.object("total", () -> counts(total, out));
                        });
                    }
                    out.close();
                });
    }

    private static void endLastUser(Formatter out, Set<String> written) {
        if (!written.isEmpty()) {
            out.close().close();
        }
    }

    private static void write(UsageEntry entry, SortedMap<String, UsageCounts> shown, Formatter out) {
        out.openObject("bucket")
                .put("bucket", entry.bucket())
                .put("time", TimeFormats.utc(entry.hour()))
                .put("epoch", entry.hour().getEpochSecond())
                .put("owner", entry.user());
        categories(shown, out);
        out.close();
    }

    private static void categories(SortedMap<String, UsageCounts> all, Formatter out) {
        out.objects("categories", "entry", all.entrySet(), e -> counts(e.getValue(), out.put("category", e.getKey())));
    }

    private static void counts(UsageCounts traffic, Formatter out) {
        out.put("bytes_sent", traffic.bytesSent())
                .put("bytes_received", traffic.bytesReceived())
                .put("ops", traffic.requests())
                .put("successful_ops", traffic.successful());
    }
}
