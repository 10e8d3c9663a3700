package io.spirula.simulator.zones;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.xml.XmlElement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * A version as the S3 API returns it.
 *
 * @param replication the value of x-amz-replication-status; empty without one
 */
record ObservedVersion(
        BucketClient.Listed listed, Content content, Settings settings, boolean isEncrypted, String replication) {
    /** The parts of a version that never change. */
    record Content(String label, String type, Bytes data) {
        static final Content MARKER = new Content("marker", "", Bytes.EMPTY);

        @Override
        public String toString() {
            return label + (equals(MARKER) ? "" : ":" + data.size());
        }
    }

    /** @param retention the mode and the end of a retention that lasts beyond the run; otherwise empty */
    record Settings(Map<String, String> tags, boolean legalHold, String retention) {}

    /** Reads all versions of a key, oldest first. */
    static CompletableFuture<List<ObservedVersion>> readAll(BucketClient client, String key) {
        List<ObservedVersion> all = new ArrayList<>();
        return client.versions(key, false)
                .thenCompose(versions ->
                        AsyncLoop.each(versions, listed -> read(client, listed).thenAccept(all::add)))
                .thenApply(_ -> all);
    }

    private static CompletableFuture<ObservedVersion> read(BucketClient client, BucketClient.Listed listed) {
        if (listed.isMarker()) {
            return completedFuture(
                    new ObservedVersion(listed, Content.MARKER, new Settings(Map.of(), false, ""), false, ""));
        }
        String resource = listed.key() + "?versionId=" + listed.id();
        return client.send("GET", resource)
                .thenCombine(client.send("GET", resource + "&tagging"), (object, tagging) -> {
                    Headers headers = BucketClient.expect(object).headers();
                    Map<String, String> tags = new TreeMap<>();
                    XmlElement.parse(BucketClient.expect(tagging).body(), "Tagging")
                            .path("TagSet")
                            .all("Tag")
                            .forEach(tag -> tags.put(tag.required("Key"), tag.required("Value")));
                    String until = headers.get("x-amz-object-lock-retain-until-date", "");
                    boolean lasts = !until.isEmpty()
                            && Instant.parse(until).isAfter(client.clock().now().plus(Duration.ofDays(1)));
                    return new ObservedVersion(
                            listed,
                            new Content(
                                    headers.get(BucketClient.LABEL, ""),
                                    headers.get("content-type", ""),
                                    object.body()),
                            new Settings(
                                    tags,
                                    "ON".equals(headers.get("x-amz-object-lock-legal-hold")),
                                    lasts ? headers.get("x-amz-object-lock-mode") + " " + Instant.parse(until) : ""),
                            headers.has("x-amz-server-side-encryption"),
                            headers.get("x-amz-replication-status", ""));
                });
    }

    boolean isEqualTo(ObservedVersion other) {
        return content.equals(other.content) && settings.equals(other.settings);
    }

    @Override
    public String toString() {
        return content + (settings.tags.isEmpty() ? "" : settings.tags.toString()) + (settings.legalHold ? " held" : "")
                + (settings.retention.isEmpty() ? "" : " retained") + " " + KeyLedger.brief(listed.id());
    }
}
