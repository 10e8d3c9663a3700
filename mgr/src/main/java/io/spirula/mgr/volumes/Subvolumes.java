package io.spirula.mgr.volumes;

import io.spirula.common.command.CommandCall;
import io.spirula.common.command.Json;
import io.spirula.common.command.Outcome;
import io.spirula.common.config.Config;
import io.spirula.common.env.Clock;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.mgrlink.SubvolumePlace;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The manager's access to the directories of subvolumes. The futures may complete on any thread, and fail with a
 * {@code Refusal}.
 */
public interface Subvolumes {
    /** Creates the access to a cluster's file systems. */
    @FunctionalInterface
    interface Connector {
        /** Returns at once. {@code client} has the name, the key and the monitors to use. */
        Subvolumes connect(Config client, Clock clock);
    }

    /**
     * A file system, with the facts that answers mention.
     *
     * @param pools the names of the pools by their ids
     * @param monitors the hosts and ports of the monitors
     */
    record Volume(int id, Map<Long, String> pools, List<String> monitors) {}

    /** The size of all subvolumes, and the number of removed ones whose files still exist. */
    record Usage(long bytes, int pendingDeletions) {}

    /** Runs a command of {@code fs subvolume}, {@code fs subvolumegroup} or {@code fs clone} that involves no key. */
    CompletableFuture<Outcome> run(Volume volume, CommandCall call);

    /** Finds the subvolume that a command names. */
    CompletableFuture<SubvolumePlace> locate(Volume volume, CommandCall call);

    /** Returns the paths of the subvolumes that some commands name. Without commands, it waits for no other work. */
    CompletableFuture<List<String>> paths(Volume volume, List<CommandCall> calls);

    /** Sends a command to a metadata server once. It neither waits for other work nor delays it. */
    CompletableFuture<Outcome> tell(MdsInfo daemon, Json command, Duration patience);

    /** Returns the usage of a volume, which is empty if the volume never had a subvolume or a group. */
    CompletableFuture<Optional<Usage>> usage(Volume volume);

    /**
     * Copies files for clones and deletes those of removed subvolumes, for a short time. Returns whether all is done.
     */
    CompletableFuture<Boolean> work(Volume volume);

    /** Releases the resources of all volumes but those with the given ids. */
    void retain(Set<Integer> volumes);

    /** Stops all work that has not begun. */
    void close();
}
