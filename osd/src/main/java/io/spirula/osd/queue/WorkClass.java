package io.spirula.osd.queue;

import java.util.Locale;

/**
 * The scheduling classes of the op queue. Work that other OSDs need to continue (replicas' writes, peering, replies)
 * has no class and never waits. Ceph: op_scheduler_class.
 */
public enum WorkClass {
    CLIENT,
    BACKGROUND_RECOVERY,
    /** Scrubs, snap trimming, and other background work that can wait. */
    BACKGROUND_BEST_EFFORT;

    public String cephName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
