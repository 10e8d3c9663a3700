package io.spirula.rgw.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.store.StoreException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks multipart uploads that end while another request stores a part. */
class MultipartUploadsTest {
    private static final Bytes KEY = Bytes.of("key");

    private final S3Fixture s3 = new S3Fixture();
    private Bucket bucket;
    private MultipartUploads uploads;
    private MultipartUpload upload;

    @BeforeEach
    void startUpload() {
        s3.send("PUT", "/bucket");
        bucket = s3.gateway.buckets().find("", "bucket").join();
        uploads = s3.gateway.storage().objects(bucket).uploads();
        NewObjectMetadata draft = new NewObjectMetadata("alice", "STANDARD", 0, Bytes.EMPTY, Map.of(), Map::of);
        upload = uploads.start(KEY, draft, "alice").join();
        putPart(1, "data");
    }

    private UploadedPart putPart(int number, String data) {
        return uploads.putPart(KEY, upload, number, data.length(), ByteSource.of(Bytes.of(data)), null, md5 -> Map.of())
                .join();
    }

    /** Makes an object of the first part. Another request is carried out after the parts were read. */
    private ObjectVersion complete(Runnable meanwhile) {
        Runnable[] once = {meanwhile};
        return uploads.complete(
                        KEY,
                        upload,
                        parts -> new MultipartUploads.ObjectToAssemble(List.of(parts.get(1)), "etag", Map.of()),
                        version -> {
                            Runnable next = once[0];
                            once[0] = () -> {};
                            next.run();
                        })
                .join();
    }

    private void assertNoPartIsLeft() {
        assertThat(uploads.parts(KEY, upload.id(), 0, 10).join().parts()).isEmpty();
        assertThat(s3.gateway.buckets().usage(bucket).join().parts()).isZero();
    }

    @Test
    void aPartThatIsStoredDuringTheCompletionIsRemoved() {
        complete(() -> putPart(2, "late"));
        assertNoPartIsLeft();
    }

    @Test
    void aPartThatIsReplacedDuringTheCompletionBecomesTheObject() {
        assertThat(complete(() -> putPart(1, "later")).size()).isEqualTo(5);
        assertNoPartIsLeft();
    }

    @Test
    void anUploadIsGoneIfAnotherRequestCompletesIt() {
        assertThatThrownBy(() -> complete(() -> complete(() -> {})))
                .hasRootCauseInstanceOf(S3Exception.class)
                .rootCause()
                .extracting(error -> ((S3Exception) error).error())
                .isEqualTo(S3Error.NO_SUCH_UPLOAD);
    }

    @Test
    void aLatePartIsCollectedIfTheGatewayFailsToRemoveIt() {
        UploadedPart[] late = new UploadedPart[1];
        s3.gateway.storage().garbageCollector().collect(false).join(); // It leaves the parts of running uploads alone.
        complete(() -> {
            late[0] = putPart(2, "late");
            s3.slow.beforeScan = section -> {
                throw new StoreException("no reply in time");
            };
        });
        s3.slow.beforeScan = section -> {};
        s3.gateway.storage().garbageCollector().collect(false).join();
        assertNoPartIsLeft();
        assertThat(s3.store.blobs("STANDARD").read(late[0].blobs().getFirst().id(), 0, 0, 1))
                .isCompletedExceptionally();
        assertThat(s3.send("GET", "/bucket/key").body()).isEqualTo("data");
        assertThat(s3.gateway.backgroundFailures()).isEqualTo(1);
    }
}
