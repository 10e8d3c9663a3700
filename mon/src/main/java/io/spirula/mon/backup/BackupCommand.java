package io.spirula.mon.backup;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.types.Errno;
import io.spirula.mon.auth.AuthService;
import io.spirula.mon.osdmap.OsdmapHistoryRebuilder;
import io.spirula.mon.osdmap.OsdmapService;
import io.spirula.mon.paxos.PersistentPaxosState;
import io.spirula.mon.quorum.StoreSync;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreTransaction;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The command {@code mon backup}, which returns a backup of the monitor store. A backup contains all secrets, so the
 * command requires write caps for {@code auth}. As a write command it also runs on the leader between two commits,
 * while the store does not change.
 *
 * <p>All store prefixes are copied unless they are known to be useless, so that no service is forgotten.
 */
public record BackupCommand(KeyValueStore store, OsdmapService osdmap, Clock clock) {
    /**
     * The maximum number of OSD map epochs in a backup. A few suffice, because a restore collects the maps from the
     * OSDs. The backup's maps are needed only for epochs that the OSDs missed while they were down.
     */
    private static final int EPOCHS_MAX = 500;

    public CommandHandlerResult handle(CommandInvocation call) {
        MonStoreBackup backup = take();
        return CommandHandlerResult.output(store.sealBackup(backup.encode())).withText(backup.toString());
    }

    private MonStoreBackup take() {
        OsdmapHistoryRebuilder history = new OsdmapHistoryRebuilder(store);
        int newest = osdmap.map().epoch();
        long oldest = Math.max(osdmap.firstCommitted(), newest - EPOCHS_MAX);
        ArrayDeque<Bytes> increments = new ArrayDeque<>();
        long bytes = 0;
        int first = newest;
        for (; first > oldest && bytes < MonStoreBackup.BYTES_MAX / 4; first--) {
            increments.addFirst(history.increment(first));
            bytes += increments.getFirst().size();
        }
        Bytes firstMap = history.full(first);
        KeyCollector copy = new KeyCollector(bytes + firstMap.size());
        for (String from = ""; from != null; from = copy.resumeAt) {
            copy.resumeAt = null;
            store.scanAll(from, "", copy);
        }
        return new MonStoreBackup(
                osdmap.map().fsid(), clock.now(), newest, firstMap, List.copyOf(increments), copy.keys);
    }

    /**
     * Collects the monitor store's keys for a backup. Ends the scan at a large prefix that backups omit, such as the
     * Paxos log, and records where the next scan must resume to skip that prefix.
     */
    private static final class KeyCollector implements KeyValueStore.Visitor {
        /** The encoding overhead per store key in bytes, rounded up. */
        private static final int FRAMING = 32;

        private final StoreTransaction keys = new StoreTransaction();
        private long bytes;
        private @Nullable String resumeAt;

        KeyCollector(long bytes) {
            this.bytes = bytes;
        }

        @Override
        public boolean visit(String prefix, String key, Bytes value) {
            if (prefix.equals(PersistentPaxosState.PREFIX) || OsdmapHistoryRebuilder.isRebuilt(prefix)) {
                resumeAt = prefix + "\1";
                return false;
            }
            if (!StoreSync.isOwn(prefix, key) && !AuthService.isShortLived(prefix, key)) {
                keys.put(prefix, key, value);
                bytes += FRAMING + prefix.length() + Bytes.of(key).size() + value.size();
            }
            if (bytes > MonStoreBackup.BYTES_MAX - FRAMING * EPOCHS_MAX) {
                throw new CommandException(
                        Errno.EFBIG,
                        "the monitors' data exceeds the " + (MonStoreBackup.BYTES_MAX >> 20)
                                + " MiB of a backup: remove large values that 'ceph config-key ls' shows");
            }
            return true;
        }
    }
}
