package io.spirula.host;

import io.spirula.common.kms.SealedText;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.host.disk.DiskDirectory;
import io.spirula.host.disk.DiskLabel;
import io.spirula.host.disk.DiskSet;
import io.spirula.mon.daemon.StoppedMonitor;
import io.spirula.mon.store.StoreFailure;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stores of this machine's monitors before they start.
 *
 * @param stores those that can be read
 */
record LocalMonitors(DiskSet disks, Map<DiskDirectory, StoppedMonitor> stores, SealedText secrets) {
    private static final Logger LOG = LoggerFactory.getLogger(LocalMonitors.class);

    static LocalMonitors read(DiskSet disks, SealedText secrets) throws InterruptedException {
        Map<DiskDirectory, StoppedMonitor> stores = new LinkedHashMap<>();
        disks.onEach(disks.labels().keySet(), disk -> read(disk, secrets))
                .forEach((disk, store) -> store.ifPresent(found -> stores.put(disk, found)));
        return new LocalMonitors(disks, stores, secrets);
    }

    private static Optional<StoppedMonitor> read(DiskDirectory disk, SealedText secrets) {
        if (!disk.hasMonitor()) {
            return Optional.empty();
        }
        try (var store = disk.openMonitor(secrets)) {
            return Optional.of(StoppedMonitor.read(store));
        } catch (StoreFailure e) {
            LOG.error("{}", e.getMessage()); // The disk's OSD may still work.
            return Optional.empty();
        }
    }

    Optional<MonMap> newestMap() {
        return stores.values().stream()
                .map(StoppedMonitor::map)
                .max(Comparator.comparingInt(MonMap::epoch).thenComparing(MonMap::lastChanged));
    }

    /** Returns the labels of the disks with a store, by the names of their monitors, as far as a map has these. */
    Map<String, DiskLabel> membersOf(MonMap map) {
        Map<String, DiskLabel> members = new TreeMap<>();
        disks.labels().forEach((disk, label) -> {
            if (stores.containsKey(disk) && map.rank(label.monitor()) >= 0) {
                members.put(label.monitor(), label);
            }
        });
        return members;
    }

    /**
     * Returns whether these stores are half of a map's, and no change of that map can have been committed without them.
     */
    boolean knowAllDecisions(MonMap map) {
        return 2 * membersOf(map).size() == map.size()
                && stores.values().stream().noneMatch(StoppedMonitor::hasPendingMap);
    }

    /** Returns a changed map with the epoch under which the monitors will commit it. */
    MonMap asNext(MonMap changed) {
        int committed = stores.values().stream()
                .mapToInt(StoppedMonitor::committedEpoch)
                .max()
                .orElse(0);
        Instant time =
                Collections.max(List.of(Instant.now(), changed.lastChanged().plusMillis(1)));
        return changed.withEpoch(committed == 0 ? 0 : committed + 1, time);
    }

    /** Makes all monitors start with a map, and deletes the stores of those that it no longer has. */
    void adopt(MonMap map) throws InterruptedException {
        Map<DiskDirectory, DiskLabel> labels = disks.labels();
        disks.onEach(labels.keySet().stream().filter(stores::containsKey).toList(), disk -> {
            MonMap own = Objects.requireNonNull(stores.get(disk)).map();
            String name = Objects.requireNonNull(labels.get(disk)).monitor();
            if (map.rank(name) < 0 && own.rank(name) >= 0) {
                disk.deleteMonitor();
            } else if (!own.monitors().equals(map.monitors())) {
                try (var store = disk.openMonitor(secrets)) {
                    StoppedMonitor.adopt(store, map);
                }
            }
            return true;
        });
    }
}
