package io.spirula.simulator.run;

import java.util.List;
import java.util.Locale;

/** The numeric settings of a run, in the order in which they are printed. */
enum RunOption {
    OSDS(false),
    MONITORS(false),
    CLIENTS(false),
    OBJECTS(false),
    /** The number of operations of each client. */
    OPERATIONS(false),
    /** The number of fault injections. */
    FAULTS(false),
    /** The number of clients that watch objects and notify each other. */
    WATCHERS(true),
    /** The number of clients with short deadlines. */
    HASTY(true),
    /** The number of hosts that the OSDs share, and by which replicas are separated. 0 means one host for each OSD. */
    HOSTS(true),
    /** The number of clients that take snapshots of objects. */
    SNAPSHOTS(true),
    /** 1 if the pool has events, 0 if not. */
    EVENTS(true),
    /** 1 if the pool is erasure-coded, 0 if it is replicated. */
    ERASURE(true),
    /** The number of an erasure-coded pool's {@link ErasureProfileChoice.Plugin}. */
    PLUGIN(false),
    DATA_SHARDS(false),
    CODING_SHARDS(false),
    /** 1 if clients call object classes, 0 if not. */
    CALLS(true),
    /** 1 if clients copy objects with copy-from, 0 if not. */
    COPIES(true),
    GATEWAYS(false),
    /** The number of times that the S3 data moves to another pool; none by default. */
    MIGRATIONS(false),

    /** The number of {@link SimMachines}, from 1 to 3; none by default. */
    MACHINES(false),
    /** The index of the OSDs' store in {@link #STORES}. */
    STORE(true);

    static final List<String> STORES = List.of("memory", "real");

    private final boolean mayBeZero;

    RunOption(boolean mayBeZero) {
        this.mayBeZero = mayBeZero;
    }

    boolean isLeftToTheSeed(int value) {
        return mayBeZero ? value < 0 : value == 0;
    }

    /** Formats a value of this setting for the command line. */
    String text(int value) {
        return this == STORE ? STORES.get(value) : Integer.toString(value);
    }

    String option() {
        return "--" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
