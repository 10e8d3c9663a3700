package io.spirula.osd.store.kv;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Crc32c;
import io.spirula.osd.store.StoreException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Verifies the values that {@link KeyValueBatch#putChecked} has stored, which end with their CRC32C. */
public final class ChecksummedValues {
    private ChecksummedValues() {}

    /**
     * Returns a value without its checksum.
     *
     * @param what names the value in the error
     * @throws StoreException of kind DAMAGED if the checksum is wrong
     */
    public static Bytes checked(byte[] value, Object what) {
        if (!hasRightChecksum(value)) {
            throw StoreException.damaged("the checksum of " + what + " is wrong");
        }
        return Bytes.wrap(value, 0, value.length - Integer.BYTES);
    }

    public static boolean hasRightChecksum(byte[] value) {
        int length = value.length - Integer.BYTES;
        ByteBuffer in = ByteBuffer.wrap(value).order(ByteOrder.LITTLE_ENDIAN);
        return length >= 0 && in.getInt(length) == Crc32c.of(-1, value, 0, length);
    }
}
