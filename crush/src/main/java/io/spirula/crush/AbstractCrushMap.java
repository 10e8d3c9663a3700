package io.spirula.crush;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The contents of a CRUSH map and the queries on them. The immutable map and the editor share this base. */
public abstract sealed class AbstractCrushMap permits CrushMap, CrushEditor {
    /** The buckets by index (-1 - id). Unused indexes are null. */
    final List<@Nullable Bucket> buckets = new ArrayList<>();
    /** The rules by number. Unused numbers are null. */
    final List<@Nullable Rule> rules = new ArrayList<>();

    final NavigableMap<Integer, String> typeNames = new TreeMap<>();
    final NavigableMap<Integer, String> itemNames = new TreeMap<>();
    final NavigableMap<Integer, String> ruleNames = new TreeMap<>();
    /** The device class id of each device and of each shadow bucket. */
    final NavigableMap<Integer, Integer> itemClasses = new TreeMap<>();

    final NavigableMap<Integer, String> classNames = new TreeMap<>();
    /** The shadow buckets by original bucket and device class id. */
    final NavigableMap<Integer, NavigableMap<Integer, Integer>> classBuckets = new TreeMap<>();

    final NavigableMap<Long, ChooseArgs> chooseArgs = new TreeMap<>();
    Tunables tunables;
    int maxDevices;
    /**
     * Whether the encoded map had non-zero bytes after the last known tunable, such as fields of a newer Ceph release.
     */
    boolean hasUnknownFields;

    private volatile @Nullable Map<String, Integer> idsByName;

    /** Copies the contents of another CRUSH map. */
    AbstractCrushMap(AbstractCrushMap from) {
        buckets.addAll(from.buckets);
        rules.addAll(from.rules);
        typeNames.putAll(from.typeNames);
        itemNames.putAll(from.itemNames);
        ruleNames.putAll(from.ruleNames);
        itemClasses.putAll(from.itemClasses);
        classNames.putAll(from.classNames);
        from.classBuckets.forEach((bucket, byClass) -> classBuckets.put(bucket, new TreeMap<>(byClass)));
        chooseArgs.putAll(from.chooseArgs);
        tunables = from.tunables;
        maxDevices = from.maxDevices;
        hasUnknownFields = from.hasUnknownFields;
    }

    /** Creates a CRUSH map without any buckets, rules or names. */
    AbstractCrushMap(Tunables tunables) {
        this.tunables = tunables;
    }

    /**
     * Sets the name of a device or bucket without validating it. Shadow buckets need this, because their names
     * ({@code bucket~class}) contain a character that is otherwise invalid.
     */
    void putName(int item, String name) {
        removeName(item);
        itemNames.put(item, name);
        Map<String, Integer> index = idsByName;
        if (index != null) {
            index.put(name, item);
        }
    }

    /** Removes an item's name, if it has one. */
    void removeName(int item) {
        String old = itemNames.remove(item);
        Map<String, Integer> index = idsByName;
        if (old != null && index != null) {
            index.remove(old, item);
        }
    }

    // ---- buckets and items

    /** Returns the highest device id plus one. */
    public final int maxDevices() {
        return maxDevices;
    }

    /** Returns the highest bucket index (-1 - id) plus one. Unused indexes count. */
    public final int maxBuckets() {
        return buckets.size();
    }

    public final @Nullable Bucket bucket(int id) {
        int index = -1 - id;
        return index >= 0 && index < buckets.size() ? buckets.get(index) : null;
    }

    final Bucket existing(int id) {
        Bucket bucket = bucket(id);
        if (bucket == null) {
            throw new CrushEditException(CrushEditException.Errno.ENOENT, "bucket " + id + " does not exist");
        }
        return bucket;
    }

    /** Returns all buckets in the order of their indexes: id -1, -2, and so on. */
    public final List<Bucket> buckets() {
        List<Bucket> present = new ArrayList<>(buckets.size());
        for (Bucket bucket : buckets) {
            if (bucket != null) {
                present.add(bucket);
            }
        }
        return present;
    }

    public final NavigableMap<Integer, String> itemNames() {
        return Collections.unmodifiableNavigableMap(itemNames);
    }

    public final @Nullable String itemName(int id) {
        return itemNames.get(id);
    }

    /**
     * Returns the id of the device or bucket with a name, or null if there is none. If two items have the name, returns
     * the greater id.
     */
    public final @Nullable Integer itemId(String name) {
        Map<String, Integer> index = idsByName;
        if (index == null) {
            index = new HashMap<>(itemNames.size() * 2);
            for (Map.Entry<Integer, String> entry : itemNames.entrySet()) {
                index.put(entry.getValue(), entry.getKey());
            }
            idsByName = index;
        }
        return index.get(name);
    }

    public final NavigableMap<Integer, String> typeNames() {
        return Collections.unmodifiableNavigableMap(typeNames);
    }

