/** Moves object data to other pools while gateways serve. Imports the storage layer, and nothing of S3's operations. */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.migration;
