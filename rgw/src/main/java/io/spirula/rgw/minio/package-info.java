/**
 * Translates MinIO's policies into policies that lead to the same decisions here. Whatever has no exact translation is
 * reported, and narrows the result. The package works on texts alone, and imports only the policy language.
 *
 * <p>MinIO: the package {@code policy} of minio/pkg, and {@code authorizeRequest} and {@code getConditionValues} in the
 * server, as of release 2025-01-20.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.minio;
