package io.spirula.crush;

import io.spirula.crush.CrushEditException.Errno;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Converts a legacy map with a separate hierarchy for each kind of device into a map with device classes, as
 * {@code crushtool --reclassify} does. The rules choose the same devices as before. Ceph: CrushWrapper::reclassify.
 */
public final class CrushReclassifier {
    private final CrushEditor map;
    private final Consumer<String> log;

    /**
     * Maps each bucket that matches a {@code --reclassify-bucket} pattern to the base bucket that receives its items.
     */
    private final SortedMap<Integer, Integer> targets = new TreeMap<>();

    private final SortedMap<Integer, SortedMap<Integer, Integer>> shadows = new TreeMap<>();
    private final SortedMap<Integer, String> shadowNames = new TreeMap<>();
    private final Map<String, Integer> created = new HashMap<>();
    private final SortedMap<Integer, Map<String, String>> parents = new TreeMap<>();

    /**
     * Creates the conversion of a map.
     *
     * @param log receives the progress messages that crushtool prints
     */
    public CrushReclassifier(CrushEditor map, Consumer<String> log) {
        this.map = map;
        this.log = log;
    }

    /**
     * The CLASS and DEFAULT_PARENT arguments of one {@code --reclassify-bucket} option of crushtool. They apply to the
     * buckets whose names match the option's pattern.
     *
     * @param name the name of the device class
     * @param parent the bucket that contains the buckets which the conversion creates
     */
    public record DeviceClassAndParent(String name, String parent) {}

    private CrushEditException failure(String line) {
        log.accept(line);
        return new CrushEditException(Errno.EINVAL, ""); // The log has the message already.
    }

    /**
     * Makes the tree below a root the shadow tree of a device class. Rules that take the root then choose only devices
     * of that class.
     */
    public void root(String root, String className) {
        Integer rootId = map.itemId(root);
        if (rootId == null) {
            throw failure("root " + root + " does not exist");
        }
        int classId = map.createClass(className);
        log.accept("classify_root " + root + " (" + rootId + ") as " + className);
        requireUnclassifiedTakes(root, rootId);
        Map<Integer, Integer> renumbered = new HashMap<>();
        Deque<Integer> queue = new ArrayDeque<>();
        queue.add(rootId);
        while (!queue.isEmpty()) {
            int id = queue.remove();
            Bucket bucket = map.existing(id);
            int moved = moveAside(bucket, className);
            log.accept("  renumbering bucket " + id + " -> " + moved);
            renumbered.put(id, moved);
            map.classBuckets.remove(id);
            map.classBuckets.put(moved, new TreeMap<>(Map.of(classId, id)));
            for (int item : bucket.items) {
                if (item < 0) {
                    queue.addFirst(item);
                }
            }
        }
        for (Bucket bucket : map.buckets()) {
            int[] items = Arrays.stream(bucket.items)
                    .map(item -> renumbered.getOrDefault(item, item))
                    .toArray();
            map.replace(bucket.renumbered(bucket.id(), items));
        }
        map.rebuildShadowTrees();
    }

    private void requireUnclassifiedTakes(String root, int rootId) {
        for (int rule = 0; rule < map.maxRules(); rule++) {
            for (int take : map.takes(rule)) {
                AbstractCrushMap.ItemWithDeviceClass item = map.unshadowed(take);
                if (item != null && item.classId() >= 0 && item.item() == rootId) {
                    throw failure("  rule " + rule + " includes take on root " + root + " class " + item.classId());
                }
            }
        }
    }

    /**
     * Moves a bucket to a new id, and returns that id. An empty bucket takes the old id, and becomes the moved bucket's
     * shadow bucket for the device class.
     */
    private int moveAside(Bucket bucket, String className) {
        int id = bucket.id();
        String name = Objects.requireNonNullElse(map.itemName(id), "");
        int moved = add(bucket);
        map.replace(map.emptyLike(bucket, id));
        map.chooseArgs.replaceAll((pool, args) -> args.with(moved, args.of(id)).with(id, ChooseArg.NONE));
        map.putName(id, name + "~" + className);
        map.putName(moved, name);
        return moved;
    }

    /**
     * Adds a bucket under the first unused id. Unlike {@link CrushEditor#addBucket}, grows max_buckets by at most one.
     */
    private int add(Bucket bucket) {
        int index = map.buckets.indexOf(null);
        if (index < 0) {
            index = map.buckets.size();
            map.buckets.add(null);
        }
        return map.put(-1 - index, bucket);
    }

