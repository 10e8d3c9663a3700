package io.spirula.it.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.interop.Shell;
import io.spirula.it.interop.UpstreamCeph;
import io.spirula.it.interop.UpstreamCluster;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.librados.WriteOperation;
import io.spirula.testing.InProcessCluster;
import io.spirula.tools.rados.RadosCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares Spirula's command {@code rados} with upstream Ceph's, on clusters of both kinds. */
@SystemTest
class RadosCommandsTest {
    @BeforeAll
    static void requireUpstream() {
        UpstreamCeph.require();
    }

    @TempDir
    private Path directory;

    private Shell shell = new Shell(Map.of());
    private String conf = "";

    private String upstream(String... words) {
        Shell.Result result = shell.run(Stream.concat(Stream.of("/usr/bin/rados", "-c", conf), Stream.of(words))
                .toList());
        return answer(result.code(), result.out(), result.err());
    }

    private String ours(String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = RadosCommand.run(
                Stream.concat(Stream.of("-c", conf), Stream.of(words)).toArray(String[]::new),
                Map.of(),
                InputStream.nullInputStream(),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8));
        return answer(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    /** Returns an answer without the numbers and addresses of clients, and with the first line of errors only. */
    private static String answer(int code, String out, String err) {
        return (code + ": " + out + err.lines().findFirst().orElse(""))
                .replaceAll("client\\.\\d+", "client.N")
                .replaceAll("127\\.0\\.0\\.1:0/\\d+", "ADDRESS");
    }

    /** Fills a pool with objects of all kinds that a dump can contain. */
    private static void fill(IoCtx io) {
        io.writeFull(Bytes.of("empty"), Bytes.EMPTY);
        byte[] large = new byte[(9 << 20) + 5];
        new Random(7).nextBytes(large);
        io.write("large", 0, large);
        Map<Bytes, Bytes> entries = new TreeMap<>();
        for (int i = 0; i < 1500; i++) {
            entries.put(Bytes.of("key " + i), Bytes.of("value " + i));
        }
        Bytes index = Bytes.of("index");
        io.setOmap(index, entries);
        io.operate(index, new WriteOperation().setOmapHeader(Bytes.of("header")));
        io.setXattr(index, "_owner", Bytes.of("me"));
        io.setXattr(index, "a", Bytes.EMPTY);
        io.withNamespace("inner").writeFull("plain", new byte[] {1, 2, 3});
        io.withLocatorKey(Bytes.of("elsewhere")).writeFull("plain", new byte[] {4});
    }

    /**
     * Returns a dump of Ceph's in the encoding of Ceph 16, which Spirula writes. Ceph 20 has one more field in the
     * unused object_info_t of each object.
     */
    private Path inOurEncoding(Rados rados, Path dump) {
        if (upstream("--version").matches("(?s)0: ceph version 1\\d\\..*")) {
            return dump;
        }
        rados.createPool("converted");
        Path converted = directory.resolve("converted");
        assertThat(ours("-p", "converted", "import", dump.toString())).startsWith("0: ");
        assertThat(ours("-p", "converted", "export", converted.toString())).isEqualTo("0: ");
        return converted;
    }

    private void poolsAreDumpedAsByUpstream(Rados rados) throws IOException {
        for (String pool : List.of("from", "to", "back")) {
            rados.createPool(pool);
        }
        IoCtx from = rados.ioCtx("from");
        fill(from);
        Path theirs = directory.resolve("theirs");
        Path mine = directory.resolve("mine");
        assertThat(upstream("-p", "from", "export", theirs.toString())).isEqualTo("0: ");
        Path expected = inOurEncoding(rados, theirs);
        assertThat(ours("-p", "from", "export", mine.toString())).isEqualTo("0: ");
        assertThat(mine).hasSameBinaryContentAs(expected);

        from.createSnapshot("yesterday");
        from.writeFull("deleted", new byte[9]);
        from.createSnapshot("today");
        from.remove("deleted");
        assertThat(upstream("-p", "from", "export", directory.resolve("failed").toString()))
                .startsWith("1: ");
        assertThat(ours("-p", "from", "export", mine.toString())).isEqualTo("0: ");
        assertThat(mine).hasSameBinaryContentAs(expected);

        assertThat(ours("-p", "from", "-s", "today", "get", "empty", "-")).isEqualTo("0: selected snap 2 'today'");
        assertThat(ours("-p", "from", "-s", "today", "export"))
                .contains("deleted")
                .doesNotStartWith("0: selected");

        String imported = upstream("-p", "to", "import", mine.toString());
        Path again = directory.resolve("again");
        assertThat(upstream("-p", "to", "export", again.toString())).isEqualTo("0: ");
        assertThat(again).hasSameBinaryContentAs(theirs);
        assertThat(ours("-p", "back", "import", "--dry-run", mine.toString())).isEqualTo(imported);
        assertThat(rados.ioCtx("back").withAllNamespaces().objects()).isEmpty();
        assertThat(ours("-p", "back", "import", mine.toString())).isEqualTo(imported);
        rados.ioCtx("back").setXattr(Bytes.of("empty"), "b", Bytes.of("added since"));
        for (String option : List.of("--no-overwrite", "--dry-run")) {
            assertThat(ours("-p", "back", "import", option, mine.toString()))
                    .isEqualTo(upstream("-p", "to", "import", option, mine.toString()));
        }
        assertThat(rados.ioCtx("back").xattrs(Bytes.of("empty"))).hasSize(1);
        assertThat(ours("-p", "back", "import", mine.toString())).contains("***Overwrite***");
        for (String pool : List.of("to", "back")) {
            assertThat(ours("-p", pool, "export", mine.toString())).isEqualTo("0: ");
            assertThat(mine).hasSameBinaryContentAs(expected);
        }
        Files.write(mine, Arrays.copyOf(Files.readAllBytes(theirs), 3000));
        assertThat(ours("-p", "back", "import", mine.toString()))
                .startsWith("1: ")
                .endsWith("Unexpected EOF");
        Files.writeString(mine, "This is no dump of a pool.");
        assertThat(ours("-p", "back", "import", mine.toString()))
                .isEqualTo("1: error from import: Invalid magic number: 0x73696854 vs. 0xffceffce");
    }

    private void locksAreShownAsByUpstream() {
        List<String> commands = List.of(
                "list OBJECT",
                "get OBJECT one",
                "get OBJECT one",
                "get OBJECT one --lock-cookie other",
                "get OBJECT two --lock-type shared --lock-tag tag --lock-cookie c --lock-description text",
                "get OBJECT two --lock-type shared --lock-tag other",
                "get OBJECT three --lock-type unknown",
                "list OBJECT",
                "list OBJECT --format json-pretty",
                "info OBJECT one",
                "info OBJECT two",
                "info OBJECT none",
                "info missing one",
                "list missing",
                "break OBJECT one client.9");
        for (String command : commands) {
            String[] words = ("-p to lock " + command).split(" ");
            String expected = upstream(
                    Stream.of(words).map(w -> w.equals("OBJECT") ? "empty" : w).toArray(String[]::new));
            String answer = ours(
                    Stream.of(words).map(w -> w.equals("OBJECT") ? "index" : w).toArray(String[]::new));
            assertThat(answer).as(command).isEqualTo(expected.replace("\"empty\"", "\"index\""));
        }
        assertThat(ours("-p", "to", "lock", "break", "index", "one", "x")).contains("failed to parse locker name (x)");
        assertThat(ours("-p", "to", "lock", "get", "index", "four", "--lock-duration", "50"))
                .isEqualTo("0: ");
        assertThat(upstream("-p", "to", "lock", "info", "index", "four"))
                .isEqualTo(ours("-p", "to", "lock", "info", "index", "four"))
                .containsPattern("\"expiration\":\"20");
    }

    @Test
    @Tag(Tier.CI)
    void onSpirula() throws IOException {
        try (InProcessCluster cluster = InProcessCluster.builder().osds(1).start()) {
            conf = cluster.writeConf(directory).toString();
            try (Rados rados = Rados.builder().conf(Path.of(conf)).connect()) {
                poolsAreDumpedAsByUpstream(rados);
            }
        }
    }

    @Test
    @Tag(Tier.Nightly.PROGRAMS)
    void onUpstreamCeph() throws IOException {
        try (UpstreamCluster cluster = UpstreamCluster.start()) {
            conf = cluster.conf().toString();
            shell = cluster.shell();
            try (Rados rados = Rados.builder().conf(cluster.conf()).connect()) {
                poolsAreDumpedAsByUpstream(rados);
                locksAreShownAsByUpstream();
            }
        }
    }
}
