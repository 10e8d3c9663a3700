package io.spirula.it.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.erasure.ErasureCode;
import io.spirula.it.interop.UpstreamCeph;
import io.spirula.it.support.Seeds;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.tools.erasure.ErasureCodeTool;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares our {@code ceph-erasure-code-tool} with upstream Ceph's. {@code -Dspirula.profiles=N} sets the number of
 * random profiles. Upstream Ceph's tool only gets sets of chunks that suffice; {@link DecodableChunkSets} knows its
 * plugins' answers to all sets.
 */
@SystemTest
class ErasureCodeToolTest {
    /** A program's output and exit code. */
    private record Run(int code, String out, String err) {}

    @TempDir
    Path directory;

    @BeforeAll
    static void requireUpstreamCeph() {
        UpstreamCeph.require();
    }

    private static Run ours(String... args) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = ErasureCodeTool.run(
                List.of(args),
                Map.of("CEPH_CONF", "/dev/null"),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8));
        return new Run(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    private Run upstream(String... args) throws Exception {
        List<String> command = new ArrayList<>(
                List.of("ceph-erasure-code-tool", "-c", "/dev/null", "--no-log-to-stderr", "--log-file", "/dev/null"));
        command.addAll(List.of(args));
        Path err = directory.resolve("upstream.err");
        Process process = new ProcessBuilder(command)
                .redirectError(Redirect.to(err.toFile()))
                .start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Run(process.waitFor(), out, Files.readString(err));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-h",
                "nonsense",
                "test-plugin-exists",
                "test-plugin-exists jerasure",
                "validate-profile",
                "validate-profile plugin=isa,k=4,m=2",
                "validate-profile plugin=isa,k=4,m=2 chunk_count",
                "validate-profile plugin=lrc,k=4,m=2,l=3 coding_chunk_count chunk_count",
                "calc-chunk-size plugin=isa,k=4,m=2 1000",
                "calc-chunk-size plugin=clay,k=4,m=2 1000",
                "calc-chunk-size plugin=isa,k=4,m=2 x",
                "calc-chunk-size plugin=isa,k=4,m=2",
                "encode plugin=isa,k=4,m=2 4096 0,1 nowhere",
                "decode plugin=isa,k=4,m=2 4096 0,1,2,3 nowhere",
                "decode plugin=isa,k=4,m=2 4096"
            })
    @Tag(Tier.CI)
    void theAnswerIsUpstreams(String command) throws Exception {
        assertThat(ours(command.split(" "))).isEqualTo(upstream(command.split(" ")));
    }

    /** Upstream Ceph's tool reads only the digits, and so takes 4K for 4 bytes. */
    @Test
    @Tag(Tier.CI)
    void aSizeIsReadWithItsUnit() throws Exception {
        assertThat(ours("calc-chunk-size", "plugin=isa,k=4,m=2", "4K"))
                .isEqualTo(upstream("calc-chunk-size", "plugin=isa,k=4,m=2", "4096"));
        assertThat(ours("calc-chunk-size", "plugin=isa,k=4,m=2", "1000x"))
                .isEqualTo(upstream("calc-chunk-size", "plugin=isa,k=4,m=2", "x"));
    }

    @Test
    @Tag(Tier.CI)
    void anInvalidProfileIsAnError() {
        assertThat(ours("validate-profile", "plugin=isa,k=1,m=2").code()).isEqualTo(1);
    }

    @Test
    @Tag(Tier.Nightly.PROGRAMS)
    void chunksOfRandomProfilesAreUpstreamsAndSufficeInTheSameSets() throws Exception {
        long seed = Seeds.ofCommit();
        System.out.println("random profiles from -Dspirula.seed=" + seed);
        Random random = new Random(seed);
        for (int i = 0; i < Integer.getInteger("spirula.profiles", 20); i++) {
            RandomErasureProfile profile = RandomErasureProfile.create(random);
            compare(profile, random);
            if (profile.code().chunks() <= DecodableChunkSets.MOST_CHUNKS) {
                assertThat(DecodableChunkSets.ours(profile.code()))
                        .as(profile.text())
                        .isEqualTo(DecodableChunkSets.upstream(profile.settings(), profile.code()));
            }
        }
    }

    @Test
    @Tag(Tier.CI)
    void codesThatNeedCertainChunksDecodeFromTheSameSetsAsUpstreams() {
        assertThat(DecodableChunkSets.RECORDED).isNotEmpty();
        DecodableChunkSets.RECORDED.forEach(
                (settings, sets) -> assertThat(DecodableChunkSets.ours(ErasureCode.of(settings)))
                        .as("%s", settings)
                        .isEqualTo(sets));
    }

    private void compare(RandomErasureProfile profile, Random random) throws Exception {
        byte[] object = new byte[profile.objectSize()];
        random.nextBytes(object);
        int chunks = profile.code().chunks();
        String all = numbers(IntStream.range(0, chunks).boxed().toList());
        String unit = Integer.toString(profile.stripeUnit());
        String ours = directory.resolve("ours").toString();
        String upstreams = directory.resolve("upstream").toString();
        Files.write(Path.of(ours), object);
        Files.write(Path.of(upstreams), object);

        assertThat(ours("encode", profile.text(), unit, all, ours).code()).isZero();
        assertThat(upstream("encode", profile.text(), unit, all, upstreams).code())
                .isZero();
        for (int chunk = 0; chunk < chunks; chunk++) {
            assertThat(Path.of(ours + "." + chunk))
                    .as("chunk %s of %s", chunk, profile)
                    .hasSameBinaryContentAs(Path.of(upstreams + "." + chunk));
        }
        for (int i = 0; i < 3; i++) {
            int wanted = profile.code().dataChunks() - 1 + random.nextInt(3);
            List<Integer> some = random.ints(0, chunks)
                    .distinct()
                    .limit(Math.clamp(wanted, 1, chunks))
                    .boxed()
                    .toList();
            Run decoded = ours("decode", profile.text(), unit, numbers(some), ours);
            boolean sufficient =
                    profile.code().isRecoverable(DecodableChunkSets.dataChunks(profile.code()), Set.copyOf(some));
            assertThat(decoded.code() == 0)
                    .as("%s from %s: %s", profile, some, decoded)
                    .isEqualTo(sufficient);
            if (sufficient) {
                assertThat(upstream("decode", profile.text(), unit, numbers(some), upstreams)
                                .code())
                        .isZero();
                assertThat(isObject(object, Path.of(upstreams)) && isObject(object, Path.of(ours)))
                        .as("%s from %s", profile, some)
                        .isTrue();
            }
        }
    }

    private static String numbers(List<Integer> numbers) {
        return numbers.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    private static boolean isObject(byte[] object, Path padded) throws IOException {
        byte[] decoded = Files.readAllBytes(padded);
        return decoded.length >= object.length && Arrays.equals(Arrays.copyOf(decoded, object.length), object);
    }
}
