package io.spirula.erasure;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Creates coupled-layer codes. Source: ErasureCodeClay.cc. */
final class ClayPlugin {
    private static final int MAX_CHUNKS = 254;

    /** The limit of a code's smallest stripe, to which every object is padded: Ceph's default osd_max_object_size. */
    private static final int MAX_STRIPE_BYTES = 128 << 20;

    private static final Map<String, List<String>> TECHNIQUES = Map.of(
            "jerasure", List.of("reed_sol_van", "reed_sol_r6_op", "cauchy_orig", "cauchy_good", "liber8tion"),
            "isa", List.of("reed_sol_van", "cauchy"),
            "shec", List.of("single", "multiple"));

    private static final Map<String, String> SHOWN_TECHNIQUES = Map.of(
            "jerasure", " reed_sol_van', 'reed_sol_r6_op','cauchy_orig','cauchy_good','liber8tion'",
            "isa", "'reed_sol_van','cauchy'",
            "shec", "'single','multiple'");

    private ClayPlugin() {}

    static ErasureCode create(ProfileParser profile) {
        int k = profile.number("k", 4);
        int m = profile.number("m", 2);
        profile.checkCounts(k, m);
        int d = profile.number("d", k + m - 1);
        Map<String, String> inner = innerProfile(profile);
        if (inner.isEmpty()) {
            profile.check();
        }
        profile.require(
                d >= k && d <= k + m - 1, "value of d " + d + " must be within [ " + k + "," + (k + m - 1) + "]");
        profile.check();
        ClayNodeGrid grid = new ClayNodeGrid(k, m, d);
        if (grid.nodes() > MAX_CHUNKS) {
            throw new InvalidProfileException(ProfileParser.EINVAL, "k+m=" + (k + m) + " is too large");
        }
        ErasureCode planeCode = create(inner, grid.nodes() - m, m);
        ErasureCode pairCode = create(inner, 2, 2);
        if (Math.pow(grid.width(), grid.rows()) * k * pairCode.chunkSize(1) > MAX_STRIPE_BYTES) {
            throw new InvalidProfileException(
                    ProfileParser.EINVAL,
                    "k=%d m=%d d=%d needs %d^%d sub-chunks, which make a stripe larger than %d MiB"
                            .formatted(k, m, d, grid.width(), grid.rows(), MAX_STRIPE_BYTES >> 20));
        }
        return new ClayCode(grid, planeCode, pairCode);
    }

    private static ErasureCode create(Map<String, String> profile, int k, int m) {
        Map<String, String> complete = new TreeMap<>(profile);
        complete.put("k", Integer.toString(k));
        complete.put("m", Integer.toString(m));
        return ErasureCode.of(complete);
    }

    /**
     * Returns the profile (plugin and technique) of the scalar MDS codes on which the Clay code builds, or an empty map
     * if it is invalid.
     */
    private static Map<String, String> innerProfile(ProfileParser profile) {
        String plugin = nonEmpty(profile.get("scalar_mds"), "jerasure");
        List<String> techniques = TECHNIQUES.get(plugin);
        if (techniques == null) {
            // Ceph's message does not have the name.
            profile.addError("scalar_mds is not currently supported, use one of 'jerasure', 'isa', 'shec'");
            return Map.of();
        }
        String technique = nonEmpty(profile.get("technique"), techniques.getFirst());
        if (!techniques.contains(technique)) {
            profile.addError(
                    "technique " + technique + "is not currently supported, use one of" + SHOWN_TECHNIQUES.get(plugin));
            return Map.of();
        }
        return plugin.equals("shec")
                ? Map.of("plugin", plugin, "technique", technique, "c", "2")
                : Map.of("plugin", plugin, "technique", technique);
    }

    private static String nonEmpty(@org.jspecify.annotations.Nullable String text, String fallback) {
        return text == null || text.isEmpty() ? fallback : text;
    }
}
