package io.spirula.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.ByteSource;
import io.spirula.it.support.Tier;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.storage.GarbageCollector;
import io.spirula.rgw.storage.NewObjectMetadata;
import io.spirula.rgw.storage.ObjectListing;
import io.spirula.rgw.storage.ObjectVersion;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what becomes of uploads whose data is written, and whose commits are missing from the index. */
@Tag(Tier.CI)
class UncommittedUploadTest extends BucketScenario {
    /** Starts an upload that waits for {@code verdict} between the write of its data and its commit. */
    private CompletableFuture<ObjectVersion> pauseUpload(Gateway gateway, String key, CompletableFuture<Void> verdict) {
        var draft = new NewObjectMetadata("anna", "STANDARD", 17 << 10, Bytes.EMPTY, Map.of(), Map::of);
        int before = dataObjects().size();
        var upload = gateway.layer
                .storage()
                .objects(gateway.bucket())
                .requiring(() -> verdict)
                .put(Bytes.of(key), draft, ByteSource.of(data(17 << 10)), _ -> {});
        simulation.runFor(Duration.ofMillis(200));
        assertThat(dataObjects()).hasSize(before + 1);
        return upload;
    }

    /** Leaves an upload whose data and record are durable, and whose gateway has died before the commit. */
    private void leaveUncommittedUpload(String key) {
        Gateway mortal = new Gateway();
        var upload = pauseUpload(mortal, key, new CompletableFuture<>());
        assertThat(mortal.diesDuring(upload, 0)).isTrue();
    }

    private void collectGarbageIn(int hours) {
        get(new GarbageCollector(s3.layer.storage(), s3.layer.buckets(), idsIn(hours)).collect(false));
    }

    @Test
    void itsDataIsRemovedAfterADay() {
        put("committed");
        leaveUncommittedUpload("key");

        collectGarbageIn(23);
        assertThat(dataObjects()).hasSize(2);
        collectGarbageIn(26);

        assertThat(dataObjects()).hasSize(1);
        assertThat(s3.check()).doesNotContain("doubtful");
        assertAllReadable(s3);
    }

    @Test
    void itCannotCommitOnceItsDataIsRemoved() {
        CompletableFuture<Void> verdict = new CompletableFuture<>();
        var upload = pauseUpload(new Gateway(), "key", verdict);
        collectGarbageIn(26);
        verdict.complete(null);

        assertThatThrownBy(() -> get(upload)).hasMessageContaining("removed as garbage");
        assertThat(find("key")).isNull();
        assertThat(dataObjects()).isEmpty();
    }

    @Test
    void itCannotCommitOnceARebuildHasRestoredItAndAClientHasDeletedIt() {
        put("other");
        CompletableFuture<Void> verdict = new CompletableFuture<>();
        var upload = pauseUpload(new Gateway(), "key", verdict);
        loseIndex();
        s3.check("fix");
        assertThat(find("key")).isNotNull();
        s3.send("DELETE", "/bkt/key").expect(204, "a deletion");
        collectGarbageIn(3);
        assertThat(dataObjects()).hasSize(1);
        verdict.complete(null);
        assertThatThrownBy(() -> get(upload)).hasMessageContaining("removed as garbage");
        assertThat(find("key")).isNull();
    }

    @Test
    void itsFenceOutlastsTheLossOfTheShard() {
        CompletableFuture<Void> verdict = new CompletableFuture<>();
        var upload = pauseUpload(new Gateway(), "key", verdict);
        collectGarbage();
        loseIndex();
        s3.check("fix");
        verdict.complete(null);
        assertThatThrownBy(() -> get(upload)).hasMessageContaining("removed as garbage");
        assertThat(find("key")).isNull();
    }

