package io.spirula.it.upstream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.pool.PoolSnap;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.pg.ListSnapsResponse.Clone;
import io.spirula.common.pg.ListSnapsResponse.Extent;
import io.spirula.common.types.ObjectId;
import io.spirula.it.interop.Shell;
import io.spirula.it.interop.UpstreamCluster;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.tools.rados.RadosCommand;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests snapshots with Spirula's client and its command {@code rados}, on an upstream cluster. */
abstract class SnapshotsOnUpstream {
    private static final Bytes OBJECT = Bytes.of("object");

    private Rados rados;
    private final UpstreamCluster upstream;

    protected SnapshotsOnUpstream(UpstreamCluster upstream) {
        this.upstream = upstream;
    }

    @BeforeEach
    void connect() {
        rados = Rados.builder().conf(upstream.conf()).connect();
    }

    @AfterEach
    void disconnect() {
        rados.close();
    }

    private IoCtx newPool(String name) {
        rados.createPool(name);
        return rados.ioCtx(name);
    }

    private static String text(IoCtx io) {
        return io.read(OBJECT, 0, 0).utf8();
    }

    @Test
    void aSnapshotOfThePoolKeepsWhatTheObjectsWere() {
        IoCtx io = newPool("whole");
        io.writeFull(OBJECT, Bytes.of("first"));
        io.setXattr(OBJECT, "a", Bytes.of("1"));
        PoolSnap monday = io.createSnapshot("monday");
        io.writeFull(OBJECT, Bytes.of("second"));
        io.removeXattr(OBJECT, "a");
        io.writeFull(Bytes.of("younger"), Bytes.of("x"));
        io.createSnapshot("tuesday");
        io.remove(OBJECT);

        assertThat(text(io.atSnapshot("monday"))).isEqualTo("first");
        assertThat(io.atSnapshot("monday").xattr(OBJECT, "a")).isEqualTo(Bytes.of("1"));
        assertThat(text(io.atSnapshot("tuesday"))).isEqualTo("second");
        assertThat(io.atSnapshot("tuesday").stat(OBJECT).size()).isEqualTo(6);
        assertThatThrownBy(() -> text(io)).hasMessageStartingWith("ENOENT");
        assertThatThrownBy(() -> io.atSnapshot("monday").stat("younger")).hasMessageStartingWith("ENOENT");
        assertThatThrownBy(() -> io.atSnapshot("monday").remove(OBJECT)).hasMessageStartingWith("EROFS");

        assertThat(io.snapshots()).extracting(PoolSnap::name).containsExactly("monday", "tuesday");
        assertThat(io.snapshot("monday")).isEqualTo(monday);
        assertThatThrownBy(() -> io.createSnapshot("monday")).hasMessageStartingWith("EEXIST");
        assertThatThrownBy(() -> io.atSnapshot("friday")).hasMessageStartingWith("ENOENT");
        assertThatThrownBy(() -> io.removeSnapshot("friday")).hasMessageStartingWith("ENOENT");
        assertThatThrownBy(io::createSelfManagedSnapshot).hasMessageStartingWith("EINVAL");
        io.removeSnapshot("monday");
        assertThat(io.snapshots()).extracting(PoolSnap::name).containsExactly("tuesday");
    }

    @Test
    void anObjectGoesBackToASnapshot() {
        IoCtx io = newPool("back");
        io.writeFull(OBJECT, Bytes.of("first"));
        io.createSnapshot("before");
        io.writeFull(OBJECT, Bytes.of("second"));
        io.writeFull(Bytes.of("younger"), Bytes.of("x"));
        io.rollback(OBJECT, "before");
        io.rollback(Bytes.of("younger"), "before");
        assertThat(text(io)).isEqualTo("first");
        assertThatThrownBy(() -> io.stat("younger")).hasMessageStartingWith("ENOENT");
    }

