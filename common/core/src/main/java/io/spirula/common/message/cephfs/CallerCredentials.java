package io.spirula.common.message.cephfs;

import java.util.List;

/** The user on whose behalf a client sends a request. */
public record CallerCredentials(int uid, int gid, List<Long> groups) {
    public static final CallerCredentials ROOT = new CallerCredentials(0, 0, List.of());

    public CallerCredentials {
        groups = List.copyOf(groups);
    }
}
