package io.spirula.mgr.plan;

import io.spirula.common.command.CommandInvocation;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An order to a server to put disks into service. The server repeats it after each start until it has an outcome.
 *
 * @param id a number that grows with each order to the host
 * @param paths the devices or directories; for {@link Kind#ACTIVATE}, none stands for all
 * @param database the device or directory for the journals and databases, or an empty string. Ceph: block.db
 * @param replaces the OSD whose place the only disk takes, or -1
 * @param outcome null until the server has answered
 */
public record DiskOrder(
        int id,
        Kind kind,
        List<String> paths,
        String database,
        boolean isRaw,
        boolean isEncrypted,
        int replaces,
        boolean isDryRun,
        @Nullable Outcome outcome) {
    private static final int PATHS_MAX = 256;
    private static final Pattern PATH = Pattern.compile("/[\\w/.@+:-]{1,1024}");

    /** The kind of an order: create new OSDs, or activate existing ones. */
    public enum Kind {
        /** The disks are empty, and get new OSDs. */
        ADD,
        /** The disks have OSDs of this cluster already. */
        ACTIVATE
    }

    /**
     * A server's answer.
     *
     * @param osds the OSDs that the disks now have
     * @param lines what the server has done, for the operator
     * @param failure why it has stopped, or an empty string
     */
    public record Outcome(List<Integer> osds, List<String> lines, String failure) {}

    public DiskOrder with(int number, @Nullable Outcome answer) {
        return new DiskOrder(number, kind, paths, database, isRaw, isEncrypted, replaces, isDryRun, answer);
    }

    /** Returns why no host could carry out an order for these places, or nothing. */
    public static Optional<String> mistake(List<String> paths, String database, boolean isRaw) {
        if (paths.size() > PATHS_MAX) {
            return Optional.of("name at most " + PATHS_MAX + " disks at a time");
        }
        if (isRaw && database.isEmpty()) {
            return Optional.of("--raw needs --block.db: a raw disk has no place for the journal and the database");
        }
        return Stream.concat(paths.stream(), Stream.of(database).filter(path -> !path.isEmpty()))
                .filter(path -> !PATH.matcher(path).matches())
                .map(path ->
                        CommandInvocation.shown(path) + " is not an absolute path of letters, digits and . _ - + : @")
                .findFirst()
                .or(() -> paths.stream()
                        .filter(path -> !database.isEmpty()
                                && Path.of(database)
                                        .normalize()
                                        .startsWith(Path.of(path).normalize()))
                        .map(path -> "--block.db needs another place than the data's, " + path)
                        .findFirst());
    }
}
