package io.spirula.simulator.run;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.it.support.Tier;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.WriteOperation;
import io.spirula.rgw.packer.PackMaintenance;
import io.spirula.rgw.repair.BucketIndexRepair;
import io.spirula.rgw.repair.DamagedIndexMonitor;
import io.spirula.rgw.repair.RepairProgress;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.store.rados.GatewayPools;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code bucket check} on shards that can be read, but have lost entries or are older copies. */
@Tag(Tier.CI)
class LostIndexEntriesTest extends BucketScenario {
    @Test
    void theVersionsOfALostOverflowSegmentCanBeRestored() {
        setVersioning("Enabled");
        Map<String, Bytes> versions = new TreeMap<>();
        IntStream.range(0, 60).forEach(i -> versions.put(put("key"), requireNonNull(stored.get("key"))));
        awaitJournal();
        lose(names(GatewayPools.INDEX).stream()
                .filter(name -> name.contains("+"))
                .limit(1)
                .toList());

        s3.send("GET", "/bkt?versions").expect(503, "a listing");
        assertThat(s3.check()).contains("damaged_ranges");
        assertThat(s3.check("fix")).contains("missing_in_index");
        s3.check("fix", "doubtful=restore");

        versions.forEach((id, data) -> {
            assertThat(s3.send("GET", "/bkt/key?versionId=" + id).body()).isEqualTo(data);
            s3.send("DELETE", "/bkt/key?versionId=" + id).expect(204, "a DELETE");
        });
        s3.send("DELETE", "/bkt").expect(204, "the bucket's deletion");
    }

    private void loseCurrentEntry(String key) {
        AsyncIoCtx index = pool(GatewayPools.INDEX);
        names(GatewayPools.INDEX)
                .forEach(shard -> get(index.operate(
                        Bytes.of(shard), new WriteOperation().removeOmap(List.of(Bytes.of("c" + key + "\0"))))));
    }

    @Test
    void aLostEntryIsReportedAndItsObjectCanBeRestored() {
        putMany();
        put("key40");
        setVersioning("Enabled");
        Bytes older = requireNonNull(stored.get("key50"));
        put("key50");
        awaitJournal();
        DamagedIndexMonitor monitor = startMonitor();
        List.of("key40", "key50").forEach(this::loseCurrentEntry);

        assertThat(s3.check()).contains("lost_entries");
        get(monitor.countAll());
        simulation.runFor(Duration.ofSeconds(25));
        assertThat(monitor.damaged()).extracting(Bucket::name).containsExactly("bkt");

        assertThat(s3.check("fix")).contains("missing_in_index", "newest_version_lost", "\"num_doubtful_objects\":3");
        assertThat(s3.send("GET", "/bkt/key50?versionId=null").body()).isEqualTo(older);
        s3.check("fix", "doubtful=restore");
        collectGarbage();
        simulation.runFor(Duration.ofSeconds(5));

        assertAllReadable(s3);
        assertThat(monitor.damaged()).isEmpty();
        assertThat(s3.check()).doesNotContain("lost_entries");
    }

    @Test
    void checksFindNothingInAnIndexThatChangesMeanwhile() {
        putMany();
        putParts("parts", 2);
        s3.send("POST", "/bkt/open?uploads").expect(200, "an upload's start");
        Gateway writer = new Gateway();
        CompletableFuture<Void> writes = AsyncLoop.each(
                IntStream.range(0, 300).boxed().toList(),
                4,
                i -> i % 3 == 0
                        ? writer.client.send("DELETE", "/bkt/key" + (10 + i % 67))
                        : writer.client.send("PUT", "/bkt/key" + (10 + i % 67), data(17 << 10)));

        while (!writes.isDone()) {
            assertThat(s3.check()).doesNotContain("lost_entries");
            assertThat(s3.check("fix", "check-objects")).doesNotContain("lost_entries", "doubtful");
        }
        get(writes);
    }

    @Test
    void twoChecksOfABusyIndexDoNotInterruptEachOther() {
        put("key");
        List<Gateway> checkers = List.of(new Gateway(), new Gateway());
        CompletableFuture<Void> writes = AsyncLoop.each(
                IntStream.range(0, 300).boxed().toList(), 4, i -> s3.client.send("PUT", "/bkt/key" + i % 4, data(10)));

        while (!writes.isDone()) {
            checkers.stream()
                    .map(Gateway::startCheck)
                    .toList()
                    .forEach(check -> assertThat(get(check)).doesNotContain("lost_entries"));
        }
        get(writes);
    }