    @Test
    void itsFailureLeavesTheDataToADoubtThatWasRestored() {
        put("other");
        CompletableFuture<Void> verdict = new CompletableFuture<>();
        var upload = pauseUpload(new Gateway(), "key", verdict);
        simulation.runFor(Duration.ofSeconds(61));
        s3.check("fix", "check-objects", "doubtful=restore");
        verdict.completeExceptionally(S3Error.ACCESS_DENIED.exception());
        assertThatThrownBy(() -> get(upload)).hasCauseInstanceOf(S3Exception.class);
        assertThat(s3.send("GET", "/bkt/key")
                        .expect(200, "the restored upload")
                        .body()
                        .size())
                .isEqualTo(17 << 10);
    }

    @Test
    void aVersionThatHasLostARaceStaysDeleted() {
        setVersioning("Enabled");
        put("other");
        CompletableFuture<Void> verdict = new CompletableFuture<>();
        Gateway slow = new Gateway();
        var upload = pauseUpload(slow, "key", verdict);
        String winner = put("key");
        verdict.complete(null);
        slow.send("DELETE", "/bkt/key?versionId=" + get(upload).id()).expect(204, "a deletion");
        slow.host.crash();
        packAndCompact();
        loseIndex();
        s3.check("fix");
        assertThat(get(objects().listVersions(ObjectListing.Query.first(Bytes.of("key"), 10)))
                        .entries())
                .extracting(entry -> entry.version().id())
                .containsExactly(winner);
    }

    @Test
    void itsDataIsKeptAsDoubtfulIfTheShardIsAnOlderCopy() {
        put("old");
        awaitJournal();
        Runnable revert = olderCopyOfShard();
        put("journaled");
        awaitJournal();
        put("unjournaled");
        revert.run();

        collectGarbageIn(26);

        assertThat(dataObjects()).hasSize(3);
        assertThat(s3.check()).contains("missing_in_index", "change_interrupted", "\"num_doubtful_objects\":2");
        s3.check("fix", "doubtful=restore");
        collectGarbageIn(100);
        assertAllReadable(s3);
    }

    @Test
    void itOutlivesNoLaterChangeOfItsKey() {
        put("existing");
        List.of("existing", "small", "shortLived", "large").forEach(this::leaveUncommittedUpload);
        put("large");
        put("shortLived");
        stored.put("small", data(10));
        s3.send("PUT", "/bkt/small", stored.get("small")).expect(200, "a PUT");
        List<String> gone = List.of("existing", "shortLived");
        gone.forEach(key -> s3.send("DELETE", "/bkt/" + key).expect(204, key));
        gone.forEach(stored::remove);
        packAndCompact();
        loseIndex();

        assertThat(s3.check("fix")).contains("\"num_doubtful_objects\":4");
        gone.forEach(key -> s3.send("GET", "/bkt/" + key).expect(404, key));
        assertAllReadable(s3);
    }

    @Test
    void aRefusedUploadIsRemovedAlthoughItsShardIsLost() {
        CompletableFuture<Void> verdict = new CompletableFuture<>();
        var upload = pauseUpload(new Gateway(), "key", verdict);
        loseIndex();
        verdict.completeExceptionally(S3Error.ACCESS_DENIED.exception());
        assertThatThrownBy(() -> get(upload)).hasCauseInstanceOf(S3Exception.class);

        assertThat(s3.check("fix", "check-objects", "doubtful=restore")).doesNotContain("doubtful");
        assertThat(dataObjects()).isEmpty();
        s3.send("GET", "/bkt/key").expect(404, "the refused upload");
    }

    @Test
    void aPausedUploadStillCommitsAfterADeletionAndACheck() {
        CompletableFuture<Void> verdict = new CompletableFuture<>();
        var upload = pauseUpload(new Gateway(), "key", verdict);
        s3.send("DELETE", "/bkt/key").expect(204, "a deletion");
        assertThat(s3.check("fix", "check-objects")).doesNotContain("doubtful");
        verdict.complete(null);
        ObjectVersion version = get(upload);
        loseIndex();

        assertThat(s3.check("fix")).doesNotContain("doubtful");
        assertThat(find("key")).isEqualTo(version);
    }
}
