package io.spirula.crush;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks a list of devices that a rule did not choose itself, such as an upmap. The devices must be below the buckets
 * that the rule takes, and may share failure domains no more than the rule's own choices can. Ceph's
 * CrushWrapper::verify_upmap checks less: it counts the buckets that a {@code choose} step spreads over, but not the
 * devices in each of them.
 */
public final class RulePlacementVerifier {
    /** The cap on computed device counts, which prevents overflow. It exceeds any pool's size. */
    private static final int MAX_COUNT = 1 << 12;

    /**
     * One choose step of a rule.
     *
     * @param count the number of buckets that the step chooses
     * @param isLeaf whether the step also chooses one device in each bucket (chooseleaf)
     * @param isMsr whether the step may use more buckets than {@code count} if devices are out (choosemsr)
     * @param bucketOf the bucket of the step's type that contains each device
     */
    private record ChooseStep(int type, int count, boolean isLeaf, boolean isMsr, Map<Integer, Integer> bucketOf) {}

    /**
     * The steps of a rule from one take step to its emit step.
     *
     * @param count the number of devices that the steps choose
     * @param below the devices that the steps can choose; null if the rule takes a single device
     */
    private record TakeEmitBlock(
            List<ChooseStep> levels, int count, @Nullable Set<Integer> below) {
        /**
         * Returns the consecutive devices, from position {@code from} on, that this part of the CRUSH rule (from take
         * to emit) could have chosen. The result has at most {@code count} devices.
         */
        List<Integer> chosen(List<Integer> devices, int from) {
            int to = from;
            while (to < devices.size() && to - from < count && below != null && below.contains(devices.get(to))) {
                to++;
            }
            return devices.subList(from, to);
        }
    }

    private final AbstractCrushMap map;
    private final Set<Integer> takes;
    private final Set<Integer> weighted = new HashSet<>();
    private final List<TakeEmitBlock> blocks = new ArrayList<>();

    /**
     * Analyzes a rule.
     *
     * @param size the pool's size, for steps that choose a number of items relative to it
     */
    private RulePlacementVerifier(AbstractCrushMap map, int ruleNumber, Rule rule, int size) {
        this.map = map;
        takes = map.takes(ruleNumber);
        takes.forEach(this::addWeighted);
        int root = 0;
        List<ChooseStep> levels = new ArrayList<>();
        for (RuleStep step : rule.steps()) {
            switch (step.op()) {
                case RuleStep.TAKE -> root = step.arg1();
                case RuleStep.CHOOSE_FIRSTN,
                        RuleStep.CHOOSE_INDEP,
                        RuleStep.CHOOSELEAF_FIRSTN,
                        RuleStep.CHOOSELEAF_INDEP,
                        RuleStep.CHOOSE_MSR -> levels.add(level(step, size));
                case RuleStep.EMIT -> {
                    blocks.add(block(levels, root));
                    levels.clear();
                    root = 0;
                }
                default -> {}
            }
        }
    }

    /** Returns the constraints of a rule, or null if the map has no such rule. */
    public static @Nullable RulePlacementVerifier of(AbstractCrushMap map, int ruleNumber, int size) {
        Rule rule = map.rule(ruleNumber);
        return rule == null ? null : new RulePlacementVerifier(map, ruleNumber, rule, size);
    }

    private ChooseStep level(RuleStep step, int size) {
        boolean isLeaf = step.op() == RuleStep.CHOOSELEAF_FIRSTN || step.op() == RuleStep.CHOOSELEAF_INDEP;
        int count = step.arg1() > 0 ? Math.min(step.arg1(), MAX_COUNT) : Math.max(0, step.arg1() + size);
        Map<Integer, Integer> bucketOf = new HashMap<>();
        if (step.arg2() != 0) {
            takes.forEach(take -> addBuckets(take, step.arg2(), bucketOf, map.maxBuckets()));
        }
        return new ChooseStep(step.arg2(), count, isLeaf, step.op() == RuleStep.CHOOSE_MSR, bucketOf);
    }

    private void addBuckets(int item, int type, Map<Integer, Integer> bucketOf, int depthLeft) {
        Bucket bucket = map.bucket(item);
        if (bucket == null || bucket.type() < type || depthLeft == 0) {
            return;
        }
        if (bucket.type() == type) {
            devices(item, true).forEach(device -> bucketOf.putIfAbsent(device, item));
            return;
        }
        for (int child : bucket.items) {
            addBuckets(child, type, bucketOf, depthLeft - 1);
        }
    }

