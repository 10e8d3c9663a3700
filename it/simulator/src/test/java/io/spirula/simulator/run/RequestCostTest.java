package io.spirula.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.ByteSource;
import io.spirula.it.support.Tier;
import io.spirula.rgw.storage.NewObjectMetadata;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts the round trips of S3 requests, and their writes to the data pool. */
@Tag(Tier.CI)
class RequestCostTest extends BucketScenario {
    /** Makes the gateway reserve blob ids and create the journal, which it does once for many requests. */
    @BeforeEach
    void warmUp() {
        put("first");
    }

    /** Returns the round trips that a request waits for, and the writes to the data pool before the next batch. */
    private String cost(Runnable request) {
        awaitJournal();
        int roundTrips = s3.counter.roundTrips();
        int writes = s3.counter.dataWrites();
        request.run();
        int awaited = s3.counter.roundTrips() - roundTrips;
        simulation.runFor(Duration.ofMillis(200));
        return awaited + " round trips, " + (s3.counter.dataWrites() - writes) + " writes";
    }

    private String cost(String method, String target, int size, String... headers) {
        return cost(
                () -> assertThat(s3.send(method, target, data(size), headers).status())
                        .isBetween(200, 204));
    }

    private String costOfUnknownLength(int size) {
        var draft = new NewObjectMetadata("anna", "STANDARD", -1, Bytes.EMPTY, Map.of(), Map::of);
        return cost(() -> get(objects().put(Bytes.of("chunked"), draft, ByteSource.of(data(size)), _ -> {})));
    }

    @Test
    void anUploadWritesEachPieceOnceAndIsFoundByThat() {
        assertThat(cost("PUT", "/bkt/least", (16 << 10) + 1)).isEqualTo("3 round trips, 1 writes");
        assertThat(cost("PUT", "/bkt/most", 4 << 20)).isEqualTo("3 round trips, 1 writes");
        assertThat(costOfUnknownLength((4 << 20) + 1)).isEqualTo("4 round trips, 2 writes");
        loseIndexAndBacklog();

        assertThat(s3.check("fix")).contains("\"restored_versions\":4").doesNotContain("doubtful");
    }

    @Test
    void encryptionAndAnUnknownLengthAddNoRoundTripsEvenWithTheSmallestHeap() {
        s3.layer.shareHeap(96 << 20, 1);
        int mostWithTags = (4 << 20) - 1024;

        assertThat(cost("PUT", "/bkt/secret", mostWithTags, "x-amz-server-side-encryption", "AES256"))
                .isEqualTo("3 round trips, 1 writes");
        assertThat(costOfUnknownLength(4 << 20)).isEqualTo("3 round trips, 1 writes");
    }

    @Test
    void onlyNewDataACopyAndAChangeOfAccessWriteToTheDataPool() {
        Map<String, String> costs = new TreeMap<>();
        costs.put("small upload", cost("PUT", "/bkt/small", 4096));
        costs.put("upload", cost("PUT", "/bkt/key", 1 << 20));
        costs.put("overwrite", cost("PUT", "/bkt/key", 1 << 20));
        costs.put("copy", cost("PUT", "/bkt/copy", 0, "x-amz-copy-source", "/bkt/key"));
        costs.put(
                "attribute",
                cost(() -> get(
                        objects().update(Bytes.of("key"), null, version -> version.withAttribute("color", "red")))));
        costs.put("deletion", cost("DELETE", "/bkt/key", 0));
        costs.put("multipart upload", cost(() -> uploadInOnePart("/bkt/parts", data(100))));
        setVersioning("Enabled");
        put("key");
        costs.put("new version", cost("PUT", "/bkt/key", 1 << 20));
        costs.put("ACL", cost("PUT", "/bkt/key?acl", 0, "x-amz-acl", "public-read"));
        costs.put("delete marker", cost("DELETE", "/bkt/key", 0));

        assertThat(costs)
                .isEqualTo(Map.of(
                        "small upload", "2 round trips, 0 writes",
                        "upload", "3 round trips, 1 writes",
                        "overwrite", "3 round trips, 1 writes",
                        "copy", "5 round trips, 1 writes",
                        "attribute", "2 round trips, 0 writes",
                        "deletion", "2 round trips, 0 writes",
                        "multipart upload", "10 round trips, 1 writes",
                        "new version", "3 round trips, 1 writes",
                        "ACL", "5 round trips, 1 writes",
                        "delete marker", "2 round trips, 0 writes"));
    }

    @Test
    void oneWriteJournalsManyChanges() {
        IntStream.range(0, 20).forEach(i -> put("key" + i));
        awaitJournal();
        int writes = s3.counter.dataWrites();

        stored.keySet().forEach(key -> s3.send("DELETE", "/bkt/" + key));
        awaitJournal();

        assertThat(s3.counter.dataWrites() - writes).isOne();
    }
}
