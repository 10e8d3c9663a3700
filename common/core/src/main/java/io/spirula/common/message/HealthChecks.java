package io.spirula.common.message;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.SortedCollections;
import java.util.List;
import java.util.Map;

/** The raised health checks by their codes, such as {@code OSD_DOWN}. Ceph: health_check_map_t. */
public record HealthChecks(Map<String, Check> checks) {
    /** The severity of a check. Ceph: health_status_t. */
    public enum Severity {
        ERR(0),
        WARN(1),
        OK(2);

        private final int code;

        Severity(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }

        public static Severity of(int code) {
            return Decoder.constant(values(), Severity::code, code, "health status");
        }

        @Override
        public String toString() {
            return "HEALTH_" + name();
        }
    }

    /** One raised health check: a summary, detail lines, and the number of affected items. Ceph: health_check_t. */
    public record Check(Severity severity, String summary, List<String> detail, long count) {
        public static final Codec<Check> CODEC = Codec.struct(
                2,
                1,
                (c, out) -> out.u8(c.severity.code)
                        .string(c.summary)
                        .list(c.detail, (s, l) -> l.string(s))
                        .u64(c.count),
                (in, version) -> new Check(
                        Severity.of(in.u8()), in.string(), in.list(Decoder::string), version >= 2 ? in.u64() : 0));

        public Check {
            detail = List.copyOf(detail);
        }
    }

    public static final Codec<HealthChecks> CODEC = Codec.struct(
            1,
            1,
            (h, out) -> out.map(h.checks, (k, m) -> m.string(k), (c, m) -> m.put(Check.CODEC, c)),
            in -> new HealthChecks(in.map(Decoder::string, d -> d.get(Check.CODEC))));

    public HealthChecks {
        checks = SortedCollections.copy(checks);
    }
}
