package io.spirula.rgw.s3.encryption;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.checksum.DeclaredChecksum;
import io.spirula.rgw.crypt.DataKey;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.storage.EncryptionKeys;
import org.jspecify.annotations.Nullable;

/**
 * A key that a client sends with each request for an object: SSE-C.
 *
 * @param md5 the MD5 of the key in base64
 */
record CustomerKey(DataKey key, String md5) {
    /** The prefix of the SSE-C headers for the object that a request reads or writes. */
    static final String HEADERS = "x-amz-server-side-encryption-customer-";

    /** The prefix of the SSE-C headers for the source of a copy. */
    static final String SOURCE_HEADERS = "x-amz-copy-source-server-side-encryption-customer-";

    /**
     * Returns the SSE-C key in a request's headers, or null if it has none. Fails with InvalidArgument or
     * InvalidRequest.
     *
     * @param prefix the prefix of the header names
     */
    static @Nullable CustomerKey of(EncryptionKeys keys, RequestContext call, String prefix) {
        Headers headers = call.headers();
        String algorithm = headers.get(prefix + "algorithm");
        String key = headers.get(prefix + "key");
        String md5 = headers.get(prefix + "key-md5");
        if (algorithm == null && key == null && md5 == null) {
            return null;
        }
        if (keys.settings().requireTls() && !call.request().secure()) {
            throw S3Error.INVALID_REQUEST.exception(
                    "Requests specifying Server Side Encryption with Customer provided keys must be made over a secure"
                            + " connection.");
        }
        if (algorithm == null || key == null || md5 == null) {
            throw S3Error.INVALID_ARGUMENT.exception(
                    "A customer's key needs the headers for its algorithm, key and MD5.");
        }
        S3Error.INVALID_ENCRYPTION_ALGORITHM.throwUnless(algorithm.equals("AES256"));
        Bytes secret = DeclaredChecksum.decoded(key, DataKey.BYTES);
        if (secret == null) {
            throw S3Error.INVALID_ARGUMENT.exception("The secret key was invalid for the specified algorithm.");
        }
        String computed = ChecksumAlgorithm.MD5.base64(secret);
        if (!computed.equals(md5)) {
            throw S3Error.INVALID_ARGUMENT.exception(
                    "The calculated MD5 hash of the key did not match the hash that was provided.");
        }
        return new CustomerKey(new DataKey(secret), md5);
    }
}
