package io.spirula.mgr.plan;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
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

/**
 * The form of a CRUSH rule through which a pool goes while its cluster grows. None is a multi-step retry rule, which
 * clients before squid cannot use.
 *
 * @param perHost the most copies or shards on one host. Each is on another disk.
 * @param hosts the number of hosts that get that many; 0 for as many as the pool needs
 */
record FailureDomain(int perHost, int hosts) {
    /** Each copy or shard is on another disk, and all may be on one host. */
    static final FailureDomain OSD = new FailureDomain(Integer.MAX_VALUE, 0);

    /** Each copy or shard is on another host. */
    static final FailureDomain HOST = new FailureDomain(1, 0);

    static final FailureDomain HOST_PAIRS = new FailureDomain(2, 0);

    static final String ROOT = "default";

    /** Returns the failure domain of a rule, or nothing if the operator has given the rule another form. */
    static Optional<FailureDomain> of(CrushMap crush, int ruleId) {
        Rule rule = crush.rule(ruleId);
        if (rule == null || crush.itemId(ROOT) == null || withoutTries(rule).size() < 3) {
            return Optional.empty();
        }
        Medium medium = Medium.of(crush, ruleId);
        List<RuleStep> last = withoutTries(rule).reversed();
        return Stream.of(
                        OSD,
                        HOST,
                        new FailureDomain(last.get(1).arg1(), last.get(2).arg1()))
                .filter(domain -> domain.perHost > 0
                        && domain.steps(crush, medium, rule.type() == Rule.ERASURE)
                                .equals(withoutTries(rule)))
                .findFirst();
    }

    /**
     * Returns the failure domain that spreads a pool's copies or shards most evenly over the hosts, or {@link #OSD} if
     * none lets the pool survive the loss of a host.
     *
     * @param hosts the number of working OSDs on each host that has any
     */
    static FailureDomain strongest(Layout pool, Collection<Long> hosts) {
        FailureDomain even = evenly(pool, hosts);
        return even.perHost <= Math.max(1, pool.m()) ? even : OSD;
    }

    /** Returns the failure domain with the fewest copies or shards on one host that places them all. */
    static FailureDomain evenly(Layout pool, Collection<Long> hosts) {
        if (hosts.size() < 2) {
            return OSD;
        }
        int perHost = Math.ceilDiv(pool.size(), hosts.size());
        if (perHost == 1) {
            return HOST;
        }
        if (!pool.isErasure()) {
            return HOST_PAIRS.places(hosts) >= pool.size() ? HOST_PAIRS : OSD;
        }
        // A shard's position belongs to its host, so any host that CRUSH draws must have enough disks.
        return Collections.min(hosts) >= perHost ? new FailureDomain(perHost, Math.ceilDiv(pool.size(), perHost)) : OSD;
    }

    /** Returns the number of copies or shards for which some hosts have a place. */
    long places(Collection<Long> osds) {
        return osds.stream().mapToLong(count -> Math.min(count, perHost)).sum();
    }

    /** Returns whether some hosts have a place for each copy or shard of a pool, whichever CRUSH draws. */
    boolean fits(Collection<Long> osds, PgPool pool) {
        return places(osds) >= pool.size() && (hosts == 0 || Collections.min(osds) >= perHost);
    }

    boolean isStrongerThan(FailureDomain other) {
        return perHost < other.perHost;
    }

    /** Returns the name in the names of rules, and in the records. */
    String name() {
        return equals(OSD)
                ? "OSD"
                : equals(HOST) ? "HOST" : equals(HOST_PAIRS) ? "HOST_PAIRS" : "HOSTS_" + hosts + "X" + perHost;
    }

    /** Returns the command that adds or adapts such a rule, unless a pool of that size can use it. */
    Optional<ClusterCommand> prepare(ClusterState state, Medium medium, boolean isErasure, int size) {
        OsdMap map = state.map();
        return findRule(map.crushMap(), medium, isErasure)
                .map(rule -> widen(map, rule, size)
                        .or(() -> raiseTries(map, rule, HostWeights.of(state).tries(this, size))))
                .orElseGet(() -> Optional.of(addRule(map, medium, isErasure)));
    }

    /** Returns the command that lets a rule serve a pool of that size. That of an erasure code ends at the code's. */
    private static Optional<ClusterCommand> widen(OsdMap map, int rule, int size) {
        if (Objects.requireNonNull(map.crushMap().rule(rule)).maxSize() >= size) {
            return Optional.empty();
        }
        CrushEditor editor = new CrushEditor(map.crushMap());
        editor.setRuleMaxSize(rule, size);
        return Optional.of(setCrushMap(map, editor));
    }

    /** Returns the name of the rule that {@link #prepare} has made. */
    String ruleName(CrushMap crush, Medium medium, boolean isErasure) {
        return String.valueOf(crush.ruleName(findRule(crush, medium, isErasure).orElseThrow()));
    }

    /** Returns the number of a rule with this failure domain, if the map has one. */
    Optional<Integer> findRule(CrushMap crush, Medium medium, boolean isErasure) {
        return crush.ruleNames().keySet().stream()
                .filter(id ->
                        withoutTries(Objects.requireNonNull(crush.rule(id))).equals(steps(crush, medium, isErasure)))
                .findFirst();
    }

    /** Returns the command that adds such a rule. It fails if the CRUSH map has changed meanwhile. */
    ClusterCommand addRule(OsdMap map, Medium medium, boolean isErasure) {
        CrushMap crush = map.crushMap();
        int id = IntStream.iterate(0, next -> next + 1)
                .filter(free -> crush.rule(free) == null && !crush.rulesetExists(free))
                .findFirst()
                .orElseThrow();
        String name = (isErasure ? "erasure_by_" : "replicated_by_")
                + name().toLowerCase(Locale.ROOT)
                + (medium == Medium.ANY ? "" : "_hdd");
        CrushEditor editor = new CrushEditor(crush);
        editor.addRule(
                id,
                crush.ruleId(name) < 0 ? name : name + "_" + id,
                new Rule(id, isErasure ? Rule.ERASURE : Rule.REPLICATED, 1, 127, steps(crush, medium, isErasure)));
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

    static ClusterCommand setCrushMap(OsdMap map, CrushEditor editor) {
        return ClusterCommand.of("osd setcrushmap", "prior_version", map.crushVersion())
                .withInput(Bytes.wrap(editor.build().encode()));
    }

    private List<RuleStep> steps(CrushMap crush, Medium medium, boolean isErasure) {
        int host = crush.typeId("host");
        int choose = isErasure ? RuleStep.CHOOSE_INDEP : RuleStep.CHOOSE_FIRSTN;
        int chooseLeaf = isErasure ? RuleStep.CHOOSELEAF_INDEP : RuleStep.CHOOSELEAF_FIRSTN;
        List<RuleStep> steps = new ArrayList<>();
        if (isErasure) {
            steps.add(RuleStep.set(RuleStep.SET_CHOOSELEAF_TRIES, 5));
        }
        steps.add(RuleStep.take(Objects.requireNonNull(crush.itemId(medium.root))));
        if (equals(OSD)) {
            steps.add(RuleStep.choose(choose, 0, 0));
        } else if (equals(HOST)) {
            steps.add(RuleStep.choose(chooseLeaf, 0, host));
        } else {
            steps.addAll(List.of(RuleStep.choose(choose, hosts, host), RuleStep.choose(choose, perHost, 0)));
        }
        steps.add(RuleStep.emit());
        return steps;
    }
}
