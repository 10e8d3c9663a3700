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
     * loss.
     */
    public enum ReplicaImpact {
        /** A transient fault that neither moves nor damages durable data. */
        TRANSIENT,
        /**
         * A fault that leaves durable data intact, but makes OSDs drop requests, so that a client's later requests
         * overtake them.
         */
        DROPS_REQUESTS,
        /**
         * A fault that moves data to other OSDs. Not allowed while a replica is damaged, because the remaining replicas
         * are needed where they are.
         */
        MOVES_DATA,
        /**
         * A fault after which one OSD's replicas are lost, old or damaged. All others must be complete, which is
         * certain only when the cluster is clean, and no other OSD may be affected until it is clean again.
         */
        DAMAGES_REPLICAS
    }

    /** Injects one fault into a simulated cluster. */
    public interface FaultInjector {
        void inject(FaultContext context, RandomGenerator random);
    }
}
