/**
 * Brings policies, users and buckets into a declared state. {@link io.spirula.rgw.provision.ProvisionFile} reads the
 * declarations, and {@link io.spirula.rgw.provision.Provisioner} plans all changes before it commits the first one. The
 * rules for names and documents belong to the operations of S3 and IAM, and are only called from here.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.provision;
