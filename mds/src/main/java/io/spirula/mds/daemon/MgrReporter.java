package io.spirula.mds.daemon;

import io.spirula.common.config.Config;
import io.spirula.common.config.MgrConfigReportEncoder;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.mgr.MgrMap;
import io.spirula.common.message.mgr.MgrOpen;
import io.spirula.common.message.mgr.MgrReport;
import io.spirula.common.message.mgr.PerfCounterType;
import io.spirula.common.message.mon.MgrMapMessage;
import io.spirula.common.metrics.PerfCounterSample;
import io.spirula.common.metrics.PerfCounters;
import io.spirula.common.metrics.PerfRegistry;
import io.spirula.common.monclient.MonClient;
import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.Messenger;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Reports the daemon's counters and options to the active manager, for {@code fs status} and {@code config show}. */
final class MgrReporter {
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    /** The kinds of counters. Ceph: perfcounter_type_d. */
    private static final int GAUGE = 2;

    private static final int COUNTER = 10;

    /** The unit code of perf counters that do not count bytes. */
    private static final int NO_UNIT = 1;

    private final String name;
    private final Reactor reactor;
    private final Messenger messenger;
    private final MonClient monitors;
    private final PerfRegistry counters;
    private final MgrConfigReportEncoder config;
    private final Set<String> declared = new TreeSet<>();
    private EntityAddrs manager = EntityAddrs.NONE;
    private @Nullable Connection connection;

    MgrReporter(Config config, Reactor reactor, Messenger messenger, MonClient monitors, PerfRegistry counters) {
        name = config.name().id();
        this.config = new MgrConfigReportEncoder(config);
        this.reactor = reactor;
        this.messenger = messenger;
        this.monitors = monitors;
        this.counters = counters;
    }

    void start() {
        monitors.subscribe("mgrmap", 0);
        tick();
    }

    void managerIs(MgrMapMessage message) {
        MgrMap map = MgrMap.CODEC.fromBytes(message.map());
        monitors.got("mgrmap", map.epoch());
        if (connection != null && !map.activeAddrs().equals(manager)) {
            connection.close();
        }
        manager = map.activeAddrs();
    }

    private void tick() {
        reactor.schedule(INTERVAL, this::tick);
        if (manager.msgr2() == null) {
            return;
        }
        if (connection == null || connection.isClosed()) {
            connection = messenger.connect(EntityType.MGR, manager);
            connection.send(new MgrOpen(name, "mds", null, config.whole(), Bytes.EMPTY));
            declared.clear();
        }
        connection.send(report());
    }

    /**
     * Builds the next report to the manager. It has the values of the plain counters and gauges, sorted by name, and
     * declares those that the manager does not know yet.
     */
    private MgrReport report() {
        List<PerfCounterType> types = new ArrayList<>();
        Map<String, Long> values = new TreeMap<>();
        for (PerfCounterSample reading : counters.read(PerfCounters.SHOWN)) {
            if (reading.value() instanceof PerfCounterSample.Count count) {
                values.put(reading.name(), count.value());
            } else if (reading.value() instanceof PerfCounterSample.Gauge gauge) {
                values.put(reading.name(), gauge.value());
            }
            if (values.containsKey(reading.name()) && declared.add(reading.name())) {
                int kind = reading.value() instanceof PerfCounterSample.Count ? COUNTER : GAUGE;
                types.add(new PerfCounterType(reading.name(), reading.text(), "", kind, PerfCounters.SHOWN, NO_UNIT));
            }
        }
        Bytes packed = new Encoder()
                .struct(1, 1, out -> values.values().forEach(out::u64))
                .toBytes();
        return new MgrReport(
                name, types, packed, List.of(), "mds", null, List.of(), config.changes(), MgrReport.NO_METRICS);
    }
}
