package io.spirula.osd.scrub;

import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigDerivedValue;
import java.util.EnumMap;

/**
 * An OSD's settings for scrubs, and its limited reservations for the scrubs in which it takes part, as a primary or as
 * a replica. Ceph: OSDService's scrubs_local and scrubs_remote.
 */
public final class OsdScrubResources {
    private final ConfigDerivedValue<ScrubSettings> settings;
    private final EnumMap<Role, Integer> taken = new EnumMap<>(Role.class);
    private long shardsRepaired;

    public OsdScrubResources(Config config) {
        settings = ConfigDerivedValue.of(config, ScrubSettings::of);
    }

    public ScrubSettings settings() {
        return settings.get();
    }

    /** The role of this OSD in a scrub. */
    public enum Role {
        PRIMARY,
        REPLICA
    }

    public int taken(Role role) {
        return taken.getOrDefault(role, 0);
    }

    public boolean canReserve() {
        return taken(Role.PRIMARY) + taken(Role.REPLICA) < settings().maxScrubs();
    }

    /** Takes one of the OSD's osd_max_scrubs reservations. Returns false if none is left. */
    public boolean reserve(Role role) {
        boolean free = canReserve();
        taken.put(role, taken(role) + (free ? 1 : 0));
        return free;
    }

    public void release(Role role) {
        if (taken(role) == 0) {
            throw new IllegalStateException("this OSD has no reservation for a scrub to release");
        }
        taken.put(role, taken(role) - 1);
    }

    /** Counts an object whose damaged local copy was repaired. */
    public void repaired() {
        shardsRepaired++;
    }

    /**
     * Returns the number of replaced copies since this OSD started or {@link #forgetRepairs they were acknowledged}.
     * Ceph: num_shards_repaired.
     */
    public long shardsRepaired() {
        return shardsRepaired;
    }

    public void forgetRepairs(long count) {
        shardsRepaired = Math.max(0, count);
    }
}
