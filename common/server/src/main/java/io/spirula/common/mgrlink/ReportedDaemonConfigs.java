package io.spirula.common.mgrlink;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.encoding.SortedCollections;
import io.spirula.common.env.Logs;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** The configurations that daemons have reported. Ceph: DaemonState::config. */
public final class ReportedDaemonConfigs {
    private static final Logger LOG = LoggerFactory.getLogger(ReportedDaemonConfigs.class);
    /** The maximum size in bytes of a daemon's encoded config report, which contains only the options that are set. */
    private static final int BYTES_MAX = 128 << 10;

    /**
     * The options of one daemon.
     *
     * @param values the values by option and source, the weakest source first, in Ceph's numbers: 0 default, 1
     *     monitors, 2 file, 3 environment, 4 command line, 5 at run time
     * @param ignored the options from the monitors that the daemon ignores
     */
    public record ReportedConfig(
            NavigableMap<String, NavigableMap<Integer, String>> values, NavigableMap<String, String> ignored) {}

    private final TreeMap<String, ReportedConfig> daemons = new TreeMap<>();

    /**
     * Stores the configuration from an {@code MMgrOpen} or {@code MMgrReport}. Does nothing if the message has none.
     */
    public void reported(String daemon, Bytes config) {
        if (config.isEmpty()) {
            return;
        }
        if (config.size() > BYTES_MAX) {
            daemons.remove(daemon);
            Logs.log(
                    LOG,
                    level(daemon),
                    "ignored the configuration that {} reports: it has more than {} bytes",
                    daemon,
                    BYTES_MAX);
            return;
        }
        try {
            Decoder in = new Decoder(config);
            TreeMap<String, NavigableMap<Integer, String>> values =
                    new TreeMap<>(in.map(Decoder::string, d -> new TreeMap<>(d.map(Decoder::i32, Decoder::string))));
            TreeMap<String, String> ignored = new TreeMap<>(in.map(Decoder::string, Decoder::string));
            daemons.put(daemon, new ReportedConfig(SortedCollections.copy(values), SortedCollections.copy(ignored)));
        } catch (MalformedInput e) {
            Logs.log(LOG, level(daemon), "cannot decode the configuration that {} reports: {}", daemon, e.getMessage());
        }
    }

    /**
     * Returns the log level for an invalid config report: DEBUG if it is from a client, so that clients cannot flood
     * the log, otherwise WARN.
     */
    private static Level level(String daemon) {
        return daemon.startsWith("client.") ? Level.DEBUG : Level.WARN;
    }

    public void forget(String daemon) {
        daemons.remove(daemon);
    }

    public void clear() {
        daemons.clear();
    }

    /** Returns a copy of all configurations by the daemons' names. */
    public Map<String, ReportedConfig> all() {
        return Map.copyOf(daemons);
    }

    public @Nullable ReportedConfig of(String daemon) {
        return daemons.get(daemon);
    }
}
