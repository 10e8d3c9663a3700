package io.spirula.mgr.plan;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.crush.CrushEditor;
import io.spirula.crush.CrushMap;
import io.spirula.crush.Rule;
import io.spirula.crush.RuleStep;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The CRUSH rules through which a pool goes while its cluster grows, from the weakest to the strongest. */
enum FailureDomain {
    /** Each copy or shard is on another disk. */
    OSD,
    /** A host has at most two shards. The rule is no multi-step retry rule, which clients before squid cannot use. */
    HOST_PAIRS,
    /** Each copy or shard is on another host. */
    HOST;

    static final String ROOT = "default";

    /** Returns the failure domain of a rule, or nothing if the operator has given the rule another form. */
    static Optional<FailureDomain> of(CrushMap crush, int ruleId) {
        Rule rule = crush.rule(ruleId);
        return rule == null || crush.itemId(ROOT) == null
                ? Optional.empty()
                : Stream.of(values())
                        .filter(domain ->
                                domain.steps(crush, rule.type() == Rule.ERASURE).equals(withoutTries(rule)))
                        .findFirst();
    }

    /**
     * Returns the strongest failure domain that places all copies or shards of a pool.
     *
     * @param hosts the number of working OSDs on each host that has any
     */
    static FailureDomain strongest(Layout pool, Collection<Long> hosts) {
        if (hosts.size() >= Math.max(2, pool.size())) {
            return HOST;
        }
        boolean pairsFit = hosts.size() >= 3 && 2 * hosts.size() >= pool.size() && Collections.min(hosts) >= 2;
        return pool.isErasure() && pool.m() >= 2 && pairsFit ? HOST_PAIRS : OSD;
    }

    /** Returns the number of a rule with this failure domain, if the map has one. */
    Optional<Integer> findRule(CrushMap crush, boolean isErasure) {
        return crush.ruleNames().keySet().stream()
                .filter(id ->
                        withoutTries(Objects.requireNonNull(crush.rule(id))).equals(steps(crush, isErasure)))
                .findFirst();
    }

    /** Returns the command that adds such a rule. It fails if the CRUSH map has changed meanwhile. */
    ClusterCommand addRule(OsdMap map, boolean isErasure) {
        CrushMap crush = map.crushMap();
        int id = IntStream.iterate(0, next -> next + 1)
                .filter(free -> crush.rule(free) == null && !crush.rulesetExists(free))
                .findFirst()
                .orElseThrow();
        String name = (isErasure ? "erasure_by_" : "replicated_by_") + name().toLowerCase(Locale.ROOT);
        CrushEditor editor = new CrushEditor(crush);
        editor.addRule(
                id,
                crush.ruleId(name) < 0 ? name : name + "_" + id,
                new Rule(id, isErasure ? Rule.ERASURE : Rule.REPLICATED, 1, 127, steps(crush, isErasure)));
        return setCrushMap(map, editor);
    }

    /** Returns the command that gives a rule that many tries, unless it has them. Complete PGs stay where they are. */
    static Optional<ClusterCommand> raiseTries(OsdMap map, int ruleId, int tries) {
        CrushMap crush = map.crushMap();
        Rule rule = Objects.requireNonNull(crush.rule(ruleId));
        int present = rule.steps().stream()
                .filter(step -> step.op() == RuleStep.SET_CHOOSE_TRIES)
                .mapToInt(RuleStep::arg1)
                .findFirst()
                .orElse(crush.tunables().chooseTotalTries());
        if (present >= tries) {
            return Optional.empty();
        }
        List<RuleStep> steps = new ArrayList<>(withoutTries(rule));
        steps.addFirst(RuleStep.set(RuleStep.SET_CHOOSE_TRIES, Math.ceilDiv(tries, 100) * 100));
        CrushEditor editor = new CrushEditor(crush);
        editor.removeRule(ruleId);
        editor.addRule(
                ruleId,
                crush.ruleName(ruleId),
                new Rule(rule.ruleset(), rule.type(), rule.minSize(), rule.maxSize(), steps));
        return Optional.of(setCrushMap(map, editor));
    }

    private static List<RuleStep> withoutTries(Rule rule) {
        return rule.steps().stream()
                .filter(step -> step.op() != RuleStep.SET_CHOOSE_TRIES)
                .toList();
    }

    private static ClusterCommand setCrushMap(OsdMap map, CrushEditor editor) {
        return ClusterCommand.of("osd setcrushmap", "prior_version", map.crushVersion())
                .withInput(Bytes.wrap(editor.build().encode()));
    }

    private List<RuleStep> steps(CrushMap crush, boolean isErasure) {
        int host = crush.typeId("host");
        int choose = isErasure ? RuleStep.CHOOSE_INDEP : RuleStep.CHOOSE_FIRSTN;
        int chooseLeaf = isErasure ? RuleStep.CHOOSELEAF_INDEP : RuleStep.CHOOSELEAF_FIRSTN;
        List<RuleStep> steps = new ArrayList<>();
        if (isErasure) {
            steps.add(RuleStep.set(RuleStep.SET_CHOOSELEAF_TRIES, 5));
        }
        steps.add(RuleStep.take(Objects.requireNonNull(crush.itemId(ROOT))));
        steps.addAll(
                switch (this) {
                    case OSD -> List.of(RuleStep.choose(choose, 0, 0));
                    case HOST_PAIRS -> List.of(RuleStep.choose(choose, 0, host), RuleStep.choose(choose, 2, 0));
                    case HOST -> List.of(RuleStep.choose(chooseLeaf, 0, host));
                });
        steps.add(RuleStep.emit());
        return steps;
    }
}
