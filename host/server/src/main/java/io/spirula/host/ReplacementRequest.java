package io.spirula.host;

import io.spirula.common.config.ConfigException;
import io.spirula.common.types.Uuid;
import io.spirula.host.disk.DiskContents;
import io.spirula.host.disk.DiskDirectory;
import io.spirula.host.setup.NewOsd;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.KnownDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;

/**
 * The command {@code spirula replace-disk}, and the server's side of it. The command leaves a request on the new disk
 * itself, so that it cannot apply to a mount point whose disk is absent later.
 */
public final class ReplacementRequest {
    /** The request to replace the missing disk that was last in this directory, or else the first. */
    public static final String ANY = "any";

    /** The request to replace no disk. */
    static final String FURTHER = "further";

    private static final String REFUSED = "refused: ";

    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(100);

    private ReplacementRequest() {}

    /**
     * Offers an empty directory to the server that has it among its disks. Returns false if no server has taken it yet.
     *
     * @param place the id of the OSD whose disk it replaces, {@link #ANY} or {@link #FURTHER}
     * @throws ConfigException if the directory is not empty, or the server refuses
     */
    public static boolean submit(DiskDirectory disk, String place) throws IOException, InterruptedException {
        requireEmpty(disk);
        Path request = disk.replacementRequest();
        DiskDirectory.write(request, place);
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

    /**
     * Answers a request on an empty disk. Returns the number of the OSD whose old disk has been given up for it, or -1
     * if the old disk is still there. The new disk then becomes a further OSD, and is filled first.
     */
    static OptionalInt accept(DiskDirectory disk, Uuid uuid, ClusterLink link, ClusterAdmin admin)
            throws IOException, InterruptedException {
        String request = DiskDirectory.read(disk.replacementRequest()).orElse(REFUSED);
        if (request.startsWith(REFUSED)) {
            return OptionalInt.empty();
        }
        disk.lock(); // The old disk must not be given up for one that cannot be written.
        if (request.equals(FURTHER)) {
            return OptionalInt.of(NewOsd.ANY_ID);
        }
        ClusterState state = admin.state();
        List<KnownDisk> candidates = link.missing(state).stream()
                .filter(old -> request.equals(ANY) || request.equals(Integer.toString(old.osd())))
                .sorted(Comparator.comparing(old -> !old.path().equals(disk.toString())))
                .toList();
        try {
            for (KnownDisk old : candidates) {
                if (link.claim(old.osd(), disk)) {
                    admin.run(ClusterCommand.forOsd("osd down", old.osd()));
                    return OptionalInt.of(admin.replace(old.osd(), uuid, false));
                }
            }
            for (KnownDisk old : state.disks()) {
                if (request.equals(Integer.toString(old.osd()))
                        && old.host().equals(link.membership().host())) {
                    return OptionalInt.of(admin.replace(old.osd(), uuid, false));
                }
            }
        } catch (ConfigException e) {
            throw refusal(disk, String.valueOf(e.getMessage()));
        }
        throw refusal(
                disk,
                request.equals(ANY)
                        ? "no disk of this machine is missing: unmount the old disk first, or name a working one with --osd"
                        : "osd." + request + " is no disk of this machine");
    }

    private static IOException refusal(DiskDirectory disk, String reason) throws IOException {
        DiskDirectory.write(disk.replacementRequest(), REFUSED + reason);
        return new IOException(reason);
    }
}
