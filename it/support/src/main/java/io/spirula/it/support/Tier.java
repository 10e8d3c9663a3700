package io.spirula.it.support;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;

/**
 * The JUnit tags that put a test into a tier, as in {@code @Tag(Tier.CI)}. A test without a tag is in the quick tier,
 * which {@code ./run-tests} runs.
 */
public final class Tier {
    /** The second tier, which {@code .ci/run} adds: tests that are slow, draw new seeds, or need root or a package. */
    public static final String CI = "ci";

    /** The tag of system tests. It says how a test runs, so such a test also needs the tag of a tier. */
    public static final String SYSTEM = "system";

    /**
     * The suites of the third tier. {@code ./run-tests --all} runs all of them, and {@code .ci/run} a slice. Each has a
     * row in {@code .ci/suites.tsv}, which describes it.
     */
    public static final class Nightly {
        public static final String ANSIBLE = "ansible";
        public static final String BROWSER = "browser";
        public static final String CEPH_18 = "ceph-18";
        public static final String CLIENTS = "clients";
        public static final String CONTAINERS = "containers";
        public static final String DETERMINISM = "determinism";
        public static final String FULL = "full";
        public static final String GUIDES = "guides";
        public static final String HOSTS = "hosts";
        public static final String IMPORTS = "imports";
        public static final String KAFKA = "kafka";
        public static final String KERNEL = "kernel";
        public static final String KUBERNETES = "kubernetes";
        public static final String LAKE = "lake";
        public static final String LAUNCHERS = "launchers";
        public static final String LIMITS = "limits";
        public static final String METRICS = "metrics";
        public static final String MOVES = "moves";
        public static final String PROGRAMS = "programs";
        public static final String QUICKSTART = "quickstart";
        public static final String RELEASE = "release";
        public static final String REPLICATION = "replication";
        public static final String RESCUE = "rescue";
        public static final String SEEDS = "seeds";
        public static final String SITE = "site";
        public static final String SITES = "sites";

        private Nightly() {}

        /** Returns the tags of all suites. */
        public static List<String> suites() {
            List<String> suites = new ArrayList<>();
            for (Field field : Nightly.class.getFields()) {
                try {
                    suites.add((String) field.get(null));
                } catch (IllegalAccessException e) {
                    throw new LinkageError(field + " is not accessible", e);
                }
            }
            return suites;
        }
    }

    private Tier() {}
}
