package io.spirula.it.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.erasure.ErasureCode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A summary of all sets of chunks from which a code restores the data.
 *
 * @param count the number of these sets
 * @param hash a digest of them, as {@code erasure/sufficient-sets.txt} describes it
 */
record DecodableChunkSets(long count, String hash) {
    /** The largest number of chunks for which all sets are tried. */
    static final int MOST_CHUNKS = 12;

    /**
     * The sufficient sets of chunks of upstream Ceph's plugins by profile, for the codes for which not every set of k
     * chunks suffices.
     */
    static final Map<Map<String, String>, DecodableChunkSets> RECORDED = recorded();

    private static Map<Map<String, String>, DecodableChunkSets> recorded() {
        try (InputStream in =
                Objects.requireNonNull(DecodableChunkSets.class.getResourceAsStream("/erasure/sufficient-sets.txt"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> line.split(" "))
                    .collect(Collectors.toUnmodifiableMap(
                            fields -> settings(fields[0]),
                            fields -> new DecodableChunkSets(Long.parseLong(fields[1]), fields[2])));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Map<String, String> settings(String profile) {
        return Arrays.stream(profile.split(","))
                .map(setting -> setting.split("="))
                .collect(Collectors.toMap(setting -> setting[0], setting -> setting[1]));
    }

    /** Returns the sets that suffice for upstream: the recorded ones, or else all sets of at least k chunks. */
    static DecodableChunkSets upstream(Map<String, String> settings, ErasureCode code) {
        Map<String, String> relevant = new TreeMap<>(settings);
        relevant.remove("packetsize");
        DecodableChunkSets recorded = RECORDED.get(relevant);
        return recorded != null ? recorded : of(code, set -> Integer.bitCount(set) >= code.dataChunks());
    }

    /**
     * Decodes from every set of chunks, and returns the sets for which that is not an error. Fails if the data is
     * wrong, or if the code predicts another outcome.
     */
    static DecodableChunkSets ours(ErasureCode code) {
        Random random = new Random(1);
        byte[][] chunks = new byte[code.chunks()][code.pieceSize(code.chunkSize(1))];
        Arrays.stream(chunks).forEach(random::nextBytes);
        code.encode(chunks, chunks[0].length);
        Set<Integer> data = dataChunks(code);
        return of(code, set -> {
            Set<Integer> available =
                    BitSet.valueOf(new long[] {set}).stream().boxed().collect(Collectors.toSet());
            boolean decodes = decodes(code, chunks, data, available);
            assertThat(code.isRecoverable(data, available))
                    .as("whether %s suffice", available)
                    .isEqualTo(decodes);
            return decodes;
        });
    }

    /** Returns the positions of a code's data chunks. */
    static Set<Integer> dataChunks(ErasureCode code) {
        return IntStream.range(0, code.dataChunks()).mapToObj(code::position).collect(Collectors.toSet());
    }

    private static boolean decodes(ErasureCode code, byte[][] chunks, Set<Integer> data, Set<Integer> available) {
        byte[][] restored = new byte[chunks.length][];
        data.forEach(i -> restored[i] = new byte[chunks[i].length]);
        available.forEach(i -> restored[i] = chunks[i].clone());
        try {
            code.decode(restored, data, available, chunks[0].length);
        } catch (IllegalArgumentException e) {
            return false;
        }
        assertThat(data).as("data from %s", available).allMatch(i -> Arrays.equals(restored[i], chunks[i]));
        return true;
    }

    private static DecodableChunkSets of(ErasureCode code, IntPredicate suffices) {
        String digits = IntStream.range(0, 1 << code.chunks())
                .mapToObj(set -> suffices.test(set) ? "1" : "0")
                .collect(Collectors.joining());
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(digits.getBytes(StandardCharsets.UTF_8));
            return new DecodableChunkSets(
                    digits.chars().filter(digit -> digit == '1').count(),
                    HexFormat.of().formatHex(hash, 0, 4));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }
}
