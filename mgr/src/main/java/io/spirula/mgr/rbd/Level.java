package io.spirula.mgr.rbd;

import java.util.List;
import java.util.stream.Stream;

/**
 * The images that a schedule applies to. The path is empty for all images of the cluster, and may go on with a pool's
 * id, a namespace and an image's id. Ceph: LevelSpec.
 */
record Level(List<String> path) {
    static final int POOL = 1;
    static final int NAMESPACE = 2;
    static final int IMAGE = 3;

    static Level of(long pool, String... below) {
        return new Level(
                Stream.concat(Stream.of(Long.toString(pool)), Stream.of(below)).toList());
    }

    /** Returns the level that has an {@link #id}. */
    static Level parse(String id) {
        return new Level(id.isEmpty() ? List.of() : List.of(id.split("/", IMAGE)));
    }

    String id() {
        return String.join("/", path);
    }

    int depth() {
        return path.size();
    }

    /** Returns the pool's id, or -1. */
    long pool() {
        return depth() >= POOL && path.getFirst().matches("[0-9]{1,18}") ? Long.parseLong(path.getFirst()) : -1;
    }

    String namespace() {
        return depth() >= NAMESPACE ? path.get(1) : "";
    }

    /** Returns whether another level is this one or lies below it. */
    boolean contains(Level other) {
        return other.depth() >= depth() && other.path.subList(0, depth()).equals(path);
    }

    /** Returns the level above this one, which must not be the whole cluster. */
    Level parent() {
        return new Level(path.subList(0, depth() - 1));
    }
}
