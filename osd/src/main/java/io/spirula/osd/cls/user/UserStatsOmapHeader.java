package io.spirula.osd.cls.user;

import io.spirula.common.encoding.Codec;
import java.time.Instant;

/**
 * The statistics of a user.
 *
 * @param synced the time of the last complete recount. Ceph: cls_user_header.
 */
record UserStatsOmapHeader(UserStats stats, Instant synced, Instant updated) {
    static final UserStatsOmapHeader NONE = new UserStatsOmapHeader(UserStats.NONE, Instant.EPOCH, Instant.EPOCH);

    static final Codec<UserStatsOmapHeader> CODEC = Codec.struct(
            1,
            1,
            (h, out) -> out.put(UserStats.CODEC, h.stats).time(h.synced).time(h.updated),
            in -> new UserStatsOmapHeader(in.get(UserStats.CODEC), in.time(), in.time()));
}