    /**
     * Carries out {@code --reclassify-bucket}. A bucket that matches a pattern, such as {@code host1-ssd} for
     * {@code %-ssd}, gives its items to the base bucket ({@code host1}), and becomes a shadow bucket of that base
     * bucket.
     */
    public void buckets(SortedMap<String, DeviceClassAndParent> patterns) {
        patterns.forEach(this::match);
        targets.forEach(this::moveItems);
        parents.forEach((id, location) -> {
            if (map.parent(id) == null) {
                log.accept("new bucket " + id + " missing parent, adding at "
                        + location.toString().replace(", ", ","));
                map.linkBucket(id, location);
            }
        });
        shadows.forEach((bucket, byClass) ->
                map.classBuckets.computeIfAbsent(bucket, b -> new TreeMap<>()).putAll(byClass));
        shadowNames.forEach(map::putName);
        map.rebuildShadowTrees();
    }

    private void match(String pattern, DeviceClassAndParent target) {
        Integer parent = map.itemId(target.parent());
        if (parent == null) {
            throw failure("default parent " + target.parent() + " does not exist");
        }
        String parentType = typeOf(parent);
        log.accept("classify_bucket " + pattern + " as " + target.name() + " default bucket " + target.parent() + " ("
                + parentType + ")");
        int classId = map.createClass(target.name());
        for (int index = 0; index < map.maxBuckets(); index++) { // Includes the buckets that this loop creates.
            Bucket bucket = map.bucket(-1 - index);
            String name = bucket == null || map.isShadow(bucket.id()) ? null : map.itemName(bucket.id());
            String base = name == null ? null : baseName(pattern, name, target.parent());
            if (bucket != null && base != null) {
                log.accept("match " + pattern + " to " + name + " basename " + base);
                int baseId = baseBucket(bucket, base, Map.of(parentType, target.parent()));
                targets.put(bucket.id(), baseId);
                shadows.computeIfAbsent(baseId, b -> new TreeMap<>()).put(classId, bucket.id());
                shadowNames.put(bucket.id(), base + "~" + target.name());
                for (int item : bucket.items) {
                    if (item >= 0) {
                        map.itemClasses.put(item, classId);
                    }
                }
            }
        }
    }

    private static @Nullable String baseName(String pattern, String name, String parent) {
        if (name.length() < pattern.length() || pattern.isEmpty()) {
            return null;
        }
        if (pattern.startsWith("%")) {
            String suffix = pattern.substring(1);
            return name.endsWith(suffix) ? name.substring(0, name.length() - suffix.length()) : null;
        }
        if (pattern.endsWith("%")) {
            String prefix = pattern.substring(0, pattern.length() - 1);
            return name.startsWith(prefix) ? name.substring(prefix.length()) : null;
        }
        return pattern.equals(name) ? parent : null;
    }

    private int baseBucket(Bucket like, String name, Map<String, String> parent) {
        Integer known = created.get(name);
        if (known != null) {
            log.accept("  already creating base " + known);
            return known;
        }
        Integer present = map.itemId(name);
        if (present != null) {
            log.accept("  have base " + present);
            return present;
        }
        int id = add(map.emptyLike(like, 0));
        map.putName(id, name);
        created.put(name, id);
        parents.put(id, parent);
        log.accept("  created base " + id);
        return id;
    }

    private void moveItems(int fromId, int toId) {
        Bucket from = map.existing(fromId);
        log.accept("moving items from " + fromId + " (" + map.itemName(fromId) + ") to " + toId + " ("
                + map.itemName(toId) + ")");
        Map<String, String> location = Map.of(typeOf(toId), Objects.requireNonNullElse(map.itemName(toId), ""));
        for (int i = 0; i < from.size(); i++) {
            int item = from.item(i);
            @Nullable Integer moved = item >= 0 ? Integer.valueOf(item) : targets.get(item);
            if (moved == null) {
                throw new CrushEditException(
                        Errno.EINVAL, "item " + item + " in bucket " + fromId + " is not also a reclassified bucket");
            }
            if (map.subtreeContains(toId, moved)) {
                continue;
            }
            if (item >= 0) {
                String name = Objects.requireNonNullElse(map.itemName(item), "");
                map.insertItem(item, from.itemWeight(i) / 65536f, name, location, true);
            } else {
                map.linkBucket(moved, location);
            }
        }
    }

    private String typeOf(int bucket) {
        return Objects.requireNonNullElse(map.typeName(map.existing(bucket).type()), "");
    }
}
