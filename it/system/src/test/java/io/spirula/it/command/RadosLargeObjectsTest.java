package io.spirula.it.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.interop.Shell;
import io.spirula.it.interop.UpstreamCeph;
import io.spirula.it.interop.UpstreamCluster;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.librados.IoCtx;
import io.spirula.librados.ObjectStat;
import io.spirula.librados.Rados;
import io.spirula.librados.striper.Striper;
import io.spirula.testing.InProcessCluster;
import io.spirula.tools.rados.RadosCommand;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code rados} at the object size limit, and its {@code --striper} against that of upstream Ceph. */
@SystemTest
@Tag(Tier.Nightly.PROGRAMS)
class RadosLargeObjectsTest {
    private static final int MIB = 1 << 20;
    /** Only the OSDs' configuration has this limit. */
    private static final int LIMIT = 9 * MIB;

    private static final String REFUSAL = "(27) File too large: an object holds at most 9 MiB (osd_max_object_size), "
            + "so nothing was written; store larger data with --striper\n";

    @TempDir
    static Path temp;

    private static InProcessCluster cluster;
    private static Rados rados;
    private static Path conf;

    @BeforeAll
    static void start() throws IOException {
        UpstreamCeph.require();
        cluster = InProcessCluster.builder()
                .poolSize(1)
                .option("osd_max_object_size", "9M")
                .start();
        conf = cluster.writeConf(temp);
        Files.writeString(conf, Files.readString(conf).replace("osd_max_object_size = 9M", ""));
        rados = cluster.connect();
        createPools(rados);
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            rados.close();
            cluster.close();
        }
    }

    /** The erasure-coded pool only appends, and its stripes of 24 KiB do not divide a block of 4 MiB. */
    private static void createPools(Rados admin) {
        command(
                admin,
                "{'prefix':'osd erasure-code-profile set','name':'p',"
                        + "'profile':['k=2','m=1','stripe_unit=12288','crush-failure-domain=osd']}");
        command(
                admin,
                "{'prefix':'osd pool create','pool':'coded','pg_num':2,"
                        + "'pool_type':'erasure','erasure_code_profile':'p'}");
        admin.createPool("replicated");
    }

    private static String command(Rados admin, String json) {
        return admin.monCommand(json.replace('\'', '"')).orThrow().output().utf8();
    }

    /** Both {@code rados} commands, with the options that a test passes to all of its calls. */
    private record Commands(List<String> options) {
        static Commands with(Object... options) {
            return new Commands(Stream.of(options).map(String::valueOf).toList());
        }

        private List<String> line(Object... words) {
            return Stream.concat(options.stream(), Stream.of(words).map(String::valueOf))
                    .toList();
        }

        Shell.Result ours(Object... words) {
            return oursReading(InputStream.nullInputStream(), words);
        }

        Shell.Result oursReading(InputStream in, Object... words) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            ByteArrayOutputStream err = new ByteArrayOutputStream();
            int code = RadosCommand.run(
                    line(words).toArray(String[]::new),
                    Map.of(),
                    in,
                    new PrintStream(out, true, UTF_8),
                    new PrintStream(err, true, UTF_8));
            return new Shell.Result(line(words), code, out.toString(UTF_8), err.toString(UTF_8));
        }

        /** Returns the output. The exit of Ceph 16.2's program is unreliable, so the callers check its effects. */
        String upstream(Object... words) {
            Shell.Result result = new Shell(Map.of())
                    .run(Stream.concat(Stream.of("/usr/bin/rados"), line(words).stream())
                            .toList());
            return (result.code() > 128 ? result : result.ok()).out();
        }

        void assertHolds(String object, byte[] expected) throws IOException {
            Path copy = Files.createTempFile(temp, "copy", "");
            ours("get", object, copy).ok();
            assertThat(Arrays.mismatch(Files.readAllBytes(copy), expected)).isEqualTo(-1);
        }
    }

    /** Returns the first bytes of one random sequence. */
    private static byte[] data(int size) {
        byte[] data = new byte[size];
        new Random(1).nextBytes(data);
        return data;
    }

    private static Path file(int from, int to) throws IOException {
        return Files.write(temp.resolve(from + "-" + to), Arrays.copyOfRange(data(to), from, to));
    }

    private static InputStream pipe(int size) {
        return new SequenceInputStream(InputStream.nullInputStream(), new ByteArrayInputStream(data(size)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"replicated", "coded"})
    void aFileAboveTheLimitIsRefusedBeforeAnyWrite(String pool) throws IOException {
        checkLimit(conf, rados.ioCtx(pool));
    }

    @Test
    void theLimitOfUpstreamOsdsIsFoundToo() throws IOException {
        try (UpstreamCluster upstream = UpstreamCluster.start(3, "osd max object size = 9M");
                Rados admin = Rados.builder().conf(upstream.conf()).connect()) {
            createPools(admin);
            checkLimit(upstream.conf(), admin.ioCtx("replicated"));
            checkLimit(upstream.conf(), admin.ioCtx("coded"));
        }
    }

    private static void checkLimit(Path clusterConf, IoCtx io) throws IOException {
        Commands plain = Commands.with("-c", clusterConf, "-p", io.poolName());
        Shell.Result refused = plain.ours("put", "o", file(0, LIMIT + 1));
        assertThat(refused.code()).isEqualTo(1);
        assertThat(refused.err()).isEqualTo("error putting " + io.poolName() + "/o: " + REFUSAL);
        assertThat(io.objects()).isEmpty();

        plain.ours("put", "o", file(0, 3 * MIB)).ok();
        ObjectStat before = io.stat("o");
        assertThat(List.of(
                        plain.ours("put", "o", file(0, 20 * MIB)),
                        plain.ours("put", "o", file(0, LIMIT + 1), "-b", "16M"),
                        plain.oursReading(new ByteArrayInputStream(data(LIMIT + 1)), "put", "o", "-"),
                        plain.ours("put", "o", file(3 * MIB, LIMIT + 1), "--offset", 3 * MIB),
                        plain.ours("append", "o", file(3 * MIB, LIMIT + 1))))
                .allSatisfy(result -> assertThat(result.err()).endsWith(REFUSAL));
        assertThat(io.stat("o")).isEqualTo(before);
        plain.ours("append", "o", file(3 * MIB, LIMIT)).ok();
        plain.assertHolds("o", data(LIMIT));

        assertThat(plain.oursReading(pipe(20 * MIB), "put", "o", "-").err()).endsWith(REFUSAL);
        plain.assertHolds("o", data(LIMIT));

        io.remove("o");
        String error = plain.oursReading(pipe(20 * MIB), "append", "o", "-").err();
        assertThat(error).contains("9 MiB", "only the first " + io.stat("o").size() + " bytes", "--striper");
    }

    @ParameterizedTest
    @ValueSource(strings = {"replicated", "coded"})
    void aClientThatMayOnlyWriteLearnsTheLimit(String pool) throws IOException {
        Path keyring = Files.writeString(
                temp.resolve("writer"),
                command(
                        rados,
                        "{'prefix':'auth get-or-create','entity':'client.writer',"
                                + "'caps':['mon','allow r','osd','allow w namespace=w']}"));
        Commands writer = Commands.with("-c", conf, "-p", pool, "-N", "w", "--id", "writer", "--keyring", keyring);
        assertThat(writer.ours("put", "o", file(0, LIMIT + 1)).err()).endsWith(REFUSAL);
        writer.ours("append", "o", file(0, LIMIT)).ok();
    }

    @ParameterizedTest
    @ValueSource(strings = {"replicated", "coded"})
    void eachCommandReadsTheStripedObjectsOfTheOther(String pool) throws IOException {
        Commands striped = Commands.with("-c", conf, "-p", pool, "-N", "both", "--striper");
        for (int size : List.of(0, 17 * MIB + 1)) {
            // Upstream Ceph needs blocks that are multiples of both the pool's stripes and its RADOS objects.
            striped.upstream("put", "theirs" + size, file(0, size), "-b", 12 * MIB);
            striped.assertHolds("theirs" + size, data(size));
            striped.oursReading(pipe(size), "put", "ours" + size, "-").ok();
            Path copy = temp.resolve(pool + size);
            striped.upstream("get", "ours" + size, copy);
            assertThat(Files.mismatch(copy, file(0, size))).isEqualTo(-1);
        }
        striped.ours("setxattr", "ours0", "a", "1").ok();
        striped.upstream("setxattr", "ours0", "b", "2");
        assertThat(striped.ours("getxattr", "ours0", "b").out()).isEqualTo("2");
        assertThat(striped.ours("listxattr", "ours0").out()).isEqualTo("a\nb\n");
        striped.ours("rmxattr", "ours0", "b").ok();
        assertThat(striped.upstream("listxattr", "ours0")).isEqualTo("a\n");
        assertThat(striped.ours("ls").out()).hasLineCount(4).isEqualTo(striped.upstream("ls"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"replicated", "coded"})
    void aStripedObjectGrowsAndShrinksWithoutLeavingParts(String pool) throws IOException {
        Commands striped = Commands.with("-c", conf, "-p", pool, "-N", "sizes", "--striper");
        IoCtx io = rados.ioCtx(pool).withNamespace("sizes");
        striped.ours("append", "o", file(0, 3 * MIB)).ok();
        striped.ours("append", "o", file(3 * MIB, 11 * MIB), "-b", 1000).ok();
        striped.ours("put", "o", file(11 * MIB, 13 * MIB), "--offset", 11 * MIB).ok();
        striped.assertHolds("o", data(13 * MIB));
        assertThat(striped.ours("stat", "o").out())
                .startsWith(pool + "/o mtime ")
                .endsWith(" size 13631488\n");
        striped.ours("truncate", "o", 5_000_000).ok();
        striped.ours("truncate", "o", 9_000_000).ok();
        striped.assertHolds("o", Arrays.copyOf(data(5_000_000), 9_000_000));

        striped.ours("setxattr", "o", "owner", "me").ok();
        for (int size : List.of(10, 0)) {
            striped.ours("put", "o", file(0, size)).ok();
            striped.assertHolds("o", data(size));
            assertThat(io.objects()).hasSize(1);
        }
        assertThat(Striper.of(io).object("o").xattr("owner")).isEqualTo(Bytes.of("me"));
        striped.ours("put", "o", file(0, LIMIT)).ok();
        striped.ours("rm", "o").ok();
        assertThat(striped.ours("rm", "o").err()).contains("No such file");
        assertThat(io.objects()).isEmpty();
    }

    @Test
    void anAppendThatThePoolCannotTakeLeavesAStripedObjectAsItWas() throws IOException {
        Commands striped = Commands.with("-c", conf, "-p", "coded", "-N", "unaligned", "--striper");
        striped.ours("put", "o", file(0, 10)).ok();
        assertThat(striped.ours("append", "o", file(0, 10)).err()).contains("(95)", "allow_ec_overwrites");
        striped.assertHolds("o", data(10));
    }

    @Test
    void aCommandThatWouldIgnoreTheStriperRefusesIt() {
        Shell.Result refused =
                Commands.with("-c", conf, "-p", "replicated", "--striper").ours("cp", "a", "b");
        assertThat(refused.code()).isEqualTo(1);
        assertThat(refused.err()).startsWith("rados: --striper works only with put, get,");
    }
}