    public final @Nullable String typeName(int type) {
        return typeNames.get(type);
    }

    /** Returns the number of the bucket type with a name, or -1 if there is none. */
    public final int typeId(String name) {
        return lastKey(typeNames, name);
    }

    private static int lastKey(NavigableMap<Integer, String> names, String name) {
        for (Map.Entry<Integer, String> entry : names.descendingMap().entrySet()) {
            if (entry.getValue().equals(name)) {
                return entry.getKey();
            }
        }
        return -1;
    }

    /**
     * Returns whether a name consists of letters, digits, '-', '_' and '.'. The names of shadow buckets contain a '~'
     * and are therefore invalid.
     */
    public static boolean isValidName(String name) {
        return !name.isEmpty()
                && name.chars().allMatch(c -> c < 128 && (Character.isLetterOrDigit(c) || "-_.".indexOf(c) >= 0));
    }

    // ---- rules

    public final int maxRules() {
        return rules.size();
    }

    public final @Nullable Rule rule(int number) {
        return number >= 0 && number < rules.size() ? rules.get(number) : null;
    }

    public final @Nullable String ruleName(int number) {
        return ruleNames.get(number);
    }

    public final NavigableMap<Integer, String> ruleNames() {
        return Collections.unmodifiableNavigableMap(ruleNames);
    }

    /** Returns the number of the rule with a name, or -1 if there is none. */
    public final int ruleId(String name) {
        return lastKey(ruleNames, name);
    }

    public final boolean rulesetExists(int ruleset) {
        return rules.stream().anyMatch(r -> r != null && r.ruleset() == ruleset);
    }

    /**
     * Returns the number of the first rule that belongs to {@code ruleset}, is for pools of this {@code type}, and
     * allows the pool size {@code size}. Returns -1 if there is none.
     */
    public final int findRule(int ruleset, int type, int size) {
        for (int i = 0; i < rules.size(); i++) {
            Rule rule = rules.get(i);
            if (rule != null
                    && rule.ruleset() == ruleset
                    && rule.isFor(type)
                    && rule.minSize() <= size
                    && rule.maxSize() >= size) {
                return i;
            }
        }
        return -1;
    }

    // ---- device classes

    public final NavigableMap<Integer, String> classNames() {
        return Collections.unmodifiableNavigableMap(classNames);
    }

    /** Returns the id of the device class with a name, or -1 if there is none. */
    public final int classId(String name) {
        return lastKey(classNames, name);
    }

    public final @Nullable String className(int id) {
        return classNames.get(id);
    }

    /** Returns the device class of a device or of a shadow bucket, or null if it has none. */
    public final @Nullable String itemClass(int item) {
        Integer id = itemClasses.get(item);
        return id == null ? null : classNames.get(id);
    }

    /** Returns the device class id of each device and of each shadow bucket. */
    public final NavigableMap<Integer, Integer> itemClasses() {
        return Collections.unmodifiableNavigableMap(itemClasses);
    }

    public final NavigableSet<Integer> devicesOfClass(String name) {
        NavigableSet<Integer> devices = new TreeSet<>();
        int id = classId(name);
        itemClasses.tailMap(0, true).forEach((item, itemClass) -> {
            if (itemClass == id) {
                devices.add(item);
            }
        });
        return devices;
    }

    /** Returns whether a bucket belongs to the shadow tree of a device class. */
    public final boolean isShadow(int item) {
        String name = itemName(item);
        return name != null && !isValidName(name);
    }

    /**
     * A CRUSH item and an optional device class, as in {@code step take default class ssd}.
     *
     * @param item the original of a shadow bucket, or the item itself
     * @param classId the id of the device class, or -1 if there is no restriction
     */
    public record ItemWithDeviceClass(int item, int classId) {}

    /**
     * Splits a shadow bucket ({@code bucket~class}) into its original bucket and device class; any other item is
     * returned without a class. Returns null if the item has no name, or if the bucket or class in its name does not
     * exist. Ceph: split_id_class.
     */
    public final @Nullable ItemWithDeviceClass unshadowed(int item) {
        String name = itemName(item);
        if (name == null) {
            return null;
        }
        int tilde = name.indexOf('~');
        if (tilde < 0) {
            return new ItemWithDeviceClass(item, -1);
        }
        Integer original = itemId(name.substring(0, tilde));
        int classId = classId(name.substring(tilde + 1));
        return original == null || classId < 0 ? null : new ItemWithDeviceClass(original, classId);
    }

    // ---- choose_args and tunables

    public final NavigableMap<Long, ChooseArgs> chooseArgs() {
        return Collections.unmodifiableNavigableMap(chooseArgs);
    }

