package io.spirula.rgw.store;

/**
 * The formats of a gateway's store, by the release that has introduced them. A gateway writes a format only when no
 * gateway of an older release can use the store any more. The format of a store never goes back.
 */
public enum StoreFormat {
    /** The format that gateways of release 0.1 read and write. */
    V0_1,
    /** Adds packs of small objects, and the key ring. */
    V0_2;

    /** Returns whether a store of this format may contain what another format has introduced. */
    public boolean includes(StoreFormat other) {
        return compareTo(other) >= 0;
    }

    /** Returns the newest format that this release knows. */
    public static StoreFormat newest() {
        return V0_2;
    }

    /** Returns the release that has introduced this format, such as "0.2". Stores and operators use this name. */
    public String release() {
        return name().substring(1).replace('_', '.');
    }
}
