package io.spirula.crush;

import static io.spirula.crush.BucketAlgorithm.LIST;
import static io.spirula.crush.BucketAlgorithm.STRAW;
import static io.spirula.crush.BucketAlgorithm.STRAW2;
import static io.spirula.crush.BucketAlgorithm.TREE;
import static io.spirula.crush.BucketAlgorithm.UNIFORM;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The tunables: parameters of the CRUSH algorithm that belong to a map.
 *
 * @param chooseLocalTries the number of retries in the same bucket after a collision
 * @param chooseLocalFallbackTries the number of retries in the same bucket by permutation
 * @param chooseTotalTries the number of retries from the bucket that the rule took
 * @param chooseleafDescendOnce 1 if a failed search for a device retries from the bucket that the rule took, instead of
 *     below the chosen bucket
 * @param chooseleafVaryR how the number of the attempt influences the choice of a device below a bucket (0: not at all)
 * @param chooseleafStable 1 if the choice of a device by a chooseleaf firstn step does not depend on the position in
 *     the result
 * @param strawCalcVersion the version of the algorithm that computes the straw lengths of a straw bucket
 * @param allowedBucketAlgs one bit (1 &lt;&lt; code) for each algorithm that new buckets may have
 * @param msrDescents how often a multi-step retry rule descends from the bucket that it took
 * @param msrCollisionTries how often a choosemsr step tries to find an item that is not in use
 */
public record Tunables(
        int chooseLocalTries,
        int chooseLocalFallbackTries,
        int chooseTotalTries,
        int chooseleafDescendOnce,
        int chooseleafVaryR,
        int chooseleafStable,
        int strawCalcVersion,
        int allowedBucketAlgs,
        int msrDescents,
        int msrCollisionTries) {
    static final int LEGACY_ALGS = UNIFORM.bit() | LIST.bit() | STRAW.bit();
    private static final int STRAW2_ALGS = LEGACY_ALGS | STRAW2.bit();
    /** The value of msr_descents and msr_collision_tries in all profiles, and in maps of releases without them. */
    static final int DEFAULT_MSR_TRIES = 100;

    /** The names of the CRUSH tunables. */
    public enum Name {
        CHOOSE_LOCAL_TRIES,
        CHOOSE_LOCAL_FALLBACK_TRIES,
        CHOOSE_TOTAL_TRIES,
        CHOOSELEAF_DESCEND_ONCE,
        CHOOSELEAF_VARY_R,
        CHOOSELEAF_STABLE,
        STRAW_CALC_VERSION,
        ALLOWED_BUCKET_ALGS,
        MSR_DESCENTS,
        MSR_COLLISION_TRIES;

        /** Returns the tunable with a name of the text form, such as {@code choose_total_tries}. */
        public static Optional<Name> ofLabel(String label) {
            return Arrays.stream(values())
                    .filter(n -> n.name().toLowerCase(Locale.ROOT).equals(label))
                    .findFirst();
        }
    }

    /** Ceph's named sets of tunables. */
    public enum Profile {
        LEGACY,
        ARGONAUT,
        BOBTAIL,
        FIREFLY,
        HAMMER,
        JEWEL,
        OPTIMAL,
        DEFAULT;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        public static Optional<Profile> ofLabel(String label) {
            return Arrays.stream(values()).filter(p -> p.label().equals(label)).findFirst();
        }
    }

    /** Returns the values that apply if an encoded map has no tunables. */
    public static Tunables legacy() {
        return new Tunables(2, 5, 19, 0, 0, 0, 0, LEGACY_ALGS, DEFAULT_MSR_TRIES, DEFAULT_MSR_TRIES);
    }

    /** Returns the tunables of a new map: the jewel profile. */
    public static Tunables defaults() {
        return new Tunables(0, 0, 50, 1, 1, 1, 1, STRAW2_ALGS, DEFAULT_MSR_TRIES, DEFAULT_MSR_TRIES);
    }

    /**
     * Returns the tunables of a profile. Keeps this map's straw_calc_version, except for the profiles legacy, optimal
     * and default.
     */
    public Tunables with(Profile profile) {
        int msr = DEFAULT_MSR_TRIES;
        return switch (profile) {
            case LEGACY -> legacy();
            case OPTIMAL, DEFAULT -> defaults();
            case ARGONAUT -> new Tunables(2, 5, 19, 0, 0, 0, strawCalcVersion, LEGACY_ALGS, msr, msr);
            case BOBTAIL -> new Tunables(0, 0, 50, 1, 0, 0, strawCalcVersion, LEGACY_ALGS, msr, msr);
            case FIREFLY -> new Tunables(0, 0, 50, 1, 1, 0, strawCalcVersion, LEGACY_ALGS, msr, msr);
            case HAMMER -> new Tunables(0, 0, 50, 1, 1, 0, strawCalcVersion, STRAW2_ALGS, msr, msr);
            case JEWEL -> new Tunables(0, 0, 50, 1, 1, 1, strawCalcVersion, STRAW2_ALGS, msr, msr);
        };
    }

    /** Returns a copy with one tunable changed. The value is truncated to the width of Ceph's field. */
    public Tunables with(Name name, int n) {
        return new Tunables(
                name == Name.CHOOSE_LOCAL_TRIES ? n : chooseLocalTries,
                name == Name.CHOOSE_LOCAL_FALLBACK_TRIES ? n : chooseLocalFallbackTries,
                name == Name.CHOOSE_TOTAL_TRIES ? n : chooseTotalTries,
                name == Name.CHOOSELEAF_DESCEND_ONCE ? (n != 0 ? 1 : 0) : chooseleafDescendOnce,
                name == Name.CHOOSELEAF_VARY_R ? n & 0xff : chooseleafVaryR,
                name == Name.CHOOSELEAF_STABLE ? n & 0xff : chooseleafStable,
                name == Name.STRAW_CALC_VERSION ? n & 0xff : strawCalcVersion,
                name == Name.ALLOWED_BUCKET_ALGS ? n : allowedBucketAlgs,
                name == Name.MSR_DESCENTS ? n : msrDescents,
                name == Name.MSR_COLLISION_TRIES ? n : msrCollisionTries);
    }

    /** Returns the newest named profile that is equal to these tunables, straw_calc_version aside. */
    public Optional<Profile> profile() {
        return Stream.of(Profile.JEWEL, Profile.HAMMER, Profile.FIREFLY, Profile.BOBTAIL, Profile.ARGONAUT)
                .filter(profile -> with(profile).equals(this))
                .findFirst();
    }

    /** Returns the best allowed algorithm. Buckets that are created without naming an algorithm get this one. */
    public Optional<BucketAlgorithm> defaultAlgorithm() {
        return Stream.of(STRAW2, STRAW, TREE, LIST, UNIFORM)
                .filter(algorithm -> (allowedBucketAlgs & algorithm.bit()) != 0)
                .findFirst();
    }
}
