package io.spirula.crush;

import io.spirula.crush.CrushEditException.Errno;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;

/**
 * The parameters of a CRUSH rule that spreads replicas or shards over failure domains of one type below a root.
 *
 * @param type the name of the failure domain's type; empty for devices
 * @param deviceClass empty for devices of all classes
 * @param mode firstn (for replicas) or indep (for shards)
 * @param ruleType {@link Rule#REPLICATED} or {@link Rule#ERASURE}
 * @param domains the number of buckets; 0 for as many as the pool has replicas or shards
 * @param devicesPerDomain the number of devices in each bucket; more than 1 makes a multi-step retry rule
 */
public record SimpleRuleParameters(
        String name,
        String root,
        String type,
        String deviceClass,
        String mode,
        int ruleType,
        int domains,
        int devicesPerDomain) {
    /** Creates a rule that chooses one device in each of as many buckets as the pool has replicas or shards. */
    public SimpleRuleParameters(String name, String root, String type, String deviceClass, String mode, int ruleType) {
        this(name, root, type, deviceClass, mode, ruleType, 0, 1);
    }

    /**
     * Adds the rule to a map and returns its number. Throws the same errors with the same messages as Ceph. Ceph:
     * add_simple_rule_at, add_multi_osd_per_failure_domain_rule_at.
     */
    int addTo(CrushEditor map) {
        Errno.EEXIST.refuseIf(map.ruleId(name) >= 0, "rule " + name + " exists");
        int number = 0;
        while (map.rule(number) != null || map.rulesetExists(number)) {
            number++;
        }
        int root = Errno.ENOENT.require(map.itemId(this.root), "root item " + this.root + " does not exist");
        int typeId = type.isEmpty() ? 0 : map.typeId(type);
        Errno.EINVAL.refuseIf(typeId < 0, "unknown type " + type);
        int start = deviceClass.isEmpty() ? root : shadowOf(map, root);
        Errno.EINVAL.refuseIf(!mode.equals("firstn") && !mode.equals("indep"), "unknown mode " + mode);
        boolean firstn = mode.equals("firstn");
        Rule rule = devicesPerDomain > 1
                ? multiStepRule(number, start, typeId, firstn)
                : rule(number, start, typeId, firstn);
        return map.addRule(number, name, rule);
    }

    private int shadowOf(CrushEditor map, int bucket) {
        int classId = map.classId(deviceClass);
        Errno.EINVAL.refuseIf(classId < 0, "device class " + deviceClass + " does not exist");
        NavigableMap<Integer, Integer> byClass = map.classBuckets.get(bucket);
        return Errno.EINVAL.require(
                byClass == null ? null : byClass.get(classId),
                "root " + root + " has no devices with class " + deviceClass);
    }

    private Rule multiStepRule(int number, int start, int typeId, boolean firstn) {
        List<RuleStep> steps = List.of(
                RuleStep.take(start),
                RuleStep.choose(RuleStep.CHOOSE_MSR, domains, typeId),
                RuleStep.choose(RuleStep.CHOOSE_MSR, devicesPerDomain, 0),
                RuleStep.emit());
        return new Rule(number, firstn ? Rule.MSR_FIRSTN : Rule.MSR_INDEP, 1, 100, steps);
    }

    private Rule rule(int number, int start, int typeId, boolean firstn) {
        List<RuleStep> steps = new ArrayList<>();
        if (!firstn) {
            steps.add(RuleStep.set(RuleStep.SET_CHOOSELEAF_TRIES, 5));
            steps.add(RuleStep.set(RuleStep.SET_CHOOSE_TRIES, 100));
        }
        steps.add(RuleStep.take(start));
        steps.add(RuleStep.choose(RuleStep.chooseOp(typeId != 0, firstn), domains, typeId));
        steps.add(RuleStep.emit());
        return new Rule(number, ruleType, firstn ? 1 : 3, firstn ? 10 : 20, steps);
    }
}
