/**
 * IAM accounts, their users, groups and roles, and temporary credentials: who sends a request, and which policies
 * apply. {@link io.spirula.rgw.iam.CallerResolver} answers this for each request. The operations of IAM and STS are in
 * {@code io.spirula.rgw.iam.action}.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.iam;
