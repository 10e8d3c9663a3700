package io.spirula.common.maps;

import io.spirula.common.encoding.Decoder;
import java.util.Locale;

/** Ceph's releases with their numbers. Ceph: ceph_release_t. */
public enum CephRelease {
    UNKNOWN(0),
    ARGONAUT(1),
    BOBTAIL(2),
    CUTTLEFISH(3),
    DUMPLING(4),
    EMPEROR(5),
    FIREFLY(6),
    GIANT(7),
    HAMMER(8),
    INFERNALIS(9),
    JEWEL(10),
    KRAKEN(11),
    LUMINOUS(12),
    MIMIC(13),
    NAUTILUS(14),
    OCTOPUS(15),
    PACIFIC(16),
    QUINCY(17),
    REEF(18),
    SQUID(19),
    TENTACLE(20),
    /** Any release newer than the newest one that this enum lists. */
    NEWER(0xfe),
    /** The value in an incremental OSD map if the required release is unchanged. */
    UNCHANGED(0xff);

    private final int number;

    CephRelease(int number) {
        this.number = number;
    }

    public int number() {
        return number;
    }

    public static CephRelease of(int number) {
        if (number > TENTACLE.number && number < NEWER.number) {
            return NEWER;
        }
        return Decoder.constant(values(), r -> r.number, number, "release");
    }

    /**
     * Returns a release by name.
     *
     * @throws IllegalArgumentException if no release has the name
     */
    public static CephRelease of(String name) {
        return valueOf(name.toUpperCase(Locale.ROOT));
    }

    public boolean atLeast(CephRelease other) {
        return number >= other.number;
    }

    @Override
    public String toString() {
        return (this == NEWER ? UNKNOWN : this).name().toLowerCase(Locale.ROOT);
    }
}
