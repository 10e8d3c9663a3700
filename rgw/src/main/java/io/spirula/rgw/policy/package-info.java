/**
 * Decides whether a request is allowed: policy documents and their evaluation, access control lists, ownership controls
 * and public access blocks. Everything here is a pure function of its arguments. The semantics are those of radosgw
 * (rgw_iam_policy.cc, rgw_acl.cc, rgw_common.cc); where AWS documents more, such as operators and policy variables that
 * radosgw does not support, they are those of AWS.
 *
 * <p>{@link io.spirula.rgw.policy.IdentityWithPolicies} answers whether a request is allowed, from the settings in
 * {@link io.spirula.rgw.policy.BucketAccessSettings}.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.policy;
