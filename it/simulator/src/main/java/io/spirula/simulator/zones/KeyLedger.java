package io.spirula.simulator.zones;

import io.spirula.simulator.Simulation;
import io.spirula.simulator.SimulationFailure;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The record of what the clients and the operator have done to one key, from which the checker knows what to expect.
 */
final class KeyLedger {
    private static final int SHOWN_LINES = 150;

    /** A write that has or may have made a version. */
    record Write(String label, boolean isTagged) {}

    final String key;
    final List<Write> writes = new ArrayList<>();

    /** The versions from before the first configuration. */
    final Set<BucketClient.Listed> existing = new HashSet<>();

    /** Whether a version may have been deleted or replaced. */
    boolean hasRemovals;

    /** Whether a version may have been removed while no rule asked to replicate that. */
    boolean mayKeepRemoved;

    /** Whether the newest version may have been deleted since the last acknowledged write. */
    boolean mayLackNewest;

    /** Whether a version may have been selected only after a newer one was sent, which then has to be sent again. */
    boolean maySelectLate;

    boolean hasTagEdits;

    /** Whether the backup of the source has unsent changes, and removals, of this key. */
    boolean hasRemovalsInBackup;

    Instant backupTime = Instant.EPOCH;

    /** Whether the sender has started anew without the records of the copies. */
    boolean hasLostRecords;

    private final Simulation simulation;
    private final List<String> lines = new ArrayList<>();

    KeyLedger(Simulation simulation, String key) {
        this.simulation = simulation;
        this.key = key;
    }

    /** Adds a line to the history that a failure shows. */
    void note(String line) {
        lines.add(simulation.nowNanos() / 1_000_000 + " ms: " + line);
    }

    /** Returns the end of a version id. */
    static String brief(String id) {
        return "#" + id.substring(Math.max(0, id.length() - 4));
    }

    /** Fails the run with the key's history, unless a condition holds. */
    void require(boolean condition, Supplier<String> failure) {
        if (!condition) {
            throw failure(failure.get());
        }
    }

    SimulationFailure failure(String what) {
        List<String> last = lines.subList(Math.max(0, lines.size() - SHOWN_LINES), lines.size());
        return new SimulationFailure("the replica of " + key + " " + what + "\n  " + String.join("\n  ", last));
    }
}
