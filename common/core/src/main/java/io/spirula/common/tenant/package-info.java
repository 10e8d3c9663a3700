/**
 * Shares a daemon among tenants: cephx keys, S3 users, or addresses before authentication.
 *
 * <p>{@link io.spirula.common.tenant.TenantScheduler} shares time. {@link io.spirula.common.tenant.SharedBudget} shares
 * memory for which a request can wait, and {@link io.spirula.common.tenant.EvictingLimit} shares resources that are
 * taken back from their holders. All three report to the daemon's {@link io.spirula.common.tenant.ThrottleLedger}.
 * Daemons supply the prices and limits, which docs/reference/limits.md lists.
 */
@NullMarked
package io.spirula.common.tenant;

import org.jspecify.annotations.NullMarked;
