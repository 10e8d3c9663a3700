package io.spirula.rgw.s3;

import io.spirula.rgw.operation.DeclaredRights;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.policy.Action;
import org.jspecify.annotations.Nullable;

/**
 * One entry of the S3 routing table: an operation and its declared rights.
 *
 * @param category the name of such requests in the usage log
 */
record Route(S3Operation operation, DeclaredRights rights, String category) {
    /** Returns the action that is judged before the operation runs, or null if its resources need a lookup. */
    @Nullable
    Action action() {
        return rights.isOnTarget() ? rights.action() : null;
    }
}
