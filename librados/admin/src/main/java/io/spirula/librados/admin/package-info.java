/**
 * Typed commands for pools, quotas, users, health and usage. Start with {@link io.spirula.librados.admin.Admin#of}.
 * This package uses the client like any application.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.librados.admin;
