package io.spirula.osd.snaptrim;

import io.spirula.common.config.Config;
import io.spirula.common.config.Live;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.recovery.Reserver;
import java.util.concurrent.Executor;

/** Limits the number of an OSD's PGs that trim snapshots at the same time. Ceph: OSDService::snap_reserver. */
public final class OsdSnapTrims {
    private final Live<SnapTrimSettings> settings;
    private final Reserver<ShardPgId> turns;

    /**
     * Creates an OSD's snap trim reservations.
     *
     * @param later runs the callbacks of granted reservations, after the current task
     */
    public OsdSnapTrims(Config config, Executor later) {
        settings = Live.of(config, SnapTrimSettings::of);
        turns = new Reserver<>(later, settings.get().maxGroups());
    }

    SnapTrimSettings settings() {
        return settings.get();
    }

    void request(ShardPgId pg, Runnable granted) {
        turns.maxAllowed(settings().maxGroups());
        turns.request(pg, 0, granted, null);
    }

    void release(ShardPgId pg) {
        turns.cancel(pg);
    }
}
