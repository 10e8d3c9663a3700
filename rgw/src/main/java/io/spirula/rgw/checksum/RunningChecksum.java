package io.spirula.rgw.checksum;

import com.dynatrace.hash4j.hashing.HashStream128;
import com.dynatrace.hash4j.hashing.HashStream64;
import com.dynatrace.hash4j.hashing.HashValue128;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.ScatteredBytes;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.function.Function;
import java.util.zip.Checksum;

/** A checksum of bytes that arrive in pieces. */
public interface RunningChecksum {
    /** Adds the next bytes. */
    void update(Bytes piece);

    /** Returns the checksum with its highest byte first. It is called once, after the last piece. */
    Bytes value();

    /** Adds a range of an array to the state of a library's hash function. */
    interface UpdateFunction<S> {
        void update(S state, byte[] array, int offset, int length);
    }

    private static <S> RunningChecksum of(S state, UpdateFunction<S> input, Function<S, Bytes> result) {
        return new RunningChecksum() {
            // The part of a piece outside the heap that is being added. It stays in the processor's cache.
            private byte[] part = {};

            @Override
            public void update(Bytes piece) {
                ScatteredBytes.visit(piece, this::add);
            }

            private void add(ByteBuffer view, int from, int length) {
                if (!view.isDirect()) {
                    input.update(state, view.array(), view.arrayOffset() + from, length);
                    return;
                }
                part = part.length > 0 ? part : new byte[8 << 10];
                for (int done = 0; done < length; done += part.length) {
                    int count = Math.min(part.length, length - done);
                    view.get(from + done, part, 0, count);
                    input.update(state, part, 0, count);
                }
            }

            @Override
            public Bytes value() {
                return result.apply(state);
            }
        };
    }

    /** Returns a new computation of one of the JDK's message digests. */
    static RunningChecksum digest(String algorithm) {
        try {
            return of(MessageDigest.getInstance(algorithm), MessageDigest::update, sum -> Bytes.wrap(sum.digest()));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    static RunningChecksum crc32(Checksum crc) {
        return of(crc, Checksum::update, sum -> bigEndian(sum.getValue(), 4));
    }

    static RunningChecksum crc64(Checksum crc) {
        return of(crc, Checksum::update, sum -> bigEndian(sum.getValue(), 8));
    }

    static RunningChecksum xx64(HashStream64 stream) {
        return of(stream, HashStream64::putBytes, sum -> bigEndian(sum.getAsLong(), 8));
    }

    static RunningChecksum xx128(HashStream128 stream) {
        return of(stream, HashStream128::putBytes, sum -> {
            HashValue128 value = sum.get();
            Bytes high = bigEndian(value.getMostSignificantBits(), 8);
            return Bytes.concat(List.of(high, bigEndian(value.getLeastSignificantBits(), 8)));
        });
    }

    /** Returns the lowest {@code size} bytes of a number, the highest first. */
    static Bytes bigEndian(long value, int size) {
        byte[] bytes = new byte[size];
        for (int i = 0; i < size; i++) {
            bytes[i] = (byte) (value >>> 8 * (size - 1 - i));
        }
        return Bytes.wrap(bytes);
    }
}
