package io.spirula.simulator.hosts;

/** A package of Spirula. */
record SimRelease(int number, Flaw flaw) {
    /** The ways in which a release fails on every host. */
    enum Flaw {
        NONE,
        /** The server does not start. */
        SERVER,
        /** The server and its monitor run, but no OSD starts. */
        OSDS
    }

    String name() {
        return "1." + number + "+checksum";
    }
}
