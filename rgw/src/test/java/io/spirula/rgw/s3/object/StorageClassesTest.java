package io.spirula.rgw.s3.object;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.store.StorageClassPlacement;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StorageClassesTest {
    private static final String CLASS = "x-amz-storage-class";
    private static final String DATA = "x".repeat(100_000);

    private final S3Fixture first = new S3Fixture();

    @BeforeEach
    void createBucket() {
        first.send("PUT", "/bucket");
    }

    /** Changes the pool of a class, and returns a gateway that starts afterwards. */
    private S3Fixture withPool(String storageClass, @Nullable String before, @Nullable String after) {
        assertThat(first.gateway
                        .settings()
                        .replace(GatewayMetadata.GLOBAL, StorageClassPlacement.SETTING + storageClass, before, after))
                .isCompletedWithValue(true);
        return new S3Fixture(first);
    }

    @Test
    void objectsPartsAndTransitionsUseThePoolOfTheirClass() {
        assertThat(first.send("PUT", "/bucket/a", CLASS, "COLD").code()).isEqualTo("InvalidStorageClass");
        S3Fixture s3 = withPool("COLD", null, "ec");

        s3.sendAs("alice", "PUT", "/bucket/a", DATA, CLASS, "COLD");
        String id = s3.send("POST", "/bucket/b?uploads", CLASS, "COLD")
                .xml("InitiateMultipartUploadResult")
                .required("UploadId");
        s3.sendAs("alice", "PUT", "/bucket/b?partNumber=1&uploadId=" + id, DATA);
        s3.sendAs("alice", "PUT", "/bucket/c", DATA);
        BucketObjects objects = s3.gateway
                .storage()
                .objects(s3.gateway.buckets().find("", "bucket").join());
        objects.transition(Bytes.of("c"), objects.find(Bytes.of("c"), null).join(), "COLD")
                .join();

        assertThat(s3.slow.places).containsExactly("pool.ec", "pool.ec", "STANDARD", "pool.ec");
        assertThat(s3.send("HEAD", "/bucket/c").headers().get(CLASS)).isEqualTo("COLD");
        assertThat(s3.send("GET", "/bucket/c").body()).isEqualTo(DATA);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTransitionFailsIfOthersHaveMovedTheDataAndBroughtItBack(boolean inParts) {
        String etag = first.sendAs("alice", "PUT", "/bucket/a", DATA).headers().get("etag");
        if (inParts) {
            String upload = "/bucket/a?uploadId="
                    + first.send("POST", "/bucket/a?uploads")
                            .xml("InitiateMultipartUploadResult")
                            .required("UploadId");
            first.sendAs("alice", "PUT", upload + "&partNumber=1", DATA);
            String parts = "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>" + etag
                    + "</ETag></Part></CompleteMultipartUpload>";
            assertThat(first.sendAs("alice", "POST", upload, parts).status()).isEqualTo(200);
        }
        BucketObjects objects = first.gateway
                .storage()
                .objects(first.gateway.buckets().find("", "bucket").join());
        Bytes key = Bytes.of("a");
        ObjectVersion outdated = objects.findWithData(key, null).join();
        for (String storageClass : List.of("GLACIER", outdated.storageClass())) {
            objects.transition(key, objects.find(key, null).join(), storageClass)
                    .join();
        }

        assertThat(objects.transition(key, outdated, "GLACIER")).isCompletedExceptionally();

        first.gateway.storage().garbageCollector().collect(true).join();
        assertThat(first.send("GET", "/bucket/a").body()).isEqualTo(DATA);
    }

    @Test
    void objectsStayReadableWhenTheirClassChanges() {
        first.sendAs("alice", "PUT", "/bucket/before", DATA, CLASS, "GLACIER");
        S3Fixture defined = withPool("GLACIER", null, "ec");
        defined.sendAs("alice", "PUT", "/bucket/after", DATA, CLASS, "GLACIER");

        for (S3Fixture s3 : List.of(first, defined, withPool("GLACIER", "ec", null))) {
            assertThat(s3.send("GET", "/bucket/before").body()).isEqualTo(DATA);
            assertThat(s3.send("GET", "/bucket/after").body()).isEqualTo(DATA);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"GLACIER", "DEEP_ARCHIVE"})
    void anObjectOfAnArchiveClassIsAlwaysRestored(String storageClass) {
        first.sendAs("alice", "PUT", "/bucket/a", "data", CLASS, storageClass);

        assertThat(first.send("HEAD", "/bucket/a").headers().get("x-amz-restore"))
                .isEqualTo("ongoing-request=\"false\"");
        assertThat(restore("a", "<Days>1</Days><GlacierJobParameters><Tier>Bulk</Tier></GlacierJobParameters>")
                        .status())
                .isEqualTo(200);
        assertThat(restore("a", "<Days>0</Days>").code()).isEqualTo("InvalidArgument");
        assertThat(restore("a", "<Type>SELECT</Type>").code()).isEqualTo("NotImplemented");
    }

    @Test
    void otherObjectsCannotBeRestored() {
        first.sendAs("alice", "PUT", "/bucket/a", "data", CLASS, "GLACIER_IR");

        assertThat(first.send("HEAD", "/bucket/a").headers().has("x-amz-restore"))
                .isFalse();
        assertThat(restore("a", "<Days>1</Days>").code()).isEqualTo("InvalidObjectState");
        assertThat(restore("missing", "<Days>1</Days>").code()).isEqualTo("NoSuchKey");
    }

    private S3Fixture.Answer restore(String key, String elements) {
        return first.sendAs(
                "alice", "POST", "/bucket/" + key + "?restore", "<RestoreRequest>" + elements + "</RestoreRequest>");
    }
}
