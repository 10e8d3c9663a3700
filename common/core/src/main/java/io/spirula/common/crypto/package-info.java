/** Encrypts bulk data with AES-GCM, for the messenger's secure mode and for server-side encryption in S3. */
package io.spirula.common.crypto;
