/** The operations on a bucket's access control settings: ACLs, policies, public access blocks, ownership controls. */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.s3.access;
