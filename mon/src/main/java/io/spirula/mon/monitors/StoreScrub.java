package io.spirula.mon.monitors;

import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.control.CommandCatalog;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.types.Errno;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreFailure;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;

/**
 * The command {@code mon scrub}, which verifies the checksums of the leader's store by reading all of it. Reads a
 * limited number of keys in each turn of the reactor, and reports the result to the cluster log. Unlike Ceph, does not
 * compare the monitors' stores. Source: mon/Monitor.cc, Monitor::scrub.
 */
public final class StoreScrub {
    private final KeyValueStore store;
    private final Executor reactor;
    private final BiConsumer<LogEntry.Level, String> log;
    private final int keysPerBatch;
    private final TreeMap<String, Long> keys = new TreeMap<>();
    private String nextPrefix = "";
    private String nextKey = "";
    private boolean running;

    /**
     * Creates the scrub of a monitor's store.
     *
     * @param keysPerBatch the number of keys to read in a turn of the reactor. Ceph: mon_scrub_max_keys
     */
    public StoreScrub(KeyValueStore store, Executor reactor, BiConsumer<LogEntry.Level, String> log, int keysPerBatch) {
        this.store = store;
        this.reactor = reactor;
        this.log = log;
        this.keysPerBatch = Math.max(1, keysPerBatch);
    }

    public void register(CommandCatalog commands) {
        commands.on("mon scrub", c -> begin());
    }

    CommandHandlerResult begin() {
        if (running) {
            return CommandHandlerResult.refused(Errno.EBUSY, "a scrub is already in progress");
        }
        running = true;
        keys.clear();
        nextPrefix = "";
        nextKey = "";
        reactor.execute(this::step);
        return CommandHandlerResult.text("");
    }

    private void step() {
        int[] read = {0};
        try {
            store.scanAll(nextPrefix, nextKey, (prefix, key, value) -> visit(prefix, key, read));
        } catch (StoreFailure e) {
            running = false;
            log.accept(LogEntry.Level.ERROR, "scrub: " + e.getMessage());
            return;
        }
        if (read[0] > keysPerBatch) {
            reactor.execute(this::step);
            return;
        }
        running = false;
        log.accept(LogEntry.Level.DEBUG, "scrub ok: keys " + keys);
    }

    /** Counts a store key. Returns false if the batch is full, and remembers the key as the start of the next batch. */
    private boolean visit(String prefix, String key, int[] read) {
        if (++read[0] > keysPerBatch) {
            nextPrefix = prefix;
            nextKey = key;
            return false;
        }
        keys.merge(prefix, 1L, Long::sum);
        return true;
    }
}
