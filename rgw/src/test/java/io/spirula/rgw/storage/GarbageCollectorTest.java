package io.spirula.rgw.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.rgw.s3.S3Fixture;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class GarbageCollectorTest {
    private final S3Fixture s3 = new S3Fixture();
    private final GarbageCollector collector = s3.gateway.storage().garbageCollector();

    private void leaveGarbage(String bucket, int objects) {
        s3.send("PUT", bucket);
        for (int i = 0; i < objects; i++) {
            s3.sendAs("alice", "PUT", bucket + "/" + i, "x".repeat(20_000));
            s3.send("DELETE", bucket + "/" + i);
        }
    }

    private List<String> garbage() {
        List<String> blobs = new ArrayList<>();
        collector.list(true, waiting -> blobs.addAll(waiting.blobs().keySet())).join();
        return blobs;
    }

    @Test
    void blobsThatCannotBeRemovedHoldUpNoOthers() {
        leaveGarbage("/kept", 20);
        List<String> damaged = garbage().subList(0, 10);
        leaveGarbage("/removed", 1);
        s3.send("DELETE", "/removed");
        s3.slow.isDamaged = damaged::contains;
        assertThat(collector.collect(false)).isCompletedExceptionally();
        assertThat(garbage()).isEqualTo(damaged);
    }

    /** A full disk may refuse every change until blobs are gone. */
    @Test
    void severalBlobsAreRemovedAtATimeAndBeforeAnyChange() {
        leaveGarbage("/bucket", 3);
        List<String> blobs = garbage();
        s3.slow.holdsChanges = true;
        assertThat(collector.collect(false)).isNotDone();
        assertThat(blobs)
                .hasSize(3)
                .allMatch(id -> s3.store.blobs("STANDARD").read(id, 0, 0, 1).isCompletedExceptionally());
    }

    @Test
    void allRemovedBucketsAreCollectedInOnePass() {
        s3.send("PUT", "/bucket");
        BucketRegistry buckets = s3.gateway.buckets();
        Bucket draft = buckets.find("", "bucket").join();
        buckets.remove(draft).join();
        List<Bucket> removed = new ArrayList<>();
        for (int i = 0; i < 1100; i++) {
            removed.add(buckets.create(draft).join());
            buckets.remove(removed.getLast()).join();
        }
        collector.collect(false).join();
        assertThat(removed)
                .allMatch(bucket -> s3.store.table(bucket.table()).counters().isCompletedExceptionally());
    }
}
