package io.spirula.simulator.fs;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.ModeAndOwner;
import io.spirula.common.message.cephfs.ReaddirPage;
import io.spirula.common.message.cephfs.RecursiveStats;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.types.Errno;
import io.spirula.it.support.Tier;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.Simulation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends random requests, many of them senseless, to a server with a tiny cache that is restarted again and again. The
 * statistics must stay exact, a restart must change nothing, and each snapshot must keep showing its moment. With
 * several ranks, the pins change, too.
 */
@Tag(Tier.CI)
class RandomNamespaceTest {
    private static final List<MdsOp> OPS = List.of(
            MdsOp.MKDIR,
            MdsOp.MKDIR,
            MdsOp.MKNOD,
            MdsOp.MKNOD,
            MdsOp.SYMLINK,
            MdsOp.LINK,
            MdsOp.RENAME,
            MdsOp.RENAME,
            MdsOp.UNLINK,
            MdsOp.RMDIR,
            MdsOp.SETATTR);

    private final Simulation simulation = new Simulation(1);
    private final RandomGenerator random = simulation.newRandom();
    private final SimCluster cluster =
            new SimCluster(simulation, 1, new TreeMap<>(Map.of("osd pool default pg num", "2")));
    private final SimFileSystem fs = new SimFileSystem(
            cluster,
            Map.of(
                    "mds_cache_memory_limit",
                    "1024",
                    "mds_log_segment_size",
                    "8192",
                    "mds_bal_interval",
                    "0",
                    "mds_bal_split_size",
                    "2"),
            List.of(),
            4);
    private final SimCephFsClient client = new SimCephFsClient(cluster, 0);

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void statisticsAndSnapshotsStayRight(int ranks) {
        fs.set("max_mds", Integer.toString(ranks));
        NavigableMap<String, List<String>> snapshots = new TreeMap<>();
        for (int round = 10; round < 50; round++) {
            for (int i = 0; i < 100; i++) {
                List<MdsOp> choice = random.nextInt(4) == 0 ? List.of(MdsOp.values()) : OPS;
                MdsOp op = choice.get(random.nextInt(choice.size()));
                if (ranks > 1 && i % 10 == 0) {
                    var _ = client.call(
                            MdsOp.SETXATTR,
                            new RequestArgs.Setxattr(0, 0),
                            path(),
                            "ceph.dir.pin",
                            Integer.toString(random.nextInt(-1, ranks)));
                    simulation.runFor(Duration.ofMillis(1100));
                }
                if (op != MdsOp.MKSNAP) {
                    assertThat(call(op, arguments(op), path(), path()).result()).isNotEqualTo(-Errno.EIO);
                }
            }
            simulation.runFor(Duration.ofSeconds(3));
            List<String> tree = walk("");
            if (random.nextBoolean()) {
                assertThat(call(MdsOp.MKSNAP, RequestArgs.NONE, "/s" + round, "")
                                .result())
                        .isZero();
                snapshots.put("/s" + round, tree);
            }
            if (snapshots.size() > 2) {
                String name = List.copyOf(snapshots.keySet()).get(random.nextInt(3));
                assertThat(call(MdsOp.RMSNAP, RequestArgs.NONE, name, "").result())
                        .isZero();
                snapshots.remove(name);
            }
            client.cache.trim();
            if (random.nextBoolean()) {
                fs.servers.stream().filter(SimMds::isActive).forEach(SimMds::restart);
            }
            simulation.runFor(Duration.ofSeconds(3));
            assertThat(walk("")).isEqualTo(tree);
            snapshots.forEach((name, shown) -> assertThat(walk(name)).isEqualTo(shown));
        }
    }

    private String path() {
        String path = Stream.generate(() -> "abc".charAt(random.nextInt(3)) + "")
                .limit(random.nextInt(1, 4))
                .collect(Collectors.joining("/"));
        return random.nextInt(30) == 0 ? "/" + path : path;
    }

    private RequestArgs arguments(MdsOp op) {
        if (op == MdsOp.SETATTR) {
            var owner = new ModeAndOwner(0, random.nextInt(100), 0);
            int mask = random.nextBoolean() ? RequestArgs.Setattr.LENGTH : RequestArgs.Setattr.UID;
            return new RequestArgs.Setattr(
                    mask, owner, Instant.EPOCH, Instant.EPOCH, Instant.EPOCH, random.nextInt(9 << 20), 0);
        }
        byte[] bytes = new byte[RequestArgs.SIZE];
        if (random.nextInt(4) == 0) {
            random.nextBytes(bytes);
        }
        return RequestArgs.decode(op, new Decoder(Bytes.wrap(bytes)));
    }

    /** Describes a tree, and checks the statistics of its root. */
    private List<String> walk(String root) {
        List<String> lines = new ArrayList<>();
        Map<Long, InodeStat> inodes = new TreeMap<>();
        RecursiveStats stats = walk(root, lines, inodes).tree();
        List<InodeStat> files =
                inodes.values().stream().filter(inode -> !inode.isDirectory()).toList();
        assertThat(stats.files()).isEqualTo(files.size());
        assertThat(stats.directories()).isEqualTo(inodes.size() - files.size() + 1);
        assertThat(stats.bytes())
                .isEqualTo(files.stream().mapToLong(file -> file.size().bytes()).sum());
        return lines;
    }

    private InodeStat walk(String path, List<String> lines, Map<Long, InodeStat> inodes) {
        ClientReply reply = call(MdsOp.READDIR, new RequestArgs.Readdir(0, 0, 0, 0, 0), path, "");
        assertThat(reply.result()).as(path).isZero();
        for (ReaddirPage.Entry entry :
                ReaddirPage.CODEC.fromBytes(reply.extra()).entries()) {
            InodeStat inode = entry.inode();
            inodes.put(inode.ino(), inode);
            lines.add(
                    entry.name() + " " + inode.ino() + " " + inode.owner() + " " + inode.links() + " " + inode.size());
            if (inode.isDirectory()) {
                walk((path.isEmpty() ? "" : path + "/") + entry.name(), lines, inodes);
            }
        }
        return requireNonNull(reply.target());
    }

    private ClientReply call(MdsOp op, RequestArgs args, String path, String path2) {
        return simulation.await(client.call(op, args, path, path2, ""), SimFileSystem.TIMEOUT);
    }
}
