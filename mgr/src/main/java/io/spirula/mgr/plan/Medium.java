package io.spirula.mgr.plan;

import io.spirula.crush.CrushMap;

/** The disks from which a CRUSH rule chooses. */
enum Medium {
    ANY(FailureDomain.ROOT),
    HARD_DISKS(FailureDomain.ROOT + "~" + Medium.HDD);

    static final String HDD = "hdd";

    /** The name of the bucket that the rule takes. */
    final String root;

    Medium(String root) {
        this.root = root;
    }

    /** Returns the medium of a rule that has a {@link FailureDomain}. */
    static Medium of(CrushMap crush, int rule) {
        Integer hardDisks = crush.itemId(HARD_DISKS.root);
        return hardDisks != null && crush.takes(rule).contains(hardDisks) ? HARD_DISKS : ANY;
    }

    /** Returns the medium of a cluster's bulk data, and so of new pools. */
    static Medium ofData(ClusterState state) {
        return MediaPlan.areSeparate(state) && state.map().crushMap().itemId(HARD_DISKS.root) != null
                ? HARD_DISKS
                : ANY;
    }

    boolean includes(CrushMap crush, int osd) {
        return this == ANY || HDD.equals(crush.itemClass(osd));
    }
}
