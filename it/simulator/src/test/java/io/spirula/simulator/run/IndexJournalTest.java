package io.spirula.simulator.run;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.support.Tier;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.WriteOperation;
import io.spirula.rgw.journal.JournalStatus;
import io.spirula.rgw.repair.JournalScrub;
import io.spirula.rgw.storage.JournalBacklog;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.VersionName;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.rados.GatewayPools;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the journal of a bucket index: its size, its scrub, and a data pool that cannot take it. */
@Tag(Tier.CI)
class IndexJournalTest extends BucketScenario {
    private void tag(String key, String value) {
        get(objects().update(Bytes.of(key), null, version -> version.withAttribute("tag", value)));
    }

    private JournalBacklog backlog() {
        return s3.layer.storage().backlog().orElseThrow();
    }

    private long journalBytes() {
        return journalObjects().stream()
                .mapToLong(name -> get(pool(GatewayPools.DATA).read(name, 0, BlobStore.PIECE_BYTES))
                        .size())
                .sum();
    }

    private JournalScrub.Outcome scrub() {
        return get(new JournalScrub(s3.layer.metadata(), s3.layer.storage(), s3.layer.ids()).now(s3.bucket()));
    }

    @Test
    void itStaysBoundedUnderOverwrites() {
        garbageDelay = Duration.ofSeconds(1); // The journal lists garbage until it is due.
        s3 = new Gateway();
        List<Long> sizes = new ArrayList<>();
        for (int round = 0; round < 4; round++) {
            for (int batch = 0; batch < 130; batch++) {
                put("key" + batch % 4);
                get(s3.layer.storage().drainBacklog());
            }
            collectGarbage();
            simulation.runFor(Duration.ofMinutes(3));
            assertThat(scrub()).isEqualTo(JournalScrub.Outcome.INTACT);
            sizes.add(journalBytes());
        }

        assertThat(sizes.getLast()).as("%s", sizes).isLessThan(2 * sizes.getFirst());
        assertThat(journalObjects()).hasSizeLessThan(6);
        loseIndex();
        assertThat(s3.check("fix")).doesNotContain("doubtful");
        assertAllReadable(s3);
    }

    @ParameterizedTest
    @CsvSource({"head, damaged", "head, missing", "run, damaged", "run, missing"})
    void aScrubWritesADamagedJournalAgain(String part, String damage) {
        putMany();
        tag("key10", "red");
        get(s3.layer.storage().journal(s3.bucket().id()).rewrite());
        awaitJournal();
        ObjectVersion tagged = find("key10");
        assertThat(journalObjects()).hasSize(2);
        Bytes name = journalObjects().get(part.equals("head") ? 0 : 1);
        AsyncIoCtx data = pool(GatewayPools.DATA);
        CompletableFuture<?> damaged = damage.equals("missing")
                ? data.remove(name)
                : data.operate(name, new WriteOperation().write(30, data(4)));
        get(damaged);

        get(new JournalScrub(s3.layer.metadata(), s3.layer.storage(), idsIn(25)).run());

        loseIndex();
        assertThat(s3.check("fix")).doesNotContain("doubtful");
        assertThat(find("key10")).isEqualTo(tagged);
        assertAllReadable(s3);
        assertThat(scrub()).isEqualTo(JournalScrub.Outcome.INTACT);
        assertThat(journalObjects()).hasSize(2);
    }

    @Test
    void aCheckReportsThatItHasWrittenTheJournalAgain() {
        put("key");
        awaitJournal();
        get(pool(GatewayPools.DATA).writeFull(journalObjects().getFirst(), data(100)));

        assertThat(s3.check()).contains("has been written again");
        assertThat(s3.check()).doesNotContain("journal");
    }

    private void setDataQuota(String bytes) {
        command("osd pool set-quota", "pool", GatewayPools.DATA, "field", "max_bytes", "val", bytes);
        simulation.runFor(Duration.ofSeconds(30));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deletionsAndTagsWorkInAFullPoolAndDeletionsFreeItsSpace(boolean losesIndexWhileFull) {
        List.of("deleted", "tagged").forEach(this::put);
        setDataQuota("1K");
        s3.send("PUT", "/bkt/other", data(17 << 10)).expect(403, "an upload");

        s3.send("DELETE", "/bkt/deleted").expect(204, "a deletion");
        stored.remove("deleted");
        tag("tagged", "red");
        collectGarbage();

        assertThat(dataObjects()).hasSize(1);
        if (!losesIndexWhileFull) {
            setDataQuota("0");
            assertThat(backlog().isIdle()).isTrue();
        }
        loseIndex();
        // A version whose data is gone is reported, if the journal lacks its deletion.
        assertThat(s3.check("fix").contains("change_interrupted")).isEqualTo(losesIndexWhileFull);
        s3.send("GET", "/bkt/deleted").expect(404, "the deleted object");
        assertAllReadable(s3);
        if (!losesIndexWhileFull) {
            assertThat(requireNonNull(find("tagged")).attribute("tag")).isEqualTo("red");
        }
    }

    @Test
    void anAclChangeIsNotAcknowledgedUntilTheJournalHasItHoweverOftenItIsSent() {
        put("key", "x-amz-acl", "public-read");
        setDataQuota("1K");
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(s3.send("PUT", "/bkt/key?acl", Bytes.EMPTY, "x-amz-acl", "private")
                            .status())
                    .isGreaterThan(400);
        }

        setDataQuota("0");
        s3.send("PUT", "/bkt/key?acl", Bytes.EMPTY, "x-amz-acl", "private").expect(200, "the change");
        loseIndexAndBacklog();
        s3.check("fix");

        assertThat(get(s3.client.getAnonymously("/bkt/key")).status()).isEqualTo(403);
    }

