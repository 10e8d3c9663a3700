package io.spirula.mgr.volumes;

import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.config.Config;
import io.spirula.common.env.Clock;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.mgrlink.SubvolumeLocation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Asynchronous operations on CephFS subvolumes, for the module volumes. The futures may complete on any thread, and
 * fail with a {@code CommandException}.
 */
public interface SubvolumeBackend {
    /** Creates the backend through which the manager works on CephFS subvolumes. */
    @FunctionalInterface
    interface SubvolumeBackendFactory {
        /**
         * Creates the backend without blocking. {@code client} holds the entity name, the cephx key and the monitor
         * addresses.
         */
        SubvolumeBackend connect(Config client, Clock clock);
    }

    /**
     * A CephFS file system, with the pool names and monitor addresses that subvolume commands need for their output.
     *
     * @param pools the names of the pools by their ids
     * @param monitors the hosts and ports of the monitors
     */
    record Volume(int id, Map<Long, String> pools, List<String> monitors) {}

    /** The bytes used by all subvolumes of a volume, and the number of removed subvolumes that are not purged yet. */
    record VolumeUsage(long bytes, int pendingDeletions) {}

    /**
     * Runs a command of {@code fs subvolume}, {@code fs subvolumegroup} or {@code fs clone}. Not for the commands that
     * manage cephx keys, such as {@code fs subvolume authorize}.
     */
    CompletableFuture<CommandHandlerResult> run(Volume volume, CommandInvocation call);

    /** Returns the path, data pool and RADOS namespace of the subvolume that a command names. */
    CompletableFuture<SubvolumeLocation> locate(Volume volume, CommandInvocation call);

    /**
     * Returns the path of the subvolume that each command names. For an empty list, completes immediately instead of
     * queuing behind the volume's other jobs.
     */
    CompletableFuture<List<String>> paths(Volume volume, List<CommandInvocation> calls);

    /** Runs blocking work on the snapshots of a directory, as one of the volume's jobs. */
    <T> CompletableFuture<T> withSnapshots(Volume volume, String path, Function<SnapshotDirectory, T> work);

    /** Sends a command to an MDS without retrying, as {@code ceph tell} does. It bypasses the volume's job queue. */
    CompletableFuture<CommandHandlerResult> tell(MdsInfo daemon, Json command, Duration timeout);

    /** Returns the usage of a volume, which is empty if the volume never had a subvolume or a subvolume group. */
    CompletableFuture<Optional<VolumeUsage>> usage(Volume volume);

    /**
     * Runs one time slice of a volume's background work: copying clones and purging removed subvolumes. Completes with
     * true if no work is left.
     */
    CompletableFuture<Boolean> work(Volume volume);

    /** Releases the resources of all volumes but those with the given ids. */
    void retain(Set<Integer> volumes);

    /** Closes the backend. Queued and running jobs send no further requests, and fail with EAGAIN. */
    void close();
}
