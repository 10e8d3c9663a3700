package io.spirula.crush.text;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One statement of a map's text form. Numbers are kept as text, because Ceph converts them later and lets them
 * overflow.
 */
public sealed interface CrushStatement {
    record Tunable(String name, String value) implements CrushStatement {}

    record Device(String id, String name, @Nullable String deviceClass) implements CrushStatement {}

    record BucketTypeDefinition(String id, String name) implements CrushStatement {}

    record BucketDefinition(
            String type, String name, List<BucketId> ids, String algorithm, List<String> hashes, List<BucketItem> items)
            implements CrushStatement {}

    record BucketId(String id, @Nullable String deviceClass) {}

    record BucketItem(
            String name, @Nullable String weight, @Nullable String position) {}

    /**
     * The definition of a rule.
     *
     * @param name the rule's name; empty if it has none
     */
    record RuleDefinition(String name, String id, String type, String minSize, String maxSize, List<Step> steps)
            implements CrushStatement {}

    sealed interface Step {
        record Take(String item, @Nullable String deviceClass) implements Step {}

        record SetTunableStep(String what, String value) implements Step {
            /** The names of the {@code set_*} rule steps, in the order of their consecutive op codes. */
            public static final List<String> NAMES = List.of(
                    "set_choose_tries",
                    "set_chooseleaf_tries",
                    "set_choose_local_tries",
                    "set_choose_local_fallback_tries",
                    "set_chooseleaf_vary_r",
                    "set_chooseleaf_stable",
                    "set_msr_descents",
                    "set_msr_collision_tries");
        }

        record Choose(boolean leaf, boolean firstn, String count, String type) implements Step {}

        /** A choosemsr step. The type of its rule decides whether the result is firstn or indep. */
        record ChooseMsr(String count, String type) implements Step {}

        record Emit() implements Step {}
    }

    record ChooseArgsDefinition(String pool, List<ChooseArgDefinition> args) implements CrushStatement {}

    record ChooseArgDefinition(
            String bucketId,
            @Nullable List<List<String>> weightSet,
            @Nullable List<String> ids) {}
}
