package io.spirula.it.erasure;

import io.spirula.erasure.ErasureCode;
import io.spirula.erasure.InvalidProfileException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A random valid profile for an object of random size. */
record RandomErasureProfile(Map<String, String> settings, ErasureCode code, int stripeUnit, int objectSize) {
    private static final int MAX_UNIT = 1 << 16;

    static RandomErasureProfile create(Random random) {
        String plugin = pick(random, "jerasure", "jerasure", "isa", "shec", "lrc", "clay");
        while (true) {
            Map<String, String> settings = settings(plugin, random);
            try {
                ErasureCode code = ErasureCode.of(settings);
                int unit = code.chunkSize(code.dataChunks() * (1 + random.nextInt(9000)));
                if (unit <= MAX_UNIT) {
                    int width = unit * code.dataChunks();
                    return new RandomErasureProfile(settings, code, unit, 1 + random.nextInt(3 * width));
                }
            } catch (InvalidProfileException e) {
                // Some combinations are not valid.
            }
        }
    }

    private static Map<String, String> settings(String plugin, Random random) {
        Map<String, String> settings = new TreeMap<>();
        int k = 2 + random.nextInt(10);
        int m = 1 + random.nextInt(5);
        settings.put("k", Integer.toString(k));
        settings.put("m", Integer.toString(m));
        settings.put("plugin", plugin);
        switch (plugin) {
            case "jerasure" -> jerasure(settings, random);
            case "isa" -> settings.put("technique", pick(random, "reed_sol_van", "cauchy"));
            case "shec" -> {
                settings.put("technique", pick(random, "single", "multiple"));
                settings.put("c", Integer.toString(1 + random.nextInt(m)));
            }
            // With l = k + m, upstream does not compute the coding chunks.
            case "lrc" -> settings.put("l", Integer.toString(Math.min(2 + random.nextInt(6), k + m - 1)));
            default -> {
                settings.put("d", Integer.toString(k + random.nextInt(m)));
                settings.put("scalar_mds", pick(random, "jerasure", "isa"));
            }
        }
        return settings;
    }

    private static void jerasure(Map<String, String> settings, Random random) {
        String technique = pick(
                random,
                "reed_sol_van",
                "reed_sol_r6_op",
                "cauchy_orig",
                "cauchy_good",
                "liberation",
                "blaum_roth",
                "liber8tion");
        settings.put("technique", technique);
        if (technique.startsWith("reed_sol")) {
            settings.put("w", pick(random, "8", "16", "32"));
        } else {
            settings.put("packetsize", Integer.toString(4 * (1 + random.nextInt(16))));
            if (!technique.equals("liber8tion")) {
                settings.put("w", Integer.toString(3 + random.nextInt(14)));
            }
        }
        if (technique.startsWith("lib") || technique.equals("blaum_roth") || technique.equals("reed_sol_r6_op")) {
            settings.put("m", "2");
        }
    }

    private static String pick(Random random, String... values) {
        return List.of(values).get(random.nextInt(values.length));
    }

    /** Returns the settings as {@code ceph-erasure-code-tool} takes them. */
    String text() {
        return settings.entrySet().stream()
                .map(e -> e.getKey() + "=" + e.getValue())
                .collect(Collectors.joining(","));
    }
}
