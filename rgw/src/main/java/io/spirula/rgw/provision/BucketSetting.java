package io.spirula.rgw.provision;

import io.spirula.rgw.storage.Bucket;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** One declared setting of a bucket, such as its versioning. Its edit is idempotent, and writes nothing. */
record BucketSetting(Origin origin, Edit edit) {
    /** Returns the bucket with the setting, and reports the difference. Fails like the operation of S3. */
    interface Edit {
        CompletableFuture<Bucket> apply(Bucket bucket, PlanContext context, PlanReport report);

        /** Returns what ends when the setting leaves the file. */
        default Stream<Grant> grants() {
            return Stream.of();
        }
    }

    /** Returns a setting that depends only on the bucket. */
    static BucketSetting of(Origin origin, String description, UnaryOperator<Bucket> edit) {
        return new BucketSetting(
                origin,
                (bucket, context, report) ->
                        CompletableFuture.completedFuture(report.change(bucket, edit.apply(bucket), description)));
    }
}
