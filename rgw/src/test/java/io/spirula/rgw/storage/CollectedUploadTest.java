package io.spirula.rgw.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.store.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Uploads whose data is collected as garbage while they run, as after a day or by {@code gc process --include-all}. */
@Timeout(value = 20, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CollectedUploadTest {
    private static final Bytes KEY = Bytes.of("key");
    private static final int PIECE = 4 << 20;
    private static final String FENCED = "The data was removed as garbage before its upload ended.";

    private final S3Fixture s3 = new S3Fixture();
    private final List<String> blobs = new ArrayList<>();
    private BucketObjects objects;

    @BeforeEach
    void createBucket() {
        s3.send("PUT", "/bucket");
        objects = s3.gateway
                .storage()
                .objects(s3.gateway.buckets().find("", "bucket").join());
    }

    /** A body of four pieces. All garbage is collected before the third one, when only the first is written. */
    private final ByteSource body = new ByteSource() {
        private int calls;

        @Override
        public CompletableFuture<Bytes> next() {
            if (++calls == 3) {
                GarbageCollector collector = s3.gateway.storage().garbageCollector();
                collector.collect(true).join();
                collector
                        .list(true, waiting -> blobs.addAll(waiting.blobs().keySet()))
                        .join();
            }
            return CompletableFuture.completedFuture(calls > 4 ? Bytes.EMPTY : Bytes.wrap(new byte[PIECE]));
        }
    };

    @Test
    void anObjectIsRefusedAndLeavesNothing() {
        NewObjectMetadata draft = new NewObjectMetadata("alice", "STANDARD", 4 * PIECE, Bytes.EMPTY, Map.of(), Map::of);
        assertFailsAndLeavesNothing(objects.put(KEY, draft, body, version -> {}), FENCED);
    }

    @Test
    void aPartIsRefusedAndLeavesNothing() {
        NewObjectMetadata draft = new NewObjectMetadata("alice", "STANDARD", 0, Bytes.EMPTY, Map.of(), Map::of);
        MultipartUploads uploads = objects.uploads();
        MultipartUpload upload = uploads.start(KEY, draft, "alice").join();
        assertFailsAndLeavesNothing(uploads.putPart(KEY, upload, 1, 4 * PIECE, body, null, md5 -> Map.of()), FENCED);
    }

    @Test
    void anUploadThatNeverEndsLeavesNothingAfterTheNextCollection() {
        NewObjectMetadata draft = new NewObjectMetadata("alice", "STANDARD", 5 * PIECE, Bytes.EMPTY, Map.of(), Map::of);
        int[] calls = {0};
        assertThat(objects.put(
                        KEY, draft, () -> ++calls[0] > 4 ? new CompletableFuture<>() : body.next(), version -> {}))
                .isNotDone();
        assertThat(s3.store.blobs("STANDARD").read(blobs.getFirst(), 1, 0, 1)).isCompleted();

        s3.gateway.storage().garbageCollector().collect(true).join();

        assertThat(s3.store.blobs("STANDARD").read(blobs.getFirst(), 1, 0, 1)).isCompletedExceptionally();
    }

    @Test
    void aCommitThatConflictsWithItsOwnRepetitionKeepsItsData() {
        s3.slow.isRepeated = change -> change.values().containsKey(BucketIndexEntry.CELL);
        String data = "x".repeat(BlobWriter.inlineBytes(0) + 1);
        assertThat(s3.sendAs("alice", "PUT", "/bucket/key", data).status()).isEqualTo(200);
        s3.gateway.storage().garbageCollector().collect(true).join();
        assertThat(s3.send("GET", "/bucket/key").body()).isEqualTo(data);
    }

    @Test
    void anUploadOfMoreThanADayLeavesNothing() {
        NewObjectMetadata draft = new NewObjectMetadata("alice", "STANDARD", 4 * PIECE, Bytes.EMPTY, Map.of(), Map::of);
        ByteSource slow = () -> {
            s3.now = s3.now.plus(Duration.ofDays(blobs.isEmpty() ? 0 : 2));
            return body.next();
        };
        assertFailsAndLeavesNothing(
                objects.put(KEY, draft, slow, version -> {}), "The upload has taken more than a day.");
    }

    @Test
    void anUploadWritesNoPieceAfterItsIdWasExamined() {
        NewObjectMetadata draft = new NewObjectMetadata("alice", "STANDARD", 4 * PIECE, Bytes.EMPTY, Map.of(), Map::of);
        int[] calls = {0};
        ByteSource stalling = () -> {
            s3.now = s3.now.plus(Duration.ofDays(++calls[0] == 2 ? 2 : 0));
            return calls[0] > 2
                    ? new CompletableFuture<>()
                    : CompletableFuture.completedFuture(Bytes.wrap(new byte[PIECE]));
        };
        assertThat(objects.put(KEY, draft, stalling, version -> {})).isCompletedExceptionally();
    }

    /** Clients repeat requests that get SlowDown. */
    private void assertFailsAndLeavesNothing(CompletableFuture<?> upload, String message) {
        assertThatThrownBy(upload::join).hasRootCauseMessage(message);
        assertThat(blobs).hasSize(1);
        assertThatThrownBy(() -> s3.store
                        .blobs("STANDARD")
                        .read(blobs.getFirst(), 1, 0, 1)
                        .join())
                .hasRootCauseInstanceOf(StoreException.TableOrBlobNotFound.class);
    }
}
