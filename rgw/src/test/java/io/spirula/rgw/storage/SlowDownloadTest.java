package io.spirula.rgw.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.ByteAccumulator;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.s3.S3Fixture;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests downloads that outlast the garbage collection delay of their object's data. */
class SlowDownloadTest {
    private static final Duration DELAY = Duration.ofMinutes(1);
    private static final Bytes KEY = Bytes.of("key");
    private static final String DATA = "x".repeat(20_000);

    private final S3Fixture s3 = new S3Fixture();
    private final GatewayStorageLayer reading = open(2);
    private final GatewayStorageLayer other = open(3);

    private GatewayStorageLayer open(int seed) {
        return GatewayStorageLayer.open(
                        s3.store, s3.gateway.clock(), new Random(seed), DELAY, EncryptionSettings.DEFAULT)
                .join();
    }

    /** Stores an object, begins to download it, and deletes it. */
    private ByteSource downloadOfDeleted(boolean inParts) {
        s3.send("PUT", "/bucket");
        if (inParts) {
            String id = s3.send("POST", "/bucket/key?uploads")
                    .xml("InitiateMultipartUploadResult")
                    .required("UploadId");
            String etag = s3.sendAs("alice", "PUT", "/bucket/key?partNumber=1&uploadId=" + id, DATA)
                    .headers()
                    .get("etag");
            s3.sendAs(
                    "alice",
                    "POST",
                    "/bucket/key?uploadId=" + id,
                    "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>" + etag
                            + "</ETag></Part></CompleteMultipartUpload>");
        } else {
            s3.sendAs("alice", "PUT", "/bucket/key", DATA);
        }
        BucketObjects objects = reading.storage()
                .objects(requireNonNull(reading.buckets().find("", "bucket").join()));
        ObjectVersion version = requireNonNull(objects.find(KEY, null).join());
        ByteSource download =
                objects.read(KEY, version, null, 0, version.size()).join();
        objects.delete(KEY, null, "alice", _ -> {}).join();
        return download;
    }

    private long collectAfter(Duration time, GatewayStorageLayer gateway) {
        s3.now = s3.now.plus(time);
        return gateway.storage().garbageCollector().collect(false).join().removed();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aGatewayKeepsTheDataOfItsDownloadEvenIfTheBucketIsDeleted(boolean inParts) {
        ByteSource download = downloadOfDeleted(inParts);
        s3.send("DELETE", "/bucket");
        assertThat(collectAfter(DELAY.multipliedBy(5), reading)).isZero();
        reading.storage().garbageCollector().postponeForDownloads(DELAY).join();
        assertThat(ByteAccumulator.all(download, _ -> {}).join()).isEqualTo(Bytes.of(DATA));
        assertThat(collectAfter(DELAY, reading)).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void otherGatewaysKeepTheDataUntilTheDownloadIsClosed(boolean deletesBucket) {
        ByteSource download = downloadOfDeleted(false);
        if (deletesBucket) {
            assertThat(s3.send("DELETE", "/bucket").status()).isEqualTo(204);
        }
        for (int i = 0; i < 20; i++) {
            assertThat(collectAfter(GarbageCollector.postponePeriod(DELAY), other))
                    .isZero();
            reading.storage().garbageCollector().postponeForDownloads(DELAY).join();
        }
        download.close();
        assertThat(collectAfter(DELAY, other)).isOne();
    }

    @Test
    void aDownloadKeepsNoLaterDataOfItsKeyAndNothingOnceItIsAbandoned() {
        downloadOfDeleted(false);
        s3.sendAs("alice", "PUT", "/bucket/key", DATA);
        s3.send("DELETE", "/bucket/key");
        assertThat(collectAfter(Duration.ofHours(2), reading)).isOne();
        reading.storage().garbageCollector().postponeForDownloads(DELAY).join();
        assertThat(collectAfter(Duration.ZERO, reading)).isOne();
    }

    @Test
    void aRefusedCopyLeavesNoStreamOpen() {
        s3.send("PUT", "/bucket");
        s3.sendAs("alice", "PUT", "/bucket/key", DATA);
        String id = s3.send("POST", "/bucket/copy?uploads")
                .xml("InitiateMultipartUploadResult")
                .required("UploadId");
        String source = "x-amz-copy-source";
        assertThat(s3.send("PUT", "/bucket/copy", source, "bucket/key", "x-amz-storage-class", "NONE")
                        .status())
                .isEqualTo(400);
        assertThat(s3.send(
                                "PUT",
                                "/bucket/copy?partNumber=1&uploadId=" + id,
                                source,
                                "bucket/key",
                                "x-amz-server-side-encryption-customer-algorithm",
                                "NONE")
                        .status())
                .isEqualTo(400);
        s3.send("DELETE", "/bucket/key");
        assertThat(collectAfter(DELAY, s3.gateway)).isOne();
    }
}
