package io.spirula.simulator.run;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.support.Tier;
import io.spirula.rgw.repair.BucketIndexRepair;
import io.spirula.rgw.storage.DoubtfulObject;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.rados.GatewayPools;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests copies that share the data of their sources. */
@Tag(Tier.CI)
class SharedObjectDataTest extends BucketScenario {
    private void copy(String from, String to) {
        s3.send("PUT", to, Bytes.EMPTY, "x-amz-copy-source", from)
                .withLateError()
                .expect(200, "a copy");
    }

    private void deleteAndCollect(String path) {
        s3.send("DELETE", path).expect(204, path);
        collectGarbage();
    }

    private void assertContents(String path, Bytes expected) {
        assertThat(s3.send("GET", path).expect(200, path).body().equals(expected))
                .as(path)
                .isTrue();
    }

    /** Collects the garbage that can be collected while a shard is lost. */
    private void tryToCollectGarbage() {
        get(s3.layer.storage().garbageCollector().collect(true).handle((_, _) -> true));
    }

    @ParameterizedTest
    @CsvSource({"bkt, whole", "other, whole", "bkt, multipart", "other, multipart", "other, copy"})
    void aRenameSurvivesTheImmediateLossOfItsDestination(String sourceBucket, String kind) {
        s3.send("PUT", "/other").expect(200, "a bucket's creation");
        String source = "/" + sourceBucket + "/source";
        Bytes data = data(100 << 10);
        switch (kind) {
            case "whole" -> s3.send("PUT", source, data);
            case "multipart" -> uploadInOnePart(source, data);
            default -> {
                s3.send("PUT", "/other/first", data);
                copy("/other/first", source);
                deleteAndCollect("/other/first");
            }
        }
        awaitJournal();
        List<String> pieces = dataObjects();

        copy(source, "/bkt/renamed");
        s3.send("DELETE", source).expect(204, "the source's deletion");
        loseDestination();
        tryToCollectGarbage();
        assertThat(s3.check("fix")).doesNotContain("doubtful");
        collectGarbage();

        assertContents("/bkt/renamed", data);
        assertThat(dataObjects()).isEqualTo(pieces);
        s3.send("DELETE", source).expect(204, "a deletion that may have been undone");
        collectGarbage();
        assertContents("/bkt/renamed", data);
        deleteAndCollect("/bkt/renamed");
        assertThat(dataObjects()).isEmpty();
    }

    /** Loses the index of "bkt" and the changes that wait for the journals. */
    private void loseDestination() {
        String id = s3.bucket().id();
        s3.host.crash();
        lose(names(GatewayPools.INDEX).stream()
                .filter(name -> name.contains(id))
                .toList());
        s3 = new Gateway();
    }

