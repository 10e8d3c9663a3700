package io.spirula.erasure;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * An example of what upstream Ceph's plugins compute.
 *
 * @param hashes the beginning of the SHA-256 of each chunk, in hexadecimal
 */
record UpstreamChunks(String profile, int stripeUnit, int stripes, ByteBuffer object, List<String> hashes) {
    /** Returns all examples: those whose objects are computed from a seed, and those whose objects are stored. */
    static List<UpstreamChunks> all() throws IOException {
        List<UpstreamChunks> all = new ArrayList<>();
        for (String line : lines("upstream-chunks.txt")) {
            all.add(parse(line, (seed, object) -> new Random(seed.hashCode()).nextBytes(object)));
        }
        ByteBuffer stored = ByteBuffer.wrap(resource("corpus.bin"));
        for (String line : lines("corpus.txt")) {
            all.add(parse(line, (seed, object) -> stored.get(object)));
        }
        return all;
    }

    private static byte[] resource(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(UpstreamChunks.class.getResourceAsStream(name))) {
            return in.readAllBytes();
        }
    }

    private static List<String> lines(String name) throws IOException {
        return new String(resource(name), StandardCharsets.UTF_8)
                .lines()
                .filter(line -> !line.startsWith("#"))
                .toList();
    }

    /** Parses a line. {@code fill} gets the line's first three fields, and fills the object. */
    private static UpstreamChunks parse(String line, BiConsumer<String, byte[]> fill) {
        List<String> fields = List.of(line.split(" "));
        int stripeUnit = Integer.parseInt(fields.get(1));
        int stripes = Integer.parseInt(fields.get(2));
        byte[] object = new byte[code(fields.get(0)).dataChunks() * stripeUnit * stripes];
        fill.accept(String.join(" ", fields.subList(0, 3)), object);
        return new UpstreamChunks(
                fields.get(0), stripeUnit, stripes, ByteBuffer.wrap(object), fields.subList(3, fields.size()));
    }

    ErasureCode code() {
        return code(profile);
    }

    private static ErasureCode code(String profile) {
        Map<String, String> settings = new TreeMap<>();
        for (String setting : profile.split(",(?=[a-z_-]+=)")) {
            settings.put(setting.substring(0, setting.indexOf('=')), setting.substring(setting.indexOf('=') + 1));
        }
        return ErasureCode.of(settings);
    }

    /** Returns the chunks that a code computes for the object. */
    byte[][] encode(ErasureCode code) {
        byte[][] all = new byte[code.chunks()][stripeUnit * stripes];
        for (int stripe = 0; stripe < stripes; stripe++) {
            byte[][] chunks = new byte[code.chunks()][stripeUnit];
            for (int i = 0; i < code.dataChunks(); i++) {
                int from = (stripe * code.dataChunks() + i) * stripeUnit;
                object.get(from, chunks[code.position(i)]);
            }
            code.encode(chunks, stripeUnit);
            for (int i = 0; i < all.length; i++) {
                System.arraycopy(chunks[i], 0, all[i], stripe * stripeUnit, stripeUnit);
            }
        }
        return all;
    }

    static String hash(byte[] chunk) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(chunk), 0, 4);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public String toString() {
        return profile;
    }
}
