package io.spirula.erasure;

/** Creates the erasure codes of the {@code isa} plugin (Intel's ISA-L). Source: ErasureCodeIsa.cc. */
final class IsaPlugin {
    /** The size of every chunk is a multiple of this number of bytes. */
    private static final int ALIGNMENT = 32;

    private static final GaloisField FIELD = new GaloisField(8);

    private IsaPlugin() {}

    static ErasureCode create(ProfileParser profile) {
        String technique = profile.technique("reed_sol_van");
        boolean powers = technique.equals("reed_sol_van");
        if (!powers && !technique.equals("cauchy")) {
            throw new InvalidProfileException(
                    ProfileParser.ENOENT,
                    "technique=" + technique
                            + " is not a valid coding technique.  Choose one of the following: reed_sol_van,cauchy");
        }
        int k = profile.number("k", 7);
        int m = profile.number("m", 3);
        profile.checkCounts(k, m);
        if (powers) {
            checkPowers(profile, k, m);
        }
        profile.check();
        // The only coding chunk is the XOR of the data for either technique.
        GaloisMatrix matrix =
                powers || m == 1 ? CodingMatrices.powers(FIELD, k, m) : CodingMatrices.isaCauchy(FIELD, k, m);
        return new LinearCode(
                matrix, ChunkArithmetic.ofWords(FIELD), size -> ChunkSizeCalculator.aligned(size, k, ALIGNMENT));
    }

    /**
     * Checks that k and m are within the limits for which ISA-L's Vandermonde matrix is MDS, so that any k chunks
     * decode the others.
     */
    private static void checkPowers(ProfileParser profile, int k, int m) {
        int checked = Math.min(k, 32);
        profile.require(k <= 32, "Vandermonde: m=" + m + " should be less/equal than 32 : revert to k=32");
        profile.require(
                m <= 4, "Vandermonde: m=" + m + " should be less than 5 to guarantee an MDS codec: revert to m=4");
        if (m >= 4 && checked > 21) {
            profile.addError("Vandermonde: k=" + checked
                    + " should be less than 22 to guarantee an MDS codec with m=4: revert to k=21");
        }
    }
}
