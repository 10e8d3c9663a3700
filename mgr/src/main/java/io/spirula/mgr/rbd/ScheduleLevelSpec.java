package io.spirula.mgr.rbd;

import java.util.List;
import java.util.stream.Stream;

/**
 * The scope of a schedule: the cluster, a pool, a namespace or an image. The path holds up to three elements: pool id,
 * namespace and image id. Ceph: LevelSpec.
 */
record ScheduleLevelSpec(List<String> path) {
    static final int POOL = 1;
    static final int NAMESPACE = 2;
    static final int IMAGE = 3;

    static ScheduleLevelSpec of(long pool, String... below) {
        return new ScheduleLevelSpec(
                Stream.concat(Stream.of(Long.toString(pool)), Stream.of(below)).toList());
    }

    /**
     * Parses a level spec from the form that {@link #id} returns: {@code POOL_ID/NAMESPACE/IMAGE_ID} or a prefix of it.
     */
    static ScheduleLevelSpec parse(String id) {
        return new ScheduleLevelSpec(id.isEmpty() ? List.of() : List.of(id.split("/", IMAGE)));
    }

    String id() {
        return String.join("/", path);
    }

    int depth() {
        return path.size();
    }

    /** Returns the pool id, or -1 if this level spec is the whole cluster or is malformed. */
    long pool() {
        return depth() >= POOL && path.getFirst().matches("[0-9]{1,18}") ? Long.parseLong(path.getFirst()) : -1;
    }

    String namespace() {
        return depth() >= NAMESPACE ? path.get(1) : "";
    }

    /** Returns whether {@code other} is this scope or lies within it, as an image lies within its pool. */
    boolean contains(ScheduleLevelSpec other) {
        return other.depth() >= depth() && other.path.subList(0, depth()).equals(path);
    }

    /** Returns the enclosing scope, such as an image's namespace. Must not be called for the whole cluster. */
    ScheduleLevelSpec parent() {
        return new ScheduleLevelSpec(path.subList(0, depth() - 1));
    }
}
