package io.spirula.common.encoding;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** The hash functions XXH32 and XXH64. Source: doc/xxhash_spec.md of the xxHash project. */
public final class XxHash {
    private static final int P32_1 = 0x9E3779B1;
    private static final int P32_2 = 0x85EBCA77;
    private static final int P32_3 = 0xC2B2AE3D;
    private static final int P32_4 = 0x27D4EB2F;
    private static final int P32_5 = 0x165667B1;

    private static final long P64_1 = 0x9E3779B185EBCA87L;
    private static final long P64_2 = 0xC2B2AE3D27D4EB4FL;
    private static final long P64_3 = 0x165667B19E3779F9L;
    private static final long P64_4 = 0x85EBCA77C2B2AE63L;
    private static final long P64_5 = 0x27D4EB2F165667C5L;

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private XxHash() {}

    public static int hash32(Bytes data, int seed) {
        byte[] in = data.backingArray();
        int at = data.backingOffset();
        int end = at + data.size();
        int hash = seed + P32_5;
        if (data.size() >= 16) {
            int a = seed + P32_1 + P32_2;
            int b = seed + P32_2;
            int c = seed;
            int d = seed - P32_1;
            for (; at <= end - 16; at += 16) {
                a = round(a, (int) INT.get(in, at));
                b = round(b, (int) INT.get(in, at + 4));
                c = round(c, (int) INT.get(in, at + 8));
                d = round(d, (int) INT.get(in, at + 12));
            }
            hash = Integer.rotateLeft(a, 1)
                    + Integer.rotateLeft(b, 7)
                    + Integer.rotateLeft(c, 12)
                    + Integer.rotateLeft(d, 18);
        }
        hash += data.size();
        for (; at <= end - 4; at += 4) {
            hash = Integer.rotateLeft(hash + (int) INT.get(in, at) * P32_3, 17) * P32_4;
        }
        for (; at < end; at++) {
            hash = Integer.rotateLeft(hash + (in[at] & 0xff) * P32_5, 11) * P32_1;
        }
        hash = (hash ^ hash >>> 15) * P32_2;
        hash = (hash ^ hash >>> 13) * P32_3;
        return hash ^ hash >>> 16;
    }

    private static int round(int lane, int input) {
        return Integer.rotateLeft(lane + input * P32_2, 13) * P32_1;
    }

    public static long hash64(Bytes data, long seed) {
        byte[] in = data.backingArray();
        int at = data.backingOffset();
        int end = at + data.size();
        long hash = seed + P64_5;
        if (data.size() >= 32) {
            long a = seed + P64_1 + P64_2;
            long b = seed + P64_2;
            long c = seed;
            long d = seed - P64_1;
            for (; at <= end - 32; at += 32) {
                a = round(a, (long) LONG.get(in, at));
                b = round(b, (long) LONG.get(in, at + 8));
                c = round(c, (long) LONG.get(in, at + 16));
                d = round(d, (long) LONG.get(in, at + 24));
            }
            hash = Long.rotateLeft(a, 1) + Long.rotateLeft(b, 7) + Long.rotateLeft(c, 12) + Long.rotateLeft(d, 18);
            hash = merge(merge(merge(merge(hash, a), b), c), d);
        }
        hash += data.size();
        for (; at <= end - 8; at += 8) {
            hash = Long.rotateLeft(hash ^ round(0, (long) LONG.get(in, at)), 27) * P64_1 + P64_4;
        }
        if (at <= end - 4) {
            hash = Long.rotateLeft(hash ^ ((int) INT.get(in, at) & 0xffffffffL) * P64_1, 23) * P64_2 + P64_3;
            at += 4;
        }
        for (; at < end; at++) {
            hash = Long.rotateLeft(hash ^ (in[at] & 0xff) * P64_5, 11) * P64_1;
        }
        hash = (hash ^ hash >>> 33) * P64_2;
        hash = (hash ^ hash >>> 29) * P64_3;
        return hash ^ hash >>> 32;
    }

    private static long round(long lane, long input) {
        return Long.rotateLeft(lane + input * P64_2, 31) * P64_1;
    }

    private static long merge(long hash, long lane) {
        return (hash ^ round(0, lane)) * P64_1 + P64_4;
    }
}