    private TakeEmitBlock block(List<ChooseStep> levels, int root) {
        Map<Integer, Integer> counts = new LinkedHashMap<>();
        levels.forEach(level -> counts.putIfAbsent(level.type, level.count));
        int count = counts.values().stream().reduce(1, RulePlacementVerifier::times);
        return new TakeEmitBlock(List.copyOf(levels), count, root < 0 ? devices(root, true) : null);
    }

    private static int times(int a, int b) {
        return Math.min(MAX_COUNT, a * b);
    }

    /**
     * Adds the devices that CRUSH can choose below the bucket of a {@code take} step to {@code weighted}. Those are the
     * devices with a non-zero weight, or all devices if every weight is zero.
     */
    private void addWeighted(int take) {
        Set<Integer> found = devices(take, false);
        weighted.addAll(found.isEmpty() ? devices(take, true) : found);
    }

    /**
     * Returns the devices below an item, or the item itself if it is a device. Includes devices without weight only if
     * {@code weightless} is true. Visits each bucket once, even if several buckets contain it.
     */
    private Set<Integer> devices(int root, boolean weightless) {
        Set<Integer> devices = new HashSet<>();
        Set<Integer> seen = new HashSet<>();
        ArrayDeque<Integer> pending = new ArrayDeque<>(List.of(root));
        while (!pending.isEmpty()) {
            int item = pending.remove();
            Bucket bucket = map.bucket(item);
            if (item >= 0) {
                devices.add(item);
            } else if (bucket != null && seen.add(item)) {
                for (int i = 0; i < bucket.size(); i++) {
                    if (bucket.item(i) < 0 || weightless || bucket.itemWeight(i) != 0) {
                        pending.add(bucket.item(i));
                    }
                }
            }
        }
        return devices;
    }

    /** Returns whether a device has a non-zero CRUSH weight below a bucket that the rule takes. */
    public boolean hasWeight(int device) {
        return weighted.contains(device);
    }

    /**
     * Describes the constraint that a list of devices violates, or returns null if it violates none. The devices are in
     * the order of a PG's up set. The list may be shorter than the pool's size, as when CRUSH finds too few devices.
     */
    public @Nullable String violation(List<Integer> devices) {
        int from = 0;
        int chosen = 0;
        for (TakeEmitBlock block : blocks) {
            for (ChooseStep level : block.levels) {
                String violation = level.type == 0 ? null : violation(level, devices);
                if (violation != null) {
                    return violation;
                }
            }
            if (block.below == null) {
                continue;
            }
            List<Integer> part = block.chosen(devices, from);
            String violation = crowded(block, part);
            if (violation != null) {
                return violation;
            }
            from += part.size();
            chosen += block.count;
        }
        return from < Math.min(chosen, devices.size()) ? misplaced(devices.get(from)) : null;
    }

    private static String misplaced(int device) {
        return device == CrushMapper.NONE
                ? "a member is missing"
                : "osd." + device + " is not below the bucket that the rule takes";
    }

    private @Nullable String violation(ChooseStep level, List<Integer> devices) {
        if (level.isLeaf) {
            return crowded(level, 1, devices);
        }
        int buckets = 0;
        for (int i = 0; i < devices.size(); i++) {
            buckets += sharing(level, devices, i) == 1 ? 1 : 0;
        }
        return level.isMsr || buckets <= level.count
                ? null
                : "its OSDs are in " + buckets + " buckets of type " + map.typeName(level.type)
                        + ", where the rule allows " + level.count;
    }

    /**
     * Checks that no bucket chosen by one step contains more devices than the following steps choose within it. Returns
     * a description of the violation, or null.
     */
    private @Nullable String crowded(TakeEmitBlock block, List<Integer> devices) {
        int most = 1;
        for (ChooseStep level : block.levels.reversed()) {
            String violation = level.type == 0 ? null : crowded(level, most, devices);
            if (violation != null) {
                return violation;
            }
            most = times(most, level.count);
        }
        return null;
    }

    private @Nullable String crowded(ChooseStep level, int most, List<Integer> devices) {
        for (int i = 0; i < devices.size(); i++) {
            int sharing = sharing(level, devices, i);
            if (sharing > most) {
                String bucket = map.itemName(level.bucketOf.getOrDefault(devices.get(i), 0));
                return sharing + " of its OSDs are in " + bucket + ", where the rule allows " + most;
            }
        }
        return null;
    }

    /**
     * Returns the number of devices, from position {@code at} on, that are in the same bucket as the device at that
     * position. Returns 0 if no bucket contains that device.
     */
    private static int sharing(ChooseStep level, List<Integer> devices, int at) {
        Integer bucket = level.bucketOf.get(devices.get(at));
        int count = 0;
        for (int i = at; bucket != null && i < devices.size(); i++) {
            count += bucket.equals(level.bucketOf.get(devices.get(i))) ? 1 : 0;
        }
        return count;
    }
}
