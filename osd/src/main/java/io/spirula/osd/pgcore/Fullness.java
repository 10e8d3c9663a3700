package io.spirula.osd.pgcore;

import io.spirula.common.maps.Osd;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdState;

/** The states of an OSD's store by the map's full ratios. Source: OSDService::recalc_full_state (osd/OSD.cc). */
public enum Fullness {
    NONE(0),
    NEARFULL(OsdState.NEARFULL),
    BACKFILLFULL(OsdState.BACKFILLFULL),
    FULL(OsdState.FULL),
    /**
     * The store is so full that writes are dropped even with FULL_FORCE. The remaining space is for deletes, and for
     * the store itself.
     */
    FAILSAFE(OsdState.FULL);

    private static final int STATES = OsdState.NEARFULL | OsdState.BACKFILLFULL | OsdState.FULL;

    private final int state;

    Fullness(int state) {
        this.state = state;
    }

    /** @param failsafeRatio osd_failsafe_full_ratio. Each ratio counts as at least the next lower one */
    public static Fullness of(OsdMap map, double usedRatio, double failsafeRatio) {
        float backfillfull = Math.max(map.backfillfullRatio(), map.nearfullRatio());
        float full = Math.max(map.fullRatio(), backfillfull);
        float failsafe = Math.max((float) failsafeRatio, full);
        float used = (float) usedRatio;
        if (map.epoch() == 0) {
            return NONE;
        }
        return used > failsafe
                ? FAILSAFE
                : used > full
                        ? FULL
                        : used > backfillfull ? BACKFILLFULL : used > map.nearfullRatio() ? NEARFULL : NONE;
    }

    /** Returns the OSD state bit of the map for this fullness. */
    public int state() {
        return state;
    }

    /** Returns whether an OSD's entry in the map has this state. */
    public boolean isIn(Osd row) {
        return (row.state() & STATES) == state;
    }
}
