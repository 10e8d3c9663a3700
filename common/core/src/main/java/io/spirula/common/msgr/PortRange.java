package io.spirula.common.msgr;

/** A range of ports. A messenger listens on the first free one, so that a firewall can allow the range. */
public record PortRange(int first, int last) {
    /** The range that stands for any free port of the host. */
    public static final PortRange FREE = new PortRange(0, 0);
}
