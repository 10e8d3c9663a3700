package io.spirula.simulator.nemesis;

import java.util.random.RandomGenerator;

/**
 * One kind of fault. It is injected at some moment of a run, uses only the random numbers of that injection, and ends
 * by itself after a while, or when all faults are healed.
 *
 * @param name the name on the command line
 * @param weight the relative frequency of the fault. Faults that help to expose the effects of others have a higher
 *     weight.
 */
public record Nemesis(String name, ReplicaImpact kind, int weight, FaultInjector fault) {
    /**
     * The effect of a fault on the replicas, which determines the faults that it can be combined with without data
     * loss. docs/internals/peering.md#the-fault-model has the rules.
     */
    public enum ReplicaImpact {
        /** A transient fault that leaves durable data intact, but may keep an OSD from taking part in writes. */
        TRANSIENT,
        /** A fault, or an administrator's command, during which all OSDs continue to take part in writes. */
        KEEPS_OSDS_UP,
        /**
         * A fault that leaves durable data intact, but makes OSDs drop requests, so that a client's later requests
         * overtake them.
         */
        DROPS_REQUESTS,
        /** A fault that moves data to other OSDs, which all continue to take part in writes. */
        MOVES_DATA,
        /** An operator who erases the disks that the cluster calls unneeded. That is fair unless there is damage. */
        REPLACES_DISKS,
        /** A fault that damages one copy or shard of some objects, which nobody notices before it is used. */
        DAMAGES_OBJECTS,
        /** A fault after which all of one OSD's replicas may be lost or old. */
        DAMAGES_DISK;

        public boolean damages() {
            return this == DAMAGES_OBJECTS || this == DAMAGES_DISK;
        }
    }

    /** Injects one fault into a simulated cluster. */
    public interface FaultInjector {
        void inject(FaultContext context, RandomGenerator random);
    }
}
