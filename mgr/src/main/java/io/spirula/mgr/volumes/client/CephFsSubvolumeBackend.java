package io.spirula.mgr.volumes.client;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Futures;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.mgrlink.SubvolumeLocation;
import io.spirula.common.types.Errno;
import io.spirula.librados.Rados;
import io.spirula.mgr.client.ClientRuntime;
import io.spirula.mgr.volumes.SnapshotDirectory;
import io.spirula.mgr.volumes.SubvolumeBackend;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the manager's subvolume operations with requests to the metadata servers. The jobs of a volume run
 * sequentially on threads of the {@link ClientRuntime}, each with a new {@link MdsClient}; the caller limits their
 * number.
 */
public final class CephFsSubvolumeBackend implements SubvolumeBackend {
    private static final Logger LOG = LoggerFactory.getLogger(CephFsSubvolumeBackend.class);

    /**
     * The time for which one background job of a volume may copy clone data, and then purge removed subvolumes. The
     * volume's commands wait meanwhile.
     */
    private static final Duration SLICE = Duration.ofSeconds(1);

    private final Config config;
    private final Clock clock;
    private final ClientRuntime runtime;
    private final Supplier<Rados> osds;

    /** The tail of each volume's job queue, by file system id. Only the caller's reactor uses it. */
    private final Map<Integer, CompletableFuture<?>> last = new HashMap<>();

    /** The progress of each volume's clones. Only the caller's reactor uses the map. */
    private final Map<Integer, SubvolumeCloner> cloners = new HashMap<>();

    /** The MDS client that all in-flight {@code tell} commands share. It is closed when the last one completes. */
    private CompletableFuture<MdsClient> tellClient = new CompletableFuture<>();

    /** The clients of the jobs that are running. */
    private final List<MdsClient> jobClients = new CopyOnWriteArrayList<>();

    private int tells;
    private volatile boolean closed;

    public CephFsSubvolumeBackend(Config config, Clock clock, ClientRuntime runtime) {
        this(config, clock, runtime, () -> runtime.connect(config.with(Map.of("client_mount_timeout", "30"))));
    }

    /**
     * Creates the backend for CephFS subvolumes.
     *
     * @param osds connects a new librados client, with which clones copy file data
     */
    CephFsSubvolumeBackend(Config config, Clock clock, ClientRuntime runtime, Supplier<Rados> osds) {
        this.runtime = runtime;
        this.config = config;
        this.clock = clock;
        this.osds = osds;
    }

    @Override
    public CompletableFuture<CommandHandlerResult> run(Volume volume, CommandInvocation call) {
        String[] words = call.prefix().split(" ", 3);
        return job(volume, client -> {
            VolumeDirectoryTree tree = new VolumeDirectoryTree(client, volume, call);
            return switch (words[1]) {
                case "subvolumegroup" -> new SubvolumeGroupCommand(tree, call).run(words[2]);
                case "clone" -> new SubvolumeCommand(tree, call).clone(words[2]);
                default -> new SubvolumeCommand(tree, call).run(words[2]);
            };
        });
    }

    @Override
    public CompletableFuture<SubvolumeLocation> locate(Volume volume, CommandInvocation call) {
        return job(volume, client -> new SubvolumeCommand(new VolumeDirectoryTree(client, volume, call), call).place());
    }

    @Override
    public CompletableFuture<List<String>> paths(Volume volume, List<CommandInvocation> calls) {
        if (calls.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        return job(volume, client -> {
            CephFsDirectory root = CephFsDirectory.root(client);
            return calls.stream()
                    .map(call -> new SubvolumeCommand(new VolumeDirectoryTree(volume, call, root, "group_name"), call)
                            .place()
                            .path())
                    .toList();
        });
    }

    @Override
    public <T> CompletableFuture<T> withSnapshots(Volume volume, String path, Function<SnapshotDirectory, T> work) {
        return job(volume, client -> work.apply(CephFsSnapshotDirectory.of(client, path)));
    }

    @Override
    public synchronized CompletableFuture<CommandHandlerResult> tell(MdsInfo daemon, Json command, Duration timeout) {
        if (tells++ == 0) {
            tellClient = CompletableFuture.supplyAsync(() -> MdsClient.connect(config, FsMap.NONE, runtime), runtime);
        }
        String json = Json.render(command, "json").utf8();
        return tellClient
                .thenCompose(client -> client.tellLater(daemon, json, Bytes.EMPTY, timeout))
                .whenComplete((outcome, error) -> tellCompleted());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The commands have got the error of a failed connection.
    private synchronized void tellCompleted() {
        if (--tells == 0) {
            tellClient.thenAcceptAsync(MdsClient::close, runtime);
        }
    }

    @Override
    public CompletableFuture<Optional<VolumeUsage>> usage(Volume volume) {
        return job(
                volume,
                client -> volumes(client)
                        .map(d -> new VolumeUsage(d.stat().tree().bytes(), new SubvolumeTrash(d).size())));
    }

    @Override
    public CompletableFuture<Boolean> work(Volume volume) {
        SubvolumeCloner cloner = cloners.computeIfAbsent(volume.id(), id -> new SubvolumeCloner(clock, osds));
        return job(volume, client -> volumes(client).map(d -> work(cloner, d)).orElse(true));
    }

    private boolean work(SubvolumeCloner cloner, CephFsDirectory volumes) {
        SubvolumeCloner.CloneWorkState clones = cloner.work(volumes, SLICE);
        long start = clock.nanoTime();
        boolean purged = new SubvolumeTrash(volumes).purge(() -> closed || clock.nanoTime() - start > SLICE.toNanos());
        if (purged && clones == SubvolumeCloner.CloneWorkState.STALLED) {
            throw new CommandException(Errno.EAGAIN, "the clones wait for their OSDs");
        }
        return purged && clones == SubvolumeCloner.CloneWorkState.IDLE;
    }

    private static Optional<CephFsDirectory> volumes(MdsClient client) {
        return Optional.ofNullable(CephFsDirectory.root(client).find(VolumeDirectoryTree.VOLUMES));
    }

    private <T> CompletableFuture<T> job(Volume volume, Function<MdsClient, T> work) {
        return enqueue(volume.id(), () -> {
            requireOpen();
            try (MdsClient client = MdsClient.connect(config, volume.id(), runtime)) {
                jobClients.add(client);
                try {
                    requireOpen();
                    return work.apply(client);
                } finally {
                    jobClients.remove(client);
                }
            }
        });
    }

    private void requireOpen() {
        if (closed) {
            throw MdsClient.notActive();
        }
    }

    private <T> CompletableFuture<T> enqueue(int volume, Supplier<T> work) {
        last.values().removeIf(CompletableFuture::isDone);
        CompletableFuture<T> job = last.getOrDefault(volume, CompletableFuture.allOf())
                .handleAsync((before, error) -> work.get(), runtime);
        last.put(volume, job);
        return job;
    }

    @Override
    public void retain(Set<Integer> volumes) {
        cloners.forEach((id, cloner) -> {
            if (!volumes.contains(id)) {
                CompletableFuture<?> disconnected = enqueue(id, () -> {
                    cloner.disconnect();
                    return id;
                });
                Futures.whenDone(disconnected, (x, error) -> {
                    if (error != null) {
                        LOG.warn("cannot close the client that clones subvolumes of file system {}", id, error);
                    }
                });
            }
        });
        cloners.keySet().retainAll(volumes);
    }

    @Override
    public void close() {
        closed = true;
        // The next manager may have run the same command, and later ones, by the time that a job here would continue.
        jobClients.forEach(MdsClient::cancel);
        retain(Set.of());
    }
}
