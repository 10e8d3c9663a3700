package io.spirula.osd.snaptrim;

import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigDerivedValue;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.recovery.AsyncReserver;
import java.util.concurrent.Executor;

/** Limits the number of an OSD's PGs that trim snapshots at the same time. Ceph: OSDService::snap_reserver. */
public final class SnapTrimReserver {
    private final ConfigDerivedValue<SnapTrimSettings> settings;
    private final AsyncReserver<ShardPgId> reserver;

    /**
     * Creates an OSD's snap trim reservations.
     *
     * @param later runs the callbacks of granted reservations, after the current task
     */
    public SnapTrimReserver(Config config, Executor later) {
        settings = ConfigDerivedValue.of(config, SnapTrimSettings::of);
        reserver = new AsyncReserver<>(later, settings.get().maxPgs());
    }

    SnapTrimSettings settings() {
        return settings.get();
    }

    void request(ShardPgId pg, Runnable granted) {
        reserver.maxAllowed(settings().maxPgs());
        reserver.request(pg, 0, granted, null);
    }

    void release(ShardPgId pg) {
        reserver.cancel(pg);
    }
}
