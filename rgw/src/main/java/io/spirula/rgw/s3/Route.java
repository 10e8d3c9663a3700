package io.spirula.rgw.s3;

import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.policy.Action;
import org.jspecify.annotations.Nullable;

/**
 * One entry of the S3 routing table: the operation to run and the IAM action that authorizes it.
 *
 * @param action what the sender must be allowed to do; null if the operation checks it
 * @param category the name of such requests in the usage log
 */
record Route(S3Operation operation, @Nullable Action action, String category) {}
