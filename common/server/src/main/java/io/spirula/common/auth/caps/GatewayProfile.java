package io.spirula.common.auth.caps;

import static io.spirula.common.auth.caps.MonMgrCapGrant.command;
import static io.spirula.common.auth.caps.MonMgrCapGrant.service;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The grants of {@code profile rgw} at the monitors. A gateway's pools are those with the application {@code rgw}, so
 * the gateway may give that application only to pools with its standard names.
 */
public final class GatewayProfile {
    /** The name of the profile, and of the application of the gateway's pools. */
    public static final String NAME = "rgw";

    /** The grant to forbid a pool's deletion. The command's handler checks that the pool is the gateway's. */
    static final MonMgrCapGrant PROTECT_POOL =
            command("osd pool set", Map.of("var", equal("nodelete"), "val", equal("true")));

    /** The grant to register as a gateway, and to post crash reports. No command belongs to this service. */
    static final MonMgrCapGrant REPORT = service("rgw-reports", "w");

    private static final String CONTROL_POOL = "default.rgw.control";

    private static final ArgumentConstraint STANDARD_POOL = oneOf(
            ".rgw.root",
            "default.rgw.log",
            CONTROL_POOL,
            "default.rgw.meta",
            "default.rgw.buckets.index",
            "default.rgw.buckets.data");

    private static final ArgumentConstraint ABSENT = new ArgumentConstraint.Absent();

    /** The arguments with which a new pool could add CRUSH rules, or take PGs from other pools. */
    private static final List<String> LAYOUT_ARGUMENTS = List.of(
            "pgp_num",
            "pool_type",
            "erasure_code_profile",
            "rule",
            "expected_num_objects",
            "size",
            "pg_num_min",
            "pg_num_max",
            "autoscale_mode",
            "bulk",
            "target_size_bytes",
            "target_size_ratio");

    private GatewayProfile() {}

    static List<MonMgrCapGrant> grants() {
        Map<String, ArgumentConstraint> creation =
                new TreeMap<>(Map.of("pool", STANDARD_POOL, "pg_num", oneOf("8", "16", "32")));
        LAYOUT_ARGUMENTS.forEach(name -> creation.put(name, ABSENT));
        return List.of(
                REPORT,
                service("mon", "r"),
                service("osd", "r"),
                command("osd pool create", creation),
                command(
                        "osd pool application enable",
                        Map.of("pool", STANDARD_POOL, "app", equal(NAME), "yes_i_really_mean_it", ABSENT)),
                command(
                        "osd pool application set",
                        Map.of(
                                "pool",
                                equal(CONTROL_POOL),
                                "app",
                                equal(NAME),
                                "key",
                                equal("data_pool"),
                                "value",
                                new ArgumentConstraint.ValuePredicate(pool -> pool.matches("[\\w.-]{1,120}")))),
                command(
                        "osd pool application set",
                        Map.of(
                                "pool", equal(CONTROL_POOL),
                                "app", equal(NAME),
                                "key", equal("layout_done"),
                                "value",
                                        new ArgumentConstraint.ValuePredicate(
                                                number -> number.matches("[0-9]{1,18}")))),
                PROTECT_POOL);
    }

    private static ArgumentConstraint equal(String value) {
        return new ArgumentConstraint.Equal(value);
    }

    private static ArgumentConstraint oneOf(String... values) {
        return new ArgumentConstraint.ValuePredicate(Set.of(values)::contains);
    }
}
