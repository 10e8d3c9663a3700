package io.spirula.mon.daemon;

import io.spirula.common.config.ConfigException;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.mon.monmap.MkfsStoreData;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.paxos.PersistentPaxosState;
import io.spirula.mon.quorum.StoreSync;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreTransaction;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Exports the monitor map from a stopped monitor's store to a file, or imports one from a file. This repairs a cluster
 * whose monitors cannot form a quorum any more. Ceph: {@code ceph-mon --extract-monmap}, {@code --inject-monmap}.
 */
record MonMapFile(Path file) {
    /**
     * Reads the monitor map from the file.
     *
     * @param failure the start of the error message if the file cannot be opened
     * @throws ConfigException if the file cannot be read or decoded
     */
    MonMap read(String failure) {
        try {
            return MonMap.CODEC.fromBytes(Bytes.wrap(Files.readAllBytes(file)));
        } catch (IOException e) {
            throw new ConfigException(failure + " " + file + ": can't open " + file + ": " + reason(e), e);
        } catch (MalformedInput e) {
            throw new ConfigException("error decoding monmap " + file + ": " + e.getMessage(), e);
        }
    }

    private static String reason(IOException e) {
        if (e instanceof NoSuchFileException) {
            return "No such file or directory";
        }
        return e instanceof FileSystemException f && f.getReason() != null ? f.getReason() : String.valueOf(e);
    }

    /** Writes the newest map of a store to the file. */
    void extract(KeyValueStore store) {
        try {
            Files.write(file, MkfsStoreData.map(store).encoded().toArray());
        } catch (IOException e) {
            throw new ConfigException("error writing monmap to " + file + ": " + reason(e), e);
        }
        System.err.println("wrote monmap to " + file);
    }

    /**
     * Replaces the monitor map of a store by the file's, with one durable write. Throws an exception if this monitor
     * cannot run with the map.
     *
     * @param name the name of this monitor
     */
    void inject(KeyValueStore store, String name) {
        MonMap map = read("unable to read monmap from");
        MonMap before = MkfsStoreData.map(store);
        MonInfo self = map.monitors().get(name);
        if (StoreSync.isUnfinished(store)) {
            throw new ConfigException("the store of mon." + name
                    + " is an unfinished copy of another monitor's: inject the map into a store that is whole");
        } else if (!map.fsid().equals(before.fsid())) {
            throw new ConfigException("monmap " + file + " is that of cluster " + map.fsid() + ", and mon." + name
                    + " belongs to " + before.fsid());
        } else if (self == null) {
            throw new ConfigException("monmap " + file + " has no mon." + name + ", only " + map.ranks()
                    + ": this monitor could not start with it");
        }
        for (MonInfo monitor : map.members()) {
            if (monitor.addrs().msgr2() == null) {
                throw new ConfigException("monmap " + file + " has mon." + monitor.name() + " at " + monitor.addrs()
                        + " only: it needs an address that speaks msgr2, like v2:10.0.0.1:3300");
            }
        }
        store.apply(MonmapService.injection(store, map.withEpoch(before.epoch() + 1, map.lastChanged()))
                .append(withoutPendingMap(store)));
    }

    /**
     * Returns the transaction that strips all monitor map changes from the store's uncommitted Paxos value. The monitor
     * commits that value when it next becomes the leader, which would otherwise overwrite the imported map.
     */
    private static StoreTransaction withoutPendingMap(KeyValueStore store) {
        PersistentPaxosState.UncommittedValue pending =
                PersistentPaxosState.load(store).uncommitted();
        StoreTransaction change = new StoreTransaction();
        if (pending != null) {
            StoreTransaction kept = new StoreTransaction();
            StoreTransaction.CODEC.fromBytes(pending.value()).changes().stream()
                    .filter(c -> !c.prefix().equals(MonmapService.PREFIX))
                    .forEach(kept::add);
            change.put(
                    PersistentPaxosState.PREFIX,
                    Long.toString(pending.version()),
                    StoreTransaction.CODEC.toBytes(kept));
        }
        return change;
    }
}
