package io.spirula.common.config;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;

/**
 * Encodes a daemon's options for the manager: their values in each source, and the options from the monitors that are
 * ignored. Ceph: md_config_t::get_config_bl.
 */
public final class MgrConfigReportEncoder {
    private final Config config;
    private int reported;

    public MgrConfigReportEncoder(Config config) {
        this.config = config;
    }

    /** Returns the encoded options of the daemon. */
    public Bytes whole() {
        reported = config.version();
        return new Encoder()
                .map(
                        config.levels(),
                        (k, o) -> o.string(k),
                        (levels, o) -> o.map(levels, (level, p) -> p.u32(level), (value, p) -> p.string(value)))
                .map(config.ignored(), (k, o) -> o.string(k), (v, o) -> o.string(v))
                .toBytes();
    }

    /** Returns all encoded options if any has changed since the last report to the manager, else empty bytes. */
    public Bytes changes() {
        return config.version() == reported ? Bytes.EMPTY : whole();
    }
}
