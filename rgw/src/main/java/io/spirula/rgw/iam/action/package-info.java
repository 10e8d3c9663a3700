/**
 * The operations of IAM and STS. Clients send them as forms, in AWS's query protocol:
 * {@link io.spirula.rgw.iam.action.AwsQueryProtocol} finds the operation and writes its errors.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.iam.action;
