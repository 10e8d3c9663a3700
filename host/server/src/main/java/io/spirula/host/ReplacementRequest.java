package io.spirula.host;

import io.spirula.common.config.ConfigException;
import io.spirula.host.disk.DiskContents;
import io.spirula.host.disk.DiskDirectory;
import io.spirula.host.plan.ClusterCommand;
import io.spirula.host.plan.ClusterState;
import io.spirula.host.plan.KnownDisk;
import io.spirula.host.setup.ClusterCommandClient;
import io.spirula.host.setup.DiskWeight;
import io.spirula.host.setup.NewOsd;
import io.spirula.librados.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * The command {@code spirula replace-disk}, and the server's side of it. The command leaves a request on the new disk
 * itself, so that it cannot apply to a mount point whose disk is absent later.
 */
public final class ReplacementRequest {
    private static final String ANY = "any";
    private static final String REFUSED = "refused: ";

    /** The records of the OSDs whose CRUSH weight is still that of their former disk. */
    private static final String RESIZE = "resize/";

    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final Duration POLL = Duration.ofMillis(100);

    private ReplacementRequest() {}

    /**
     * Offers an empty directory to the server that has it among its disks. Returns false if no server has taken it yet.
     *
     * @param osd the OSD whose disk it replaces; null for the missing one that was last in this directory, or the first
     * @throws ConfigException if the directory is not empty, or the server refuses
     */
    public static boolean submit(DiskDirectory disk, @Nullable Integer osd) throws IOException, InterruptedException {
        requireEmpty(disk);
        Path request = disk.replacementRequest();
        DiskDirectory.write(request, osd == null ? ANY : osd.toString());
        Files.setPosixFilePermissions(request, PosixFilePermissions.fromString("rw-r--r--")); // Root may have asked.
        for (long polls = PATIENCE.dividedBy(POLL); polls > 0; polls--) {
            Thread.sleep(POLL);
            String answer = DiskDirectory.read(request).orElse("");
            if (answer.startsWith(REFUSED)) {
                Files.delete(request);
                throw new ConfigException(answer.substring(REFUSED.length()));
            }
            if (disk.examine() instanceof DiskContents.Labeled) {
                return true;
            }
        }
        return false;
    }

    /** Throws a {@link ConfigException} unless a disk is an empty directory. */
    public static void requireEmpty(DiskDirectory disk) {
        DiskContents contents = disk.examine();
        if (contents instanceof DiskContents.Unusable(String reason)) {
            throw new ConfigException(disk + " cannot be used: " + reason);
        }
        if (!(contents instanceof DiskContents.Empty) || !Files.isDirectory(disk.path())) {
            throw new ConfigException(disk + " is not an empty directory: mount the new disk there first");
        }
    }

    /** Returns whether the server has yet to give an OSD the weight of its new disk. */
    public static boolean awaitsWeight(ClusterCommandClient cluster, int osd) {
        String key = ClusterState.RECORDS + RESIZE + osd;
        return cluster.run("config-key dump", Map.of("key", key)).has(key);
    }

    /**
     * Answers a request on an empty disk. Returns the number of the OSD whose old disk has been given up for it, or -1
     * if the old disk is still there. The new disk then becomes a further OSD, and is filled first.
     */
    static OptionalInt accept(DiskDirectory disk, ClusterLink link, ClusterAdmin admin)
            throws IOException, InterruptedException {
        String request = DiskDirectory.read(disk.replacementRequest()).orElse(REFUSED);
        if (request.startsWith(REFUSED)) {
            return OptionalInt.empty();
        }
        disk.lock(); // The old disk must not be given up for one that cannot be written.
        ClusterState state = admin.state();
        List<KnownDisk> candidates = link.missing(state).stream()
                .filter(old -> request.equals(ANY) || request.equals(Integer.toString(old.osd())))
                .sorted(Comparator.comparing(old -> !old.path().equals(disk.toString())))
                .toList();
        for (KnownDisk old : candidates) {
            if (link.claim(old.osd(), disk)) {
                if (!state.isDestroyed(old.osd())) {
                    destroy(disk, old.osd(), admin);
                }
                admin.run(ClusterCommand.putRecord(RESIZE + old.osd(), true));
                return OptionalInt.of(old.osd());
            }
        }
        if (request.matches("[0-9]{1,9}") && link.has(Integer.parseInt(request))) {
            return OptionalInt.of(NewOsd.ANY_ID);
        }
        throw refusal(
                disk,
                request.equals(ANY)
                        ? "no disk of this machine is missing: unmount the old disk first, or name a working one with --osd"
                        : "osd." + request + " is no disk of this machine");
    }

    /** Gives an OSD that has got a new disk the weight of that disk, as soon as it has reported the size. */
    static void followSize(int osd, ClusterLink.Snapshot cluster) {
        if (cluster.state().records().containsKey(RESIZE + osd)) {
            DiskWeight weight = new DiskWeight(cluster.admin(), osd);
            weight.size().ifPresent(size -> {
                weight.follow(size);
                cluster.admin().run(ClusterCommand.removeRecord(RESIZE + osd));
            });
        }
    }

    private static void destroy(DiskDirectory disk, int osd, ClusterAdmin admin)
            throws IOException, InterruptedException {
        admin.run(ClusterCommand.forOsd("osd down", osd));
        ClusterCommand question = ClusterCommand.forOsd("osd ok-to-replace", osd);
        CommandResult answer = question.send(admin.rados());
        // The PGs need a moment to peer and report after an OSD has stopped or started.
        for (long polls = PATIENCE.toSeconds() / 2; answer.code() != 0 && polls > 0; polls--) {
            Thread.sleep(Duration.ofSeconds(1));
            answer = question.send(admin.rados());
        }
        if (answer.code() != 0) {
            throw refusal(disk, answer.status());
        }
        admin.change(ClusterCommand.of("osd destroy", "id", osd, "yes_i_really_mean_it", true));
    }

    private static IOException refusal(DiskDirectory disk, String reason) throws IOException {
        DiskDirectory.write(disk.replacementRequest(), REFUSED + reason);
        return new IOException(reason);
    }
}
