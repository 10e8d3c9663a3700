package io.spirula.rgw.zone;

import io.spirula.common.encoding.Bytes;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rules of a zone group or a bucket for which objects flow between which zones. See Ceph's multisite-sync-policy.
 */
public record SyncPolicy(List<Group> groups) {
    public static final SyncPolicy NONE = new SyncPolicy(List.of());

    /** The name of the bucket document that holds the bucket's sync policy. */
    public static final String DOCUMENT = "sync-policy";

    /** The name of the bucket document whose presence disables replication of the bucket. */
    public static final String DISABLED = "sync-disabled";

    /**
     * The name of the bucket document that gets a new value whenever {@link #DOCUMENT} or {@link #DISABLED} changes. A
     * new value starts a full sync.
     */
    public static final String REVISION = "sync-revision";

    /** Stands for all zones or all buckets. */
    public static final String ANY = "*";

    private static final List<Pipe> EVERYTHING = List.of(Pipe.of("all", ""));

    /** The status of a sync policy group, which decides whether its pipes replicate objects. */
    public enum Status {
        /** The objects are replicated. */
        ENABLED,
        /** A bucket's own policy may enable the replication. */
        ALLOWED,
        /** The objects are not replicated, whatever other sync policy groups say. */
        FORBIDDEN
    }

    /**
     * A sync policy group: a status with data flows and pipes. A bucket's group without flows uses those of the zone
     * group.
     */
    public record Group(String id, Status status, List<Flow> flows, List<Pipe> pipes) {}

    /**
     * Directions in which objects may flow.
     *
     * @param zones the ids of zones. Objects flow between all of them if the flow is symmetrical, and otherwise from
     *     the first one to the second one.
     */
    public record Flow(String id, boolean symmetrical, List<String> zones) {
        boolean carries(String from, String to) {
            return symmetrical ? includes(zones, from) && includes(zones, to) : zones.equals(List.of(from, to));
        }
    }

    /**
     * A sync pipe: selects the zones, buckets and key prefix that are replicated over a sync policy group's flows.
     *
     * @param destBucket the same as {@code bucket}, or {@link #ANY}
     * @param priority has no effect: in Ceph, it chooses between pipes that change objects on their way
     */
    public record Pipe(
            String id,
            List<String> sources,
            List<String> destinations,
            String bucket,
            String destBucket,
            String prefix,
            long priority) {
        /** Returns a pipe for a prefix of all buckets between all zones. */
        public static Pipe of(String id, String prefix) {
            return new Pipe(id, List.of(ANY), List.of(ANY), ANY, ANY, prefix, 0);
        }
    }

    public static SyncPolicy of(@Nullable String document) {
        return document == null ? NONE : ZoneJson.read(Bytes.of(document), SyncPolicy.class);
    }

    /**
     * Returns the sync pipes that replicate a bucket's objects from one zone to another. Must be called on the zone
     * group's policy, which it combines with the bucket's own. An empty zone group policy replicates everything that
     * the bucket's policy does not forbid.
     *
     * @param bucket the bucket's name, with its tenant and a slash before it if it has one
     * @param own the bucket's policy
     */
    public List<Pipe> pipes(String bucket, SyncPolicy own, String from, String to) {
        if (groups.isEmpty() && own.groups.isEmpty()) {
            return EVERYTHING;
        }
        List<Pipe> general = groups.isEmpty() ? EVERYTHING : select(Status.ENABLED, false, bucket, from, to);
        boolean allowed = !general.isEmpty()
                || !select(Status.ALLOWED, false, bucket, from, to).isEmpty();
        if (!allowed
                || !select(Status.FORBIDDEN, false, bucket, from, to).isEmpty()
                || !own.select(Status.FORBIDDEN, true, bucket, from, to).isEmpty()) {
            return List.of();
        }
        return Stream.concat(general.stream(), own.select(Status.ENABLED, true, bucket, from, to).stream())
                .toList();
    }

    /** Returns whether this policy of a zone group lets the objects of any bucket flow from one zone to another. */
    public boolean connects(String from, String to) {
        SyncPolicy asking = new SyncPolicy(List.of(new Group("", Status.ENABLED, List.of(), EVERYTHING)));
        return groups.isEmpty()
                || groups.stream()
                        .flatMap(group -> group.pipes.stream())
                        .anyMatch(pipe -> !pipes(pipe.bucket, asking, from, to).isEmpty());
    }

    private List<Pipe> select(Status status, boolean inheritsFlows, String bucket, String from, String to) {
        return groups.stream()
                .filter(group -> group.status == status)
                .filter(group -> group.flows.isEmpty()
                        ? inheritsFlows || status == Status.FORBIDDEN
                        : group.flows.stream().anyMatch(flow -> flow.carries(from, to)))
                .flatMap(group -> group.pipes.stream())
                .filter(pipe -> includes(pipe.sources, from)
                        && includes(pipe.destinations, to)
                        && includes(List.of(pipe.bucket), bucket))
                .toList();
    }

    private static boolean includes(List<String> names, String name) {
        return names.contains(ANY) || names.contains(name);
    }
}
