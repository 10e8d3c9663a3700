package io.spirula.tools.erasure;

import io.spirula.erasure.ErasureCode;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Encodes and decodes whole objects, stripe by stripe.
 *
 * @param unit the number of bytes of each chunk that belong to a stripe
 */
record StripeCodec(ErasureCode code, int unit) {
    /** Returns all chunks of an object by position. The last stripe is filled with zeros. */
    byte[][] encode(byte[] object) {
        int width = unit * code.dataChunks();
        int stripes = Math.ceilDiv(object.length, width);
        byte[][] chunks = new byte[code.chunks()][stripes * unit];
        for (int stripe = 0; stripe < stripes; stripe++) {
            byte[][] parts = new byte[code.chunks()][unit];
            for (int i = 0; i < code.dataChunks(); i++) {
                int from = Math.min(stripe * width + i * unit, object.length);
                int length = Math.min(unit, object.length - from);
                System.arraycopy(object, from, parts[code.position(i)], 0, length);
            }
            code.encode(parts, unit);
            for (int i = 0; i < chunks.length; i++) {
                System.arraycopy(parts[i], 0, chunks[i], stripe * unit, unit);
            }
        }
        return chunks;
    }

    /**
     * Decodes an object from some of its chunks. The result includes the zero padding of the last stripe.
     *
     * @throws IllegalArgumentException if the chunks do not suffice, or have no valid length
     */
    byte[] decode(Map<Integer, byte[]> chunks) {
        int length = chunks.values().iterator().next().length;
        if (length % unit != 0 || chunks.values().stream().anyMatch(chunk -> chunk.length != length)) {
            throw new IllegalArgumentException("chunks must have the same length, a multiple of " + unit);
        }
        if (!chunks.keySet().stream().allMatch(chunk -> chunk >= 0 && chunk < code.chunks())) {
            throw new IllegalArgumentException("chunks are numbered from 0 to " + (code.chunks() - 1));
        }
        Set<Integer> wanted = new TreeSet<>();
        for (int i = 0; i < code.dataChunks(); i++) {
            wanted.add(code.position(i));
        }
        byte[] object = new byte[length * code.dataChunks()];
        for (int from = 0; from < length; from += unit) {
            byte[][] parts = new byte[code.chunks()][unit];
            for (Map.Entry<Integer, byte[]> chunk : chunks.entrySet()) {
                System.arraycopy(chunk.getValue(), from, parts[chunk.getKey()], 0, unit);
            }
            code.decode(parts, wanted, chunks.keySet(), unit);
            for (int i = 0; i < code.dataChunks(); i++) {
                System.arraycopy(parts[code.position(i)], 0, object, from * code.dataChunks() + i * unit, unit);
            }
        }
        return object;
    }
}
