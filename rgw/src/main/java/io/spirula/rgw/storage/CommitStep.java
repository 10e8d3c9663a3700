package io.spirula.rgw.storage;

import java.util.concurrent.CompletableFuture;

/** One consequence of a change of a version, which is recorded in the change's own transaction. */
public interface CommitStep {
    /** Work that follows a commit. The request is answered when it has completed. */
    interface FollowUp {
        FollowUp NONE = CompletableFuture::allOf;

        CompletableFuture<Void> run();

        static FollowUp of(Runnable task) {
            return () -> CompletableFuture.allOf().thenRun(task);
        }
    }

    /** Adds the step's entries to {@link VersionChange#row}. Is called again for each retry after a conflict. */
    FollowUp prepare(VersionChange change);
}