    /** The cluster has one OSD, so the PGs of the data pool are inactive while they need two. */
    private void pauseDataPool(boolean isPaused) {
        command("osd pool set", "pool", GatewayPools.DATA, "var", "size", "val", "2");
        command("osd pool set", "pool", GatewayPools.DATA, "var", "min_size", "val", isPaused ? "2" : "1");
        simulation.runFor(Duration.ofSeconds(10));
    }

    @Test
    void aPausedPoolCausesABacklogThatIsReportedAndSlowsOnlyUploads() {
        List.of("deleted", "deleted-later", "tagged").forEach(this::put);
        awaitJournal();
        pauseDataPool(true);

        s3.send("DELETE", "/bkt/deleted").expect(204, "a deletion");
        s3.send("PUT", "/bkt/small", data(10)).expect(200, "an upload");
        simulation.runFor(Duration.ofSeconds(35));
        assertThat(backlog().overdue()).singleElement().asString().doesNotContain("held back");
        List<VersionName> many = IntStream.range(0, 20_000)
                .mapToObj(i -> new VersionName(Bytes.of("key" + i % 10), "null"))
                .toList();
        CompletableFuture<Void> _ = s3.layer.storage().journalNow(s3.bucket().id(), many);

        assertThat(s3.send("PUT", "/bkt/small", data(10)).code()).isEqualTo("SlowDown");
        assertThat(backlog().overdue()).singleElement().asString().contains("held back");
        Instant start = s3.host.now();
        s3.send("DELETE", "/bkt/deleted-later").expect(204, "a deletion");
        tag("tagged", "red");
        assertThat(Duration.between(start, s3.host.now())).isLessThan(Duration.ofSeconds(1));

        pauseDataPool(false);
        assertThat(simulation.runUntil(backlog()::isIdle, PATIENCE)).isTrue();
        loseIndex();
        assertThat(s3.check("fix")).contains("\"restored_versions\":1").doesNotContain("doubtful");
        assertThat(requireNonNull(find("tagged")).attribute("tag")).isEqualTo("red");
    }

    @Test
    void theFirstCheckpointKeepsTheRestrictionOfAVersionThatIsBeingDeleted() {
        put("key");
        get(restrict(s3, "key"));
        awaitJournal();
        forgetCheckpoint();
        get(objects().delete(Bytes.of("key"), "null", "anna", _ -> {}));
        get(s3.layer.storage().journal(s3.bucket().id()).completeIfNeeded());
        loseIndexAndBacklog();
        s3.check("fix");
        assertThat(requireNonNull(find("key")).hasLock()).isTrue();
    }

    private void forgetCheckpoint() {
        get(s3.layer
                .storage()
                .journal(s3.bucket().id())
                .all()
                .getFirst()
                .updateStatus(status -> Optional.of(new JournalStatus(
                        false, status.coveredUntil(), status.scrubbed(), status.rebuilt(), status.tombstonesFrom()))));
    }

    @Test
    void aCommitThatWaitsDuringTheFirstCheckpointIsNoSignOfAnOlderShard() {
        put("key");
        awaitJournal();
        forgetCheckpoint();
        Gateway paused = new Gateway();
        CompletableFuture<Void> verdict = new CompletableFuture<>();
        var deletion = paused.layer
                .storage()
                .objects(paused.bucket())
                .requiring(() -> verdict)
                .delete(Bytes.of("key"), null, "anna", _ -> {});
        awaitJournal();
        get(s3.layer.storage().journal(s3.bucket().id()).completeIfNeeded());
        verdict.complete(null);
        get(deletion);
        paused.host.crash();
        packAndCompact();
        assertThat(get(s3.repair().hasReportOfLostEntries())).isFalse();
        loseIndex();
        s3.check("fix");
        assertThat(find("key")).isNull();
    }
}
