/** AWS Signature Version 4 for clients, and the hash functions that the gateway's check of signatures shares with it. */
@org.jspecify.annotations.NullMarked
package io.spirula.common.aws;