    @Test
    void aClientManagesItsOwnSnapshots() {
        IoCtx io = newPool("own");
        io.writeFull(OBJECT, Bytes.of("0123456789"));
        long first = io.createSelfManagedSnapshot();
        long second = io.createSelfManagedSnapshot();
        assertThat(List.of(first, second)).containsExactly(2L, 3L);
        IoCtx preserving = io.withSnapContext(new SnapContext(second, List.of(second, first)));
        preserving.write(OBJECT, 2, Bytes.of("ab"));
        assertThat(text(io)).isEqualTo("01ab456789");
        assertThat(text(io.atSnapshot(first))).isEqualTo("0123456789");
        assertThat(io.listSnaps(OBJECT).clones())
                .containsExactly(
                        new Clone(second, List.of(first, second), List.of(new Extent(0, 2), new Extent(4, 6)), 10),
                        new Clone(ObjectId.HEAD, List.of(), List.of(), 10));

        preserving.rollback(OBJECT, first);
        assertThat(text(io)).isEqualTo("0123456789");
        io.removeSelfManagedSnapshot(first);
        assertThatThrownBy(() -> io.removeSelfManagedSnapshot(99)).hasMessageStartingWith("ENOENT");
        assertThatThrownBy(() -> io.createSnapshot("whole")).hasMessageStartingWith("EINVAL");
    }

    @Test
    void aContextListsTheNewestSnapshotFirst() {
        IoCtx io = newPool("order");
        for (SnapContext wrong : List.of(
                new SnapContext(3, List.of(2L, 3L)),
                new SnapContext(3, List.of(3L, 3L)),
                new SnapContext(2, List.of(3L, 2L)))) {
            assertThatThrownBy(() -> io.withSnapContext(wrong)).hasMessageStartingWith("EINVAL");
        }
    }

    private String ours(String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream printed = new PrintStream(out, true, StandardCharsets.UTF_8);
        String[] all = Stream.concat(
                        Stream.of("-c", upstream.conf().toString(), "-p", "commands"), Stream.of(arguments))
                .toArray(String[]::new);
        int code = RadosCommand.run(all, Map.of(), InputStream.nullInputStream(), printed, printed);
        return out.toString(StandardCharsets.UTF_8) + "exit " + code;
    }

    private String theirs(String... arguments) {
        List<String> all = Stream.concat(Stream.of("/usr/bin/rados", "-p", "commands"), Stream.of(arguments))
                .toList();
        Shell.Result result = upstream.shell().run(all);
        // On a slow machine, the upstream client logs lines that begin with the time.
        String errors = result.err().replaceAll("(?m)^\\d{4}-\\d\\d-\\d\\dT.*\n+", "");
        // Ceph 20 adds the newest snapshot of an object to the output of listsnaps.
        String out = result.out().replaceAll(" \\(seq:\\d+\\)|\"seq\": ?\\d+,\\s*", "");
        return out + errors + "exit " + result.code();
    }

    @Test
    void theCommandRadosShowsSnapshotsAsUpstreamsDoes() {
        IoCtx io = newPool("commands");
        assertThat(ours("lssnap")).isEqualTo("0 snaps\nexit 0").isEqualTo(theirs("lssnap"));
        io.writeFull(OBJECT, Bytes.of("0123456789"));
        assertThat(ours("mksnap", "s")).isEqualTo("created pool commands snap s\nexit 0");
        rados.waitForLatestOsdMap(); // Without it, an OSD that does not know the snapshot yet may carry out the write.
        io.write(OBJECT, 2, Bytes.of("ab"));
        for (String command : List.of(
                "mksnap s",
                "lssnap",
                "listsnaps object",
                "listsnaps object -f json",
                "listsnaps object --format=json-pretty",
                "listsnaps none",
                "-s s get object -",
                "--snapid 1 stat object",
                "-s s rm object",
                "-s none get object -",
                "-S 9 get object -",
                "rollback object none",
                "rmsnap none")) {
            String[] words = command.split(" ");
            assertThat(ours(words)).as(command).isEqualTo(theirs(words));
        }
        assertThat(ours("rollback", "object", "s")).isEqualTo("rolled back pool commands to snapshot s\nexit 0");
        assertThat(text(io)).isEqualTo("0123456789");
        assertThat(ours("rmsnap", "s")).isEqualTo("removed pool commands snap s\nexit 0");
        assertThat(theirs("lssnap")).isEqualTo("0 snaps\nexit 0");
    }
}
