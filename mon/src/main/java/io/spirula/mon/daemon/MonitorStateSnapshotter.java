package io.spirula.mon.daemon;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.mgrlink.MonitorStateSnapshot;
import io.spirula.common.mgrlink.ReportedDaemonConfigs;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Uuid;
import io.spirula.mon.auth.AuthService;
import io.spirula.mon.cluster.ManagerRoster;
import io.spirula.mon.config.ConfigKeyService;
import io.spirula.mon.config.ConfigService;
import io.spirula.mon.health.HealthService;
import io.spirula.mon.mdsmap.MdsmapService;
import io.spirula.mon.mgrmap.MgrmapService;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.osdmap.OsdmapService;
import io.spirula.mon.quorum.QuorumStatus;
import io.spirula.mon.service.PaxosService;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Takes snapshots of the monitor's committed state for the manager that runs in the same process. Successive snapshots
 * share the parts that have not changed.
 */
final class MonitorStateSnapshotter {
    private final MonmapService monmap;
    private final OsdmapService osdmap;
    private final MdsmapService mdsmap;
    private final MgrmapService mgrmap;
    private final AuthService auth;
    private final ConfigService options;
    private final ConfigKeyService configKeys;
    private final HealthService health;
    private final ReportedDaemonConfigs monitorConfigs;
    private final Supplier<QuorumStatus> quorum;
    private Map<Integer, Map<String, String>> osdMetadata = Map.of();
    private Map<Long, Map<String, String>> mdsMetadata = Map.of();
    private List<MonitorStateSnapshot.CentralConfigValue> centralOptions = List.of();
    private OsdMap osdMap = OsdMap.empty(Uuid.ZERO);
    private long fsMapVersion;
    private long optionsVersion;

    MonitorStateSnapshotter(
            MonmapService monmap,
            OsdmapService osdmap,
            MdsmapService mdsmap,
            MgrmapService mgrmap,
            AuthService auth,
            ConfigService options,
            ConfigKeyService configKeys,
            HealthService health,
            ReportedDaemonConfigs monitorConfigs,
            Supplier<QuorumStatus> quorum) {
        this.monmap = monmap;
        this.osdmap = osdmap;
        this.mdsmap = mdsmap;
        this.mgrmap = mgrmap;
        this.auth = auth;
        this.options = options;
        this.configKeys = configKeys;
        this.health = health;
        this.monitorConfigs = monitorConfigs;
        this.quorum = quorum;
    }

    /** Returns a number that increases with every commit that concerns the manager. */
    long version() {
        return Stream.of(monmap, osdmap, mdsmap, mgrmap, auth, options, configKeys)
                .mapToLong(PaxosService::version)
                .sum();
    }

    MonitorStateSnapshot read(MonitorStateSnapshot.ManagerRole role, long term) {
        if (optionsVersion != options.version()) {
            optionsVersion = options.version();
            centralOptions = options.options();
        }
        QuorumStatus status = quorum.get();
        return new MonitorStateSnapshot(
                role,
                term,
                status.quorum(),
                status.leader(),
                monmap.map(),
                osdmap.map(),
                mdsmap.map(),
                new ManagerRoster(monmap, mgrmap, quorum).map(),
                new MonitorStateSnapshot.ReportedDaemonMetadata(monitorMetadata(), osdMetadata(), mdsMetadata()),
                health.last(),
                configKeys.managerValues(),
                centralOptions,
                auth.entities(),
                auth.keyServer().rotating().of(EntityType.MGR),
                auth.revokedKeys(EntityType.MGR),
                monitorConfigs.all());
    }

    private Map<String, Map<String, String>> monitorMetadata() {
        return monmap.map().ranks().stream().collect(Collectors.toUnmodifiableMap(name -> name, monmap::metadata));
    }

    /** Returns the metadata of all OSDs by id. Reads the store only for OSDs that have booted since the last call. */
    private Map<Integer, Map<String, String>> osdMetadata() {
        OsdMap map = osdmap.map();
        if (map.epoch() != osdMap.epoch()) {
            Map<Integer, Map<String, String>> all = new HashMap<>();
            for (int osd : OsdIdParser.existing(map)) {
                boolean isSame = osdMap.exists(osd)
                        && osdMap.osd(osd).info().upFrom()
                                == map.osd(osd).info().upFrom()
                        && osdMap.osd(osd).uuid().equals(map.osd(osd).uuid());
                all.put(osd, isSame ? osdMetadata.get(osd) : osdmap.metadata(osd));
            }
            osdMetadata = Collections.unmodifiableMap(all);
            osdMap = map;
        }
        return osdMetadata;
    }

    private Map<Long, Map<String, String>> mdsMetadata() {
        if (fsMapVersion != mdsmap.version()) {
            fsMapVersion = mdsmap.version();
            mdsMetadata = mdsmap.map().daemons().keySet().stream()
                    .collect(Collectors.toUnmodifiableMap(gid -> gid, mdsmap::metadata));
        }
        return mdsMetadata;
    }
}
