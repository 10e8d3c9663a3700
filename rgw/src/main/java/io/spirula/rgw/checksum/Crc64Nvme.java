package io.spirula.rgw.checksum;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.zip.Checksum;

/** The 64-bit CRC of the NVM Express specification, with eight tables for eight bytes at a time. */
final class Crc64Nvme implements Checksum {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    /**
     * The lookup tables for slicing-by-8. {@code TABLES[k * 256 + b]} is the CRC of the byte b followed by k zero
     * bytes.
     */
    private static final long[] TABLES = tables();

    private long state = -1;

    @Override
    public void update(int b) {
        state = TABLES[(int) (state ^ b) & 255] ^ state >>> 8;
    }

    @Override
    public void update(byte[] data, int offset, int length) {
        long s = state;
        long[] t = TABLES;
        int at = offset;
        int end = offset + length;
        for (; end - at >= 8; at += 8) {
            s ^= (long) LONG.get(data, at);
            s = t[1792 + ((int) s & 255)]
                    ^ t[1536 + ((int) (s >>> 8) & 255)]
                    ^ t[1280 + ((int) (s >>> 16) & 255)]
                    ^ t[1024 + ((int) (s >>> 24) & 255)]
                    ^ t[768 + ((int) (s >>> 32) & 255)]
                    ^ t[512 + ((int) (s >>> 40) & 255)]
                    ^ t[256 + ((int) (s >>> 48) & 255)]
                    ^ t[(int) (s >>> 56)];
        }
        for (; at < end; at++) {
            s = t[(int) (s ^ data[at]) & 255] ^ s >>> 8;
        }
        state = s;
    }

    @Override
    public long getValue() {
        return ~state;
    }

    @Override
    public void reset() {
        state = -1;
    }

    private static long[] tables() {
        long[] tables = new long[8 * 256];
        for (int b = 0; b < 256; b++) {
            long s = b;
            for (int i = 0; i < 8; i++) {
                s = (s & 1) != 0 ? s >>> 1 ^ CrcPolynomial.CRC64NVME.bits() : s >>> 1;
            }
            tables[b] = s;
        }
        for (int i = 256; i < tables.length; i++) {
            long previous = tables[i - 256];
            tables[i] = tables[(int) previous & 255] ^ previous >>> 8;
        }
        return tables;
    }
}