    @Test
    void aRenameByUploadPartCopySurvivesTheImmediateLossOfItsDestination() {
        s3.send("PUT", "/other").expect(200, "a bucket's creation");
        Bytes data = data(100 << 10);
        s3.send("PUT", "/other/source", data);
        List<String> pieces = dataObjects();

        uploadInOnePart("/bkt/renamed", Bytes.EMPTY, "x-amz-copy-source", "/other/source");
        s3.send("DELETE", "/other/source").expect(204, "the source's deletion");
        loseDestination();
        tryToCollectGarbage();
        assertThat(s3.check("fix")).doesNotContain("doubtful");
        collectGarbage();

        assertContents("/bkt/renamed", data);
        assertThat(dataObjects()).isEqualTo(pieces);
        deleteAndCollect("/bkt/renamed");
        assertThat(dataObjects()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a b c", "c b a", "b a c"})
    void sharedDataGoesWithItsLastReference(String deletions) {
        put("a");
        copy("/bkt/a", "/bkt/b");
        copy("/bkt/b", "/bkt/c");
        List.of("b", "c").forEach(key -> stored.put(key, stored.get("a")));
        assertThat(get(objects().usage()).bytes()).isEqualTo(3 * (17 << 10));

        for (String key : deletions.split(" ", -1)) {
            assertThat(dataObjects()).hasSize(1);
            assertAllReadable(s3);
            deleteAndCollect("/bkt/" + key);
            stored.remove(key);
            loseIndex();
            assertThat(s3.check("fix", "check-objects")).doesNotContain("doubtful");
            collectGarbage();
        }

        assertThat(dataObjects()).isEmpty();
    }

    @Test
    void aRangeKeepsOnlyItsPiecesAndTheFirstOne() {
        int piece = BlobStore.PIECE_BYTES;
        Bytes data = data(3 * piece + 1);
        s3.send("PUT", "/bkt/source", data);
        uploadInOnePart(
                "/bkt/range",
                Bytes.EMPTY,
                "x-amz-copy-source",
                "/bkt/source",
                "x-amz-copy-source-range",
                "bytes=" + 2 * piece + "-" + (3 * piece - 1));

        deleteAndCollect("/bkt/source");

        assertThat(dataObjects())
                .extracting(name -> name.substring(name.indexOf('.')))
                .containsExactly(".0", ".2");
        assertContents("/bkt/range", data.slice(2 * piece, piece));
        deleteAndCollect("/bkt/range");
        assertThat(dataObjects()).isEmpty();
    }

    @Test
    void aCopyFromAnotherBucketSurvivesTheImmediateLossOfItsDestination() {
        s3.send("PUT", "/other").expect(200, "a bucket's creation");
        Bytes data = data(100 << 10);
        s3.send("PUT", "/other/source", data);
        copy("/other/source", "/bkt/copy");
        loseDestination();
        assertThat(s3.check("fix")).doesNotContain("doubtful");
        deleteAndCollect("/other/source");
        assertContents("/bkt/copy", data);
    }

    @Test
    void theSharedPartOfALostUploadIsFreed() {
        put("source");
        String id = s3.send("POST", "/bkt/unfinished?uploads")
                .xml("InitiateMultipartUploadResult")
                .required("UploadId");
        copy("/bkt/source", "/bkt/unfinished?partNumber=1&uploadId=" + id);
        deleteAndCollect("/bkt/source");
        loseIndexAndJournal();
        assertThat(s3.check("fix")).contains("unclaimed_data");
        s3.check("fix", "doubtful=delete");
        collectGarbage();
        assertThat(dataObjects()).isEmpty();
    }

    @Test
    void theDeletionOfUnclaimedPartsLeavesThemToTheirCopy() {
        s3.send("PUT", "/other").expect(200, "a bucket's creation");
        putParts("source", 3);
        copy("/bkt/source", "/other/copy");
        assertThat(dataObjects()).hasSize(3);
        journalObjects().forEach(name -> get(pool(GatewayPools.DATA).remove(name)));
        loseDestination();
        assertThat(s3.check("fix")).contains("unclaimed_data", "\"num_doubtful_objects\":1");
        s3.check("fix", "doubtful=delete");
        collectGarbage();
        assertContents("/other/copy", requireNonNull(stored.get("source")));
        deleteAndCollect("/other/copy");
        assertThat(dataObjects()).isEmpty();
    }

    @Test
    void theRestorationOfACopyLeavesItsSourceDoubtful() {
        put("first");
        awaitJournal();
        Runnable revert = olderCopyOfShard();
        setVersioning("Enabled");
        put("key");
        s3.send("PUT", "/bkt/key", Bytes.EMPTY, "x-amz-copy-source", "/bkt/key", "x-amz-metadata-directive", "REPLACE")
                .expect(200, "a copy");
        awaitJournal();
        revert.run();
        assertThat(s3.check("fix", "check-objects")).contains("\"num_doubtful_objects\":2");
        BucketIndexRepair repair = s3.repair();
        List<DoubtfulObject> doubts = new ArrayList<>();
        get(repair.eachDoubtful(Bytes.EMPTY, doubt -> CompletableFuture.completedFuture(doubts.add(doubt))));
        doubts.removeIf(doubt -> doubt.blobs().getFirst().share() == null);
        assertThat(get(repair.restore(doubts.getFirst()))).isTrue();
        assertThat(s3.check()).contains("\"num_doubtful_objects\":1");
    }

    @Test
    void aShardThatForgetsAWholeUploadDoesNotCostItsCopyAPart() {
        s3.send("PUT", "/other").expect(200, "a bucket's creation");
        put("first");
        awaitJournal();
        Runnable revert = olderCopyOfShard();
        putParts("source", 3);
        copy("/bkt/source", "/other/copy");
        s3.send("DELETE", "/bkt/source").expect(204, "the source's deletion");
        s3.host.crash();
        s3 = new Gateway();
        packAndCompact();
        revert.run();
        collectGarbage();
        assertContents("/other/copy", requireNonNull(stored.get("source")));
    }

    @Test
    void aDeletedBucketThatLosesItsIndexLeavesItsPartsToTheirCopy() {
        s3.send("PUT", "/other").expect(200, "a bucket's creation");
        putParts("source", 3);
        copy("/bkt/source", "/other/copy");
        List<String> index = List.of("table." + s3.bucket().table());
        s3.send("DELETE", "/bkt/source").expect(204, "the source's deletion");
        s3.send("DELETE", "/bkt").expect(204, "the bucket's deletion");
        lose(index);

        collectGarbage();

        assertContents("/other/copy", requireNonNull(stored.get("source")));
        deleteAndCollect("/other/copy");
        assertThat(dataObjects()).isEmpty();
    }
}
