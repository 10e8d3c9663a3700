package io.spirula.rgw.replication.send;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.s3.S3Transport;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.checksum.RunningChecksum;
import io.spirula.rgw.crypt.DataKey;
import io.spirula.rgw.message.VersionReplacedException;
import io.spirula.rgw.replication.ReplicationConfiguration;
import io.spirula.rgw.replication.ReplicationLog;
import io.spirula.rgw.replication.ReplicationTarget;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.stream.BackgroundTasks;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A bucket, its configuration and its copy at the target. */
public record BucketLink(
        GatewayMetadata metadata,
        ObjectStorage storage,
        IdGenerator ids,
        BackgroundTasks background,
        Bucket bucket,
        ReplicationConfiguration configuration,
        TargetBucket remote,
        DataKeys keys) {
    /** Finds the keys of encrypted versions. */
    public interface DataKeys {
        /** Returns the data key of a version with SSE-S3 or SSE-KMS, or null if it is not encrypted. */
        CompletableFuture<@Nullable DataKey> of(Bucket bucket, ObjectVersion version);
    }

    /**
     * Creates the link of a bucket that has a configuration. Fails with an S3Exception if it may not use the target.
     */
    public static CompletableFuture<BucketLink> open(
            GatewayMetadata metadata,
            ObjectStorage storage,
            IdGenerator ids,
            BackgroundTasks background,
            Bucket bucket,
            S3Transport transport,
            DataKeys keys) {
        ReplicationConfiguration configuration = requireNonNull(ReplicationConfiguration.of(bucket));
        return ReplicationTarget.find(metadata.settings(), configuration.target())
                .thenApply(stored -> {
                    var remote = new TargetBucket(
                            transport, configuration.require(stored, bucket), configuration.bucket(), ids.clock());
                    return new BucketLink(metadata, storage, ids, background, bucket, configuration, remote, keys);
                });
    }

    ReplicationTarget target() {
        return remote.target();
    }

    String destination() {
        return configuration.destination(target());
    }

    ReplicationLog log() {
        return new ReplicationLog(metadata, storage.store(), ids, bucket);
    }

    BucketObjects objects() {
        return storage.objects(bucket);
    }

    Instant now() {
        return ids.clock().steadyNow();
    }

    /** Returns a range of a version's data in plain text. */
    CompletableFuture<ByteSource> read(Bytes key, ObjectVersion version, long from, long length) {
        return keys.of(bucket, version).thenCompose(dataKey -> objects().read(key, version, dataKey, from, length));
    }

    /** Reads a range of a version's data, and returns its MD5. */
    CompletableFuture<Bytes> md5(Bytes key, ObjectVersion version, long from, long length) {
        RunningChecksum sum = ChecksumAlgorithm.MD5.start();
        return read(key, version, from, length)
                .thenCompose(data -> AsyncLoop.whileTrue(() -> data.next().thenApply(piece -> {
                            sum.update(piece);
                            return !piece.isEmpty();
                        }))
                        .whenComplete((x, error) -> data.close()))
                .thenApply(x -> sum.value());
    }

    /** Reads the data of a version on both sides, and returns whether it is the same. */
    CompletableFuture<Boolean> hasSameData(Bytes key, ObjectVersion version, String copyId) {
        return md5(key, version, 0, version.size())
                .thenCompose(own -> remote.md5(key, copyId, version.size()).thenApply(own::equals));
    }

    /** Returns the whole version with a sort key. Fails with {@link VersionReplacedException} if it is gone. */
    CompletableFuture<ObjectVersion> find(Bytes key, SourceVersion wanted) {
        return objects().findWithData(key, wanted.outline().id()).thenApply(found -> {
            if (found == null || !found.order().equals(wanted.order())) {
                throw new VersionReplacedException();
            }
            return found;
        });
    }
}
