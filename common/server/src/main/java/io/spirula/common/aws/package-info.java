/** AWS Signature Version 4 for clients, and the hash functions that it shares with the gateway. */
@org.jspecify.annotations.NullMarked
package io.spirula.common.aws;
