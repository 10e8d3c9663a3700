package io.spirula.rgw.store.format;

import io.spirula.common.admin.GatedFormat;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.LogRateLimiter;
import io.spirula.common.stream.FutureFailures;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.RadosException;
import io.spirula.librados.ReadOperation;
import io.spirula.rgw.store.StoreException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The record of a store's format, and the formats that its running gateways read. The store records each format that it
 * has reached as an omap key of the object that all gateways watch, and as the marks of {@link ShardFence}.
 */
public final class FormatRecord {
    /** The format that this release writes. Stores and operators use this name. */
    public static final String CURRENT = "0.3";

    /** The formats that this release opens. */
    private static final Set<String> KNOWN = Set.of("0.1", "0.2", CURRENT);

    /** The notification that only asks for a {@link #REPLY}. Earlier releases read it as a change of no cell. */
    public static final Bytes QUESTION = Bytes.zeros(8);

    /** A gateway's reply to each notification: its level of {@link GatedFormat}. */
    public static final Bytes REPLY = Bytes.of(Integer.toString(GatedFormat.newestLevel()));

    private static final String PREFIX = "format/";
    private static final int MAX_FORMATS = 100;

    /** The time to wait for the gateways' replies. The watch of a gateway that has died ends sooner. */
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(15);

    private final AsyncIoCtx io;
    private final Bytes object;
    private final Set<String> recorded = new HashSet<>();

    /** Creates the access to the record. {@code object} is the one that all gateways watch. */
    public FormatRecord(AsyncIoCtx io, Bytes object) {
        this.io = io;
        this.object = object;
    }

    /** Reads the record, and returns whether it exists. Fails with a {@link StoreException} for an unknown format. */
    public CompletableFuture<Boolean> load() {
        ReadOperation read = new ReadOperation();
        var keys = read.omap(Bytes.EMPTY, Bytes.of(PREFIX), MAX_FORMATS);
        return io.operate(object, read)
                .thenAccept(
                        result -> result.get(keys).entries().values().forEach(name -> recorded.add(known(name.utf8()))))
                .exceptionallyCompose(FutureFailures.on(RadosException.NotFound.class, CompletableFuture::allOf))
                .thenApply(x -> !recorded.isEmpty());
    }

    private static String known(String format) {
        if (!KNOWN.contains(format)) {
            throw new StoreException("the S3 gateway's store has the format " + LogRateLimiter.printable(format)
                    + ", but this release knows only the formats up to " + CURRENT + ": install a newer release");
        }
        return format;
    }

    /** Returns whether the record is known to have the current format. */
    public boolean isCurrent() {
        return recorded.contains(CURRENT);
    }

    /** Adds the current format to the record. Nothing is ever removed, so a slow gateway cannot lower the format. */
    public CompletableFuture<Void> recordCurrent() {
        return io.setOmap(object, Map.of(Bytes.of(PREFIX + CURRENT), Bytes.of(CURRENT)))
                .thenRun(() -> recorded.add(CURRENT));
    }

    /** Asks the running gateways, and returns the level of {@link GatedFormat} of each, by its name and address. */
    public CompletableFuture<Map<String, Integer>> gatewayLevels() {
        return io.notify(object, QUESTION, REPLY_TIMEOUT)
                .thenCompose(answers -> io.listWatchers(object).thenApply(watchers -> {
                    Map<Long, String> addresses = new TreeMap<>();
                    watchers.forEach(each -> addresses.put(each.client().number(), " at " + each.addr()));
                    Map<String, Integer> levels = new TreeMap<>();
                    answers.replies().forEach(reply -> {
                        long client = reply.watcher().client();
                        levels.put("client." + client + addresses.getOrDefault(client, ""), level(reply.payload()));
                    });
                    return levels;
                }))
                .exceptionallyCompose(FutureFailures.orElse(RadosException.NotFound.class, Map.of()));
    }

    /** Gateways of release 0.1 send an empty reply, and those of 0.2 the name of their release. */
    private static int level(Bytes reply) {
        return reply.isEmpty()
                ? GatedFormat.NO_LEVEL
                : GatedFormat.levelIn(Map.of(GatedFormat.METADATA_KEY, reply.utf8()));
    }
}
