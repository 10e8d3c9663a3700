package io.spirula.rgw.sync;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.sync.replica.BucketReplica;
import io.spirula.rgw.sync.replica.SyncLogEntry;
import io.spirula.rgw.sync.replica.VersionTransfer;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SyncOutboxTest {

    @Test
    void aWaitingChangeDoesNotKeepTheDocumentsOfItsBucket() {
        S3Fixture s3 = new S3Fixture();
        s3.send("PUT", "/bucket");
        RealmView zones = new RealmView(
                s3.gateway.metadata(),
                s3.gateway.storage(),
                s3.gateway.ids(),
                s3.gateway.background(),
                s3.reactor,
                (_, _, _, _) -> new CompletableFuture<>(),
                (_, _) -> {});
        SyncOutbox outbox = new SyncOutbox(zones, zones.link("other"), SyncLimits.DEFAULT);
        WeakReference<String> rules = addChange(s3, outbox);

        System.gc();
        assertThat(rules.refersTo(null)).isTrue();
        outbox.close();
    }

    /** Many marks of small objects share a request, and a large object may have replaced them all since. */
    @Test
    void onlyATransferLargeEnoughForPiecesHasTheListOfParts() {
        S3Fixture s3 = new S3Fixture();
        s3.send("PUT", "/bucket");
        String upload = "/bucket/key?uploadId="
                + s3.send("POST", "/bucket/key?uploads")
                        .xml("InitiateMultipartUploadResult")
                        .required("UploadId");
        String etag = s3.sendAs("alice", "PUT", upload + "&partNumber=1", "a".repeat(5 << 20))
                .headers()
                .get("etag");
        String part = "<Part><PartNumber>1</PartNumber><ETag>" + etag + "</ETag></Part>";
        s3.sendAs("alice", "POST", upload, "<CompleteMultipartUpload>" + part + "</CompleteMultipartUpload>");
        RealmView zones = new RealmView(
                s3.gateway.metadata(),
                s3.gateway.storage(),
                s3.gateway.ids(),
                s3.gateway.background(),
                s3.reactor,
                (_, _, _, _) -> new CompletableFuture<>(),
                (_, _) -> {});
        BucketReplica replica = zones.replica(
                requireNonNull(s3.gateway.buckets().find("", "bucket").join()));

        VersionTransfer small =
                requireNonNull(replica.ship(Bytes.of("key"), "null", 0, 1025).join());
        VersionTransfer large = requireNonNull(
                replica.ship(Bytes.of("key"), "null", 0, BlobStore.PIECE_BYTES).join());

        assertThat(small.body().isEmpty()).isTrue();
        assertThat(large.body().isEmpty()).isFalse();
    }

    private static WeakReference<String> addChange(S3Fixture s3, SyncOutbox outbox) {
        String rules = "x".repeat(100);
        outbox.add(
                s3.gateway.buckets().find("", "bucket").join().withDocument("lifecycle", rules),
                List.of(new SyncLogEntry(
                        Bytes.of("key"), "other", "null", "nonce", s3.now, SyncLogEntry.ChangeKind.WRITTEN, "", 0)));
        return new WeakReference<>(rules);
    }
}
