package io.spirula.mgr.plan;

import io.spirula.common.types.Uuid;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The size of the file system under an OSD. Its server reports it, and the manager lets the CRUSH weight follow. */
public record DiskSize(int osd, Uuid uuid, long bytes) {
    static final String REPORTED = "size/";

    /** The records with the sizes for which the OSDs have their weights. */
    static final String WEIGHED = "weighed-size/";

    /** The change that is worth moving data for. The size of a ZFS dataset varies with the use of the others. */
    private static final double TOLERANCE = 0.05;

    /** A weight below this part of the size, or above the size, is the operator's. A store reserves some space. */
    private static final double LEAST_OWN_WEIGHT = 0.6;

    private static final Pattern BYTES = Pattern.compile("[0-9]{1,18}");

    private static Optional<DiskSize> read(ClusterState state, String records, int osd) {
        String prefix = state.map().osd(osd).uuid() + " ";
        return Optional.ofNullable(state.records().get(records + osd))
                .filter(text -> text.startsWith(prefix))
                .map(text -> text.substring(prefix.length()))
                .filter(BYTES.asMatchPredicate())
                .map(bytes -> new DiskSize(osd, state.map().osd(osd).uuid(), Long.parseLong(bytes)));
    }

    private ClusterCommand store(String records) {
        return ClusterCommand.putRecord(records + osd, uuid + " " + bytes);
    }

    /** Returns the command that tells the cluster this size, unless it knows about the same. */
    public Optional<ClusterCommand> report(ClusterState state) {
        return bytes > 0
                        && state.hasOsd(osd, uuid)
                        && read(state, REPORTED, osd).stream()
                                .noneMatch(known -> Math.abs(known.bytes - bytes) <= TOLERANCE * known.bytes)
                ? Optional.of(store(REPORTED))
                : Optional.empty();
    }

    /** Returns the reported sizes that the weights have yet to follow. */
    public static List<DiskSize> changed(ClusterState state) {
        return state.disks().stream()
                .flatMap(disk -> read(state, REPORTED, disk.osd()).stream())
                .filter(size -> !read(state, WEIGHED, size.osd).equals(Optional.of(size)))
                .toList();
    }

    /** Returns whether an earlier size of this disk is known. */
    public boolean isChange(ClusterState state) {
        return read(state, WEIGHED, osd).isPresent();
    }

    /**
     * Returns the commands that follow this size. A weight that the operator or a removal has set stays.
     *
     * @param weight the size of the OSD's store as a CRUSH weight
     */
    public List<ClusterCommand> follow(ClusterState state, long weight) {
        boolean isOwn = read(state, WEIGHED, osd).stream()
                .mapToDouble(before -> (double) state.weightOf(osd) * HostWeights.BYTES_PER_WEIGHT / before.bytes)
                .anyMatch(part -> part >= LEAST_OWN_WEIGHT && part <= 1 + 2 * TOLERANCE);
        return isOwn ? List.of(ClusterCommand.reweight(osd, weight), store(WEIGHED)) : List.of(store(WEIGHED));
    }
}
