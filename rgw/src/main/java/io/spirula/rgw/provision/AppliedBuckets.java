package io.spirula.rgw.provision;

import io.spirula.common.aws.Hmac;
import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.storage.NamedDocumentStore;
import java.util.HexFormat;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Stores for each bucket a digest of the declaration that was applied last. */
record AppliedBuckets(NamedDocumentStore settings) {
    private static final String KIND = "provisioned-bucket";

    CompletableFuture<Boolean> contains(DeclaredBucket bucket) {
        return settings.find(KIND, bucket.name()).thenApply(digest(bucket)::equals);
    }

    /** Returns whether the subject is a bucket that any file has declared. */
    CompletableFuture<Boolean> containsAny(String subject) {
        return subject.startsWith(DeclaredBucket.SUBJECT)
                ? settings.find(KIND, subject.substring(DeclaredBucket.SUBJECT.length()))
                        .thenApply(Objects::nonNull)
                : CompletableFuture.completedFuture(false);
    }

    /** Records a declaration. If another gateway records one at the same time, either of them stays. */
    CompletableFuture<Void> add(DeclaredBucket bucket) {
        String digest = digest(bucket);
        return settings.find(KIND, bucket.name())
                .thenCompose(stored -> bucket.onlyIfMissing() || digest.equals(stored)
                        ? CompletableFuture.allOf()
                        : settings.replace(KIND, bucket.name(), stored, digest).thenAccept(held -> {}));
    }

    private static String digest(DeclaredBucket bucket) {
        return HexFormat.of().formatHex(Hmac.sha256(Bytes.of(KIND).toArray(), bucket.fingerprint()));
    }
}
