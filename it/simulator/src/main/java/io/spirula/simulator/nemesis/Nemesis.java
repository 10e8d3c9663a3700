package io.spirula.simulator.nemesis;

import java.util.random.RandomGenerator;

/**
 * One kind of fault. It strikes at some moment of a run, uses only the random numbers of that strike, and ends by
 * itself after a while, or when all faults are ended.
 *
 * @param name the name on the command line
 * @param weight how often the fault is chosen. Faults that make others' consequences likelier have a higher weight.
 */
public record Nemesis(String name, Kind kind, int weight, Fault fault) {
    /**
     * The effect of a strike on the copies of the data, which determines the strikes that it can be combined with
     * without a loss of data.
     */
    public enum Kind {
        /** Durable data remains where it is. */
        PASSING,
        /** Durable data remains where it is, but OSDs drop requests, so that a client's later ones overtake them. */
        DROPS_REQUESTS,
        /**
         * Data moves to other OSDs. Not allowed while a copy is damaged, because the remaining copies are needed where
         * they are.
         */
        MOVES_DATA,
        /**
         * One OSD's copies are lost, old or damaged. All others must be complete, which is certain only when the
         * cluster is clean, and no other OSD may be affected until it is clean again.
         */
        DAMAGES_COPIES
    }

    /** Carries out one strike. */
    public interface Fault {
        void strike(Stage stage, RandomGenerator random);
    }
}
