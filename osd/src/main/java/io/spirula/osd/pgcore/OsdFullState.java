package io.spirula.osd.pgcore;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.OsdState;

/** The states of an OSD's store by the OSD map's full ratios. Source: OSDService::recalc_full_state (osd/OSD.cc). */
public enum OsdFullState {
    NONE(0),
    NEARFULL(OsdState.NEARFULL),
    BACKFILLFULL(OsdState.BACKFILLFULL),
    FULL(OsdState.FULL),
    /** The store is so full that the remaining space is kept for deletions, even from writes with FULL_FORCE. */
    FAILSAFE(OsdState.FULL);

    private static final int STATES = OsdState.NEARFULL | OsdState.BACKFILLFULL | OsdState.FULL;

    private final int state;

    OsdFullState(int state) {
        this.state = state;
    }

    /**
     * Returns the fullness state for a store's used ratio. If the nearfull, backfillfull, full and failsafe ratios are
     * out of order, each is raised to the one before it.
     *
     * @param failsafeRatio osd_failsafe_full_ratio
     */
    public static OsdFullState of(OsdMap map, double usedRatio, double failsafeRatio) {
        float backfillfull = Math.max(map.backfillfullRatio(), map.nearfullRatio());
        float full = fullRatio(map);
        float failsafe = failsafeRatio(map, failsafeRatio);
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

    /** Returns the share of used space beyond which an OSD is full. */
    public static float fullRatio(OsdMap map) {
        return Math.max(map.fullRatio(), Math.max(map.backfillfullRatio(), map.nearfullRatio()));
    }

    /**
     * Returns the effective failsafe ratio, which is at least the full ratio.
     *
     * @param configured osd_failsafe_full_ratio
     */
    public static float failsafeRatio(OsdMap map, double configured) {
        return Math.max((float) configured, fullRatio(map));
    }

    /** Returns the OSD state bit of the OSD map for this fullness. */
    public int state() {
        return state;
    }

    /** Returns whether an OSD's entry in the OSD map has exactly the fullness flag of this state. */
    public boolean isIn(OsdMapEntry row) {
        return (row.state() & STATES) == state;
    }
}
