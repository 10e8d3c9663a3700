package io.spirula.common.message.cephfs;

import java.util.List;

/** The user on whose behalf a client sends a request. */
public record Caller(int uid, int gid, List<Long> groups) {
    public static final Caller ROOT = new Caller(0, 0, List.of());

    public Caller {
        groups = List.copyOf(groups);
    }
}