    /** Returns whether the map has choose_args that cannot be converted for clients without support for them. */
    public final boolean hasIncompatibleChooseArgs() {
        if (chooseArgs.isEmpty()) {
            return false;
        }
        ChooseArgs args = chooseArgs.get(ChooseArgs.DEFAULT);
        return chooseArgs.size() > 1
                || args == null
                || args.byIndex().values().stream().anyMatch(a -> a.weightSets().length != 1 || a.ids().length != 0);
    }

    public final Tunables tunables() {
        return tunables;
    }

    // ---- the hierarchy

    /** Returns the buckets that no other bucket contains, in ascending order of their ids. */
    public final NavigableSet<Integer> roots() {
        NavigableSet<Integer> roots = new TreeSet<>();
        for (Bucket bucket : buckets()) {
            roots.add(bucket.id());
        }
        for (Bucket bucket : buckets()) {
            for (int item : bucket.items) {
                roots.remove(item);
            }
        }
        return roots;
    }

    /** Returns the root buckets, except those of the shadow trees. */
    public final NavigableSet<Integer> nonShadowRoots() {
        NavigableSet<Integer> roots = roots();
        roots.removeIf(this::isShadow);
        return roots;
    }

    /** Returns at least the buckets that are the item or contain it, in the order of their indexes. */
    List<@Nullable Bucket> bucketsAround(int item) {
        return buckets;
    }

    /** Returns whether a bucket contains the item. */
    public final boolean isPlaced(int item) {
        for (Bucket bucket : bucketsAround(item)) {
            if (bucket != null && bucket.contains(item)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether an item is the given root or is anywhere below it. */
    public final boolean subtreeContains(int root, int item) {
        return subtreeContains(root, item, buckets.size());
    }

    private boolean subtreeContains(int root, int item, int depthLeft) {
        if (root == item) {
            return true;
        }
        Bucket bucket = bucket(root);
        if (bucket == null || depthLeft == 0) {
            return false;
        }
        for (int child : bucket.items) {
            if (subtreeContains(child, item, depthLeft - 1)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the first bucket (by index) that contains the item, or null if there is none. Ignores shadow buckets. */
    public final @Nullable Bucket parent(int item) {
        for (Bucket bucket : bucketsAround(item)) {
            if (bucket != null && bucket.contains(item) && !isShadow(bucket.id())) {
                return bucket;
            }
        }
        return null;
    }

    /**
     * Returns the weight of a bucket, or the weight of a device in the first bucket that contains it. Returns null if
     * the map has no such item.
     */
    public final @Nullable Integer itemWeight(int item) {
        for (Bucket bucket : bucketsAround(item)) {
            if (bucket == null) {
                continue;
            }
            if (bucket.id() == item) {
                return bucket.weight();
            }
            int position = bucket.positionOf(item);
            if (position >= 0) {
                return bucket.itemWeight(position);
            }
        }
        return null;
    }

    /**
     * One bucket on the path from an item to its root.
     *
     * @param type the name of the bucket's type
     * @param name the bucket's name
     */
    public record AncestorBucket(String type, String name) {}

    /** Returns the buckets above an item, from its parent up to the root. */
    public final List<AncestorBucket> fullLocation(int item) {
        List<AncestorBucket> path = new ArrayList<>();
        if (itemName(item) == null) {
            return path;
        }
        Bucket parent = parent(item);
        while (parent != null && path.size() <= buckets.size()) {
            path.add(new AncestorBucket(
                    java.util.Objects.requireNonNullElse(typeName(parent.type()), ""),
                    java.util.Objects.requireNonNullElse(itemName(parent.id()), "")));
            parent = parent(parent.id());
        }
        return path;
    }

    /** Returns the devices below a bucket, in item order. If {@code item} is a device, returns only that device. */
    public final List<Integer> leaves(int item) {
        List<Integer> leaves = new ArrayList<>();
        collectLeaves(item, leaves, buckets.size());
        return leaves;
    }

    private void collectLeaves(int item, List<Integer> leaves, int depthLeft) {
        if (item >= 0) {
            leaves.add(item);
            return;
        }
        Bucket bucket = bucket(item);
        if (bucket != null && depthLeft > 0) {
            for (int child : bucket.items) {
                collectLeaves(child, leaves, depthLeft - 1);
            }
        }
    }

    /** Returns the items that the {@code take} steps of all rules name, in ascending order. */
    public final NavigableSet<Integer> takes() {
        NavigableSet<Integer> takes = new TreeSet<>();
        for (int i = 0; i < rules.size(); i++) {
            takes.addAll(takes(i));
        }
        return takes;
    }

    /** Returns the items that the {@code take} steps of one rule name, in ascending order. */
    public final NavigableSet<Integer> takes(int ruleNumber) {
        NavigableSet<Integer> takes = new TreeSet<>();
        Rule rule = rule(ruleNumber);
        if (rule != null) {
            for (RuleStep step : rule.steps()) {
                if (step.op() == RuleStep.TAKE) {
                    takes.add(step.arg1());
                }
            }
        }
        return takes;
    }
}
