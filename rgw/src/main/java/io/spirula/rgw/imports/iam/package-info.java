/**
 * Imports MinIO's users, groups, service accounts and policies from the ZIP file of {@code mc admin cluster iam
 * export}. The package turns the export into declarations, which {@link io.spirula.rgw.provision.Provisioner} applies.
 * See docs/operate/from-minio.md.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.imports.iam;
