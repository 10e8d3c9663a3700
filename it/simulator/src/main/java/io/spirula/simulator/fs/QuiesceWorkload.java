package io.spirula.simulator.fs;

import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.Json;
import io.spirula.common.message.cephfs.CapBits;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.ReaddirPage;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.SimulationFailure;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Simulates a backup program that quiesces and releases CephFS directories repeatedly, and checks each successful
 * release. While a set was quiesced, no client may have held a write capability below its roots, and the tree must not
 * have changed.
 *
 * <p>Some commands go to MDS daemons that have been replaced and do not know that yet. Some sets are never released, so
 * the applications can finish only if quiesce expiration works.
 */
final class QuiesceWorkload {
    private static final List<String> PINNED = List.of("a", "b", "a/inner", "spread", "spread/x");

    /**
     * The time after which one quiesce-and-release cycle is given up, because an MDS or the reading client has failed.
     */
    private static final Duration ROUND_TIMEOUT = Duration.ofSeconds(60);

    private record FileStat(long ino, int uid, long bytes, int links) {}

    private final SimCluster cluster;
    private final List<SimMds> servers;
    private final List<FileWorkload> users;
    private final RandomGenerator random;
    private final List<String> paths;
    private SimCephFsClient reader;
    private QuiesceCycle round;
    private int rounds;
    private int releases;
    private boolean stopping;

    /**
     * Creates the simulated backup program that quiesces directories.
     *
     * @param users a live view of the simulated applications that use the file system
     */
    QuiesceWorkload(SimCluster cluster, List<SimMds> servers, List<FileWorkload> users, boolean hasPinnedTree) {
        this.cluster = cluster;
        this.servers = servers;
        this.users = users;
        random = cluster.simulation().newRandom();
        paths = hasPinnedTree ? PINNED : List.of("");
        reader = new SimCephFsClient(cluster, 100);
        round = new QuiesceCycle();
        cluster.later(Duration.ZERO, round::quiesce);
    }

    /** Returns the number of successful releases of quiesce sets that have been checked. */
    int releases() {
        return releases;
    }

    void stop() {
        stopping = true;
    }

    /**
     * Records the inodes on which a host's client holds write capabilities while a set is quiesced. Called after each
     * event.
     */
    void observe(SimHost host) {
        if (round.isQuiesced) {
            users.stream().filter(user -> user.client.host == host).forEach(round::observe);
        }
    }

    private final class QuiesceCycle {
        final String id = "set" + ++rounds;
        final List<String> members = Stream.generate(() -> paths.get(random.nextInt(paths.size())))
                .limit(1 + random.nextInt(2))
                .toList();
        final int expirationSeconds = 1 + random.nextInt(60);
        final Set<Long> writable = new TreeSet<>();
        boolean isQuiesced;

        void observe(FileWorkload user) {
            user.client.cache.nodes.forEach((ino, node) -> {
                if (((node.caps | node.dirty) & CapBits.ANY_WRITE) != 0 && !user.client.isLost()) {
                    writable.add(ino);
                }
            });
        }

        Json command() {
            return Json.object().put("prefix", "quiesce db").put("set_id", id);
        }

        Json inclusion() {
            return command()
                    .put("roots", members)
                    .put("timeout", Json.raw("20.0"))
                    .put("expiration", Json.raw(expirationSeconds + ".0"))
                    .put("await", true);
        }

        void quiesce() {
            cluster.later(ROUND_TIMEOUT, this::end);
            tell(inclusion(), outcome -> {
                if (outcome.result() != 0 || random.nextInt(30) == 0) {
                    end();
                    return;
                }
                isQuiesced = true;
                users.forEach(this::observe);
                Duration length = Duration.ofMillis(random.nextInt(random.nextInt(4) == 0 ? 30_000 : 2000));
                walk(first -> cluster.later(length, () -> release(first)));
            });
        }

        /**
         * Includes the set's roots again, as ceph-csi does, and then releases the set. The inclusion must not revive a
         * set whose quiesce was interrupted.
         */
        void release(Map<String, FileStat> first) {
            tell(
                    inclusion(),
                    ignored -> walk(last -> {
                        isQuiesced = false;
                        tell(command().put("release", true), outcome -> {
                            if (outcome.result() == 0) {
                                check(first, last);
                            }
                            end();
                        });
                    }));
        }

        void check(Map<String, FileStat> first, Map<String, FileStat> last) {
            writable.retainAll(first.values().stream().map(FileStat::ino).toList());
            if (!first.equals(last) || !writable.isEmpty()) {
                cluster.simulation()
                        .fail(new SimulationFailure(id + " of " + members + " is released, but clients could change "
                                + writable + ", and the tree went from " + first + " to " + last));
            }
            releases++;
        }

        void end() {
            if (round == this && !stopping) {
                reader = reader.isLost() ? new SimCephFsClient(cluster, 100 + rounds % 100) : reader;
                round = new QuiesceCycle();
                cluster.later(Duration.ofMillis(random.nextInt(4000)), round::quiesce);
            }
        }

        /** Runs a task on the operator's host, unless the next quiesce round has begun. */
        void proceed(Runnable next) {
            cluster.later(Duration.ZERO, () -> {
                if (round == this) {
                    next.run();
                }
            });
        }

        void tell(Json command, Consumer<CommandHandlerResult> then) {
            List<SimMds> leaders =
                    servers.stream().filter(server -> server.holds(0)).toList();
            if (leaders.isEmpty()) {
                cluster.later(Duration.ofSeconds(1), () -> proceed(() -> tell(command, then)));
            } else {
                SimMds leader = leaders.get(random.nextInt(leaders.size()));
                var _ = leader.tell(command).thenAccept(outcome -> proceed(() -> then.accept(outcome)));
            }
        }

        void walk(Consumer<Map<String, FileStat>> then) {
            walk(new ArrayDeque<>(members), new TreeMap<>(), then);
        }

        void walk(Deque<String> unread, Map<String, FileStat> found, Consumer<Map<String, FileStat>> then) {
            String path = unread.poll();
            if (path == null) {
                then.accept(found);
                return;
            }
            var all = new RequestArgs.Readdir(0, 0, 0, 0, 0);
            reader.host.execute(() -> {
                var _ = reader.call(MdsOp.READDIR, all, path, "", "")
                        .thenAccept(reply -> proceed(() -> {
                            if (reply.result() != 0) {
                                found.put(path, new FileStat(reply.result(), 0, 0, 0));
                            } else {
                                ReaddirPage.CODEC
                                        .fromBytes(reply.extra())
                                        .entries()
                                        .forEach(e -> add(path, e, unread, found));
                            }
                            walk(unread, found, then);
                        }));
            });
        }

        void add(String directory, ReaddirPage.Entry entry, Deque<String> unread, Map<String, FileStat> found) {
            InodeStat inode = entry.inode();
            String path = (directory.isEmpty() ? "" : directory + "/") + entry.name();
            found.put(
                    path,
                    new FileStat(inode.ino(), inode.owner().uid(), inode.size().bytes(), inode.links()));
            if (inode.isDirectory()) {
                unread.add(path);
            }
        }
    }
}