    @Test
    void aSlowCheckOfABusyIndexGivesUpInsteadOfBlockingWritesAgainAndAgain() {
        Gateway slow = new Gateway();
        Duration roundTrip = Duration.ofSeconds(2);
        CompletableFuture<Boolean> count = new BucketIndexRepair(
                        slow.layer.metadata().multisite(),
                        slow.layer.storage(),
                        slow.layer.ids(),
                        slow.bucket(),
                        new RepairProgress(slow.host, progress::add))
                .findLostEntries();

        int delayedWrites = 0;
        while (!count.isDone()) {
            var write = s3.client.send("PUT", "/bkt/key", data(10));
            slow.host.stall(roundTrip);
            simulation.runFor(roundTrip.plusNanos(1));
            delayedWrites += write.isDone() ? 0 : 1;
        }

        assertThat(delayedWrites).isBetween(1, 6);
        assertThatThrownBy(count::join).hasMessageContaining("reading a shard takes longer than its writes may wait");
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 17 << 10})
    void checkObjectsFindsAnUndoneDeletionWhoseDataHasBeenCollected(int size) {
        for (String key : List.of("deleted", "kept")) {
            s3.send("PUT", "/bkt/" + key, data(size)).expect(200, "an upload");
        }
        packAndCompact();
        Runnable revert = olderCopyOfShard();
        s3.send("DELETE", "/bkt/deleted").expect(204, "a deletion");
        simulation.runFor(Duration.ofSeconds(1));
        collectGarbage();
        packAndCompact();
        assertThat(s3.check("fix", "check-objects")).doesNotContain("doubtful");
        revert.run();

        assertThat(s3.check("fix", "check-objects"))
                .containsOnlyOnce("deletion_undone")
                .contains("\"deleted\"")
                .doesNotContain("kept");
        s3.send("DELETE", "/bkt/deleted").expect(204, "a deletion");
        s3.send("GET", "/bkt/kept").expect(200, "a download");
    }

    @Test
    void theMarksOfAnOlderCopyOfAShardDoNotUndoAnAclChangeInTheJournal() {
        put("key", "x-amz-acl", "public-read");
        Runnable revert = olderCopyOfShard();
        awaitJournal();
        s3.send("PUT", "/bkt/key?acl", Bytes.EMPTY, "x-amz-acl", "private").expect(200, "the change");
        revert.run();
        simulation.runFor(Duration.ofMinutes(1));
        get(new PackMaintenance(s3.layer.buckets(), s3.layer.storage(), s3.layer.ids()).sweepMarks());

        assertThat(s3.check("fix")).contains("change_interrupted");

        assertThat(get(s3.client.getAnonymously("/bkt/key")).status()).isEqualTo(403);
        assertAllReadable(s3);
    }

    @Test
    void aCheckFindsWhatAnOlderCopyOfAShardHasUndone() {
        put("deleted");
        awaitJournal();
        Runnable revert = olderCopyOfShard();
        put("late");
        s3.send("DELETE", "/bkt/deleted").expect(204, "a deletion");
        awaitJournal();
        revert.run();

        assertThat(s3.check()).contains("lost_entries");
        assertThat(s3.check("fix")).contains("missing_in_index", "deletion_undone");
        s3.check("fix", "doubtful=restore");
        collectGarbage();

        assertAllReadable(s3);
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 17 << 10})
    void aPausedCollectorLeavesADeletedVersionThatWasRestored(int size) {
        put("first");
        awaitJournal();
        Runnable revert = olderCopyOfShard();
        stored.put("key", data(size));
        s3.send("PUT", "/bkt/key", requireNonNull(stored.get("key"))).expect(200, "a PUT");
        packAndCompact();
        s3.send("DELETE", "/bkt/key").expect(204, "a deletion");
        simulation.runFor(Duration.ofSeconds(61));
        Gateway paused = new Gateway();
        CompletableFuture<Void> end = new CompletableFuture<>();
        paused.counter.gate = end;
        var pass = paused.layer.storage().garbageCollector().collect(true);
        awaitJournal();
        revert.run();
        s3.check("fix", "check-objects", "doubtful=restore");
        end.complete(null);
        get(pass.handle((_, _) -> true));
        packAndCompact();
        assertAllReadable(s3);
    }

    @Test
    void garbageCollectionNamesABucketWhoseIndexIsLost() {
        put("key");
        loseIndex();
        assertThatThrownBy(this::collectGarbage).hasMessageContaining("the index of bucket bkt is damaged");
    }
}
