package io.spirula.crush;

import io.spirula.crush.hash.CrushHash;
import io.spirula.crush.text.CppFloatFormat;
import io.spirula.crush.text.CrushCompileException;
import io.spirula.crush.text.CrushSourceText;
import io.spirula.crush.text.CrushStatement;
import io.spirula.crush.text.CrushStatement.BucketDefinition;
import io.spirula.crush.text.CrushStatement.BucketId;
import io.spirula.crush.text.CrushStatement.BucketItem;
import io.spirula.crush.text.CrushStatement.ChooseArgDefinition;
import io.spirula.crush.text.CrushStatement.ChooseArgsDefinition;
import io.spirula.crush.text.CrushStatement.RuleDefinition;
import io.spirula.crush.text.CrushStatement.Step;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Compiles the text form of a CRUSH map as {@code crushtool -c} does, with the same result and the same error messages.
 * Ceph: CrushCompiler::compile.
 */
public final class CrushCompiler {
    private static final int MAX_DEVICE_WEIGHT = 100 * 0x10000;
    private static final int MAX_BUCKET_WEIGHT = 0xffff0000;
    private static final int MAX_RULES = 256;

    private final CrushEditor map = new CrushEditor(Tunables.legacy());
    private final Map<String, Integer> itemIds = new HashMap<>();
    private final Set<Integer> usedIds = new HashSet<>();
    private final Map<String, Integer> typeIds = new HashMap<>();
    private final Map<Integer, Integer> bucketWeights = new HashMap<>();
    private final NavigableMap<Integer, NavigableMap<Integer, Integer>> shadowIds = new TreeMap<>();

    private CrushCompiler() {}

    /**
     * Compiles the text form of a map.
     *
     * @param fileName the name of the file in error messages
     * @throws CrushCompileException if the text is invalid; the message is for the user
     */
    public static CrushMap compile(String text, String fileName) {
        List<CrushStatement> statements = new ArrayList<>(new CrushSourceText(text).parse(fileName));
        orderBuckets(statements);
        return new CrushCompiler().compile(statements);
    }

    private CrushMap compile(List<CrushStatement> statements) {
        for (CrushStatement statement : statements) {
            if (statement instanceof BucketDefinition bucket) {
                bucket.ids().forEach(id -> usedIds.add(number(id.id())));
            }
        }
        boolean sawRule = false;
        for (CrushStatement statement : statements) {
            switch (statement) {
                case CrushStatement.Tunable tunable -> tunable(tunable);
                case CrushStatement.Device device -> device(device);
                case CrushStatement.BucketTypeDefinition type -> {
                    typeIds.put(type.name(), number(type.id()));
                    map.setTypeName(number(type.id()), type.name());
                }
                case BucketDefinition bucket -> {
                    refuseIf(sawRule, "buckets must be defined before rules");
                    bucket(bucket);
                }
                case RuleDefinition rule -> {
                    if (!sawRule) {
                        sawRule = true;
                        populateShadowTrees();
                    }
                    rule(rule);
                }
                case ChooseArgsDefinition args -> chooseArgs(args);
            }
        }
        return map.build();
    }

    /**
     * Builds the shadow trees of the device classes. Keeps the trees built so far if one cannot be built, as Ceph does.
     */
    private void populateShadowTrees() {
        try {
            map.classes.populate(shadowIds);
        } catch (CrushEditException partly) {
            // The compiler refuses a rule that takes a missing shadow tree.
        }
    }

    /**
     * Reorders the bucket definitions of a map's text so that every bucket is defined after its children. If a child is
     * defined after its parent, the two definitions are swapped. Ceph: adjust_bucket_item_place.
     */
    private static void orderBuckets(List<CrushStatement> statements) {
        List<String> names = new ArrayList<>();
        Map<String, Integer> places = new HashMap<>();
        Map<String, Set<String>> items = new HashMap<>();
        for (int i = 0; i < statements.size(); i++) {
            if (statements.get(i) instanceof BucketDefinition bucket) {
                names.add(bucket.name());
                places.put(bucket.name(), i);
                Set<String> own = items.computeIfAbsent(bucket.name(), n -> new HashSet<>());
                bucket.items().forEach(item -> own.add(item.name()));
            }
        }
        for (int i = 0; i < names.size(); i++) {
            for (int j = i + 1; j < names.size(); j++) {
                String a = names.get(i);
                String b = names.get(j);
                if (items.getOrDefault(a, Set.of()).contains(b)) {
                    if (items.getOrDefault(b, Set.of()).contains(a)) {
                        throw new CrushCompileException(
                                "bucket  '" + a + "' and bucket '" + b + "' are included each other");
                    }
                    java.util.Collections.swap(statements, places.getOrDefault(a, 0), places.getOrDefault(b, 0));
                }
            }
        }
    }

    private void tunable(CrushStatement.Tunable tunable) {
        Tunables.Name name = Tunables.Name.ofLabel(tunable.name())
                .orElseThrow(() -> new CrushCompileException("tunable " + tunable.name() + " not recognized"));
        map.setTunables(map.tunables().with(name, number(tunable.value())));
    }

    private void device(CrushStatement.Device device) {
        int id = number(device.id());
        map.setItemName(id, device.name());
        if (itemIds.putIfAbsent(device.name(), id) != null) {
            throw new CrushCompileException("item " + device.name() + " defined twice");
        }
        usedIds.add(id);
        if (device.deviceClass() != null) {
            map.setItemClass(id, device.deviceClass());
        }
    }

    // ---- buckets

    private void bucket(BucketDefinition bucket) {
        int type = defined(typeIds.get(bucket.type()), "bucket type '" + bucket.type() + "' is not defined");
        refuseIf(itemIds.containsKey(bucket.name()), "bucket or device '" + bucket.name() + "' is already defined");
        NavigableMap<Integer, Integer> classIds = new TreeMap<>();
        int id = ids(bucket, classIds);
        BucketAlgorithm algorithm = BucketAlgorithm.ofLabel(bucket.algorithm())
                .orElseThrow(() -> new CrushCompileException("unknown bucket alg '" + bucket.algorithm() + "'\n"));
        int hash = 0;
        for (String word : bucket.hashes()) {
            hash = word.equals("rjenkins1") ? CrushHash.RJENKINS1 : number(word);
        }
        BucketItems items = items(bucket, algorithm);
        if (id == 0) {
            do {
                id--;
            } while (usedIds.contains(id));
        }
        if (!classIds.isEmpty()) {
            shadowIds.computeIfAbsent(id, i -> new TreeMap<>()).putAll(classIds);
        }
        usedIds.add(id);
        itemIds.put(bucket.name(), id);
        bucketWeights.put(id, Bucket.sum(items.weights));
        try {
            map.addBucket(id, algorithm, type & 0xffff, hash & 0xff, items.ids, items.weights);
        } catch (CrushEditException e) {
            throw new CrushCompileException(
                    e.errno() == CrushEditException.Errno.EEXIST
                            ? "Duplicate bucket id " + id
                            : "add_bucket failed " + e.errno().text());
        }
        map.setItemName(id, bucket.name());
    }

    /** Returns a bucket's id (0 if the text gives none) and adds the ids of its shadow buckets to {@code classIds}. */
    private int ids(BucketDefinition bucket, NavigableMap<Integer, Integer> classIds) {
        int id = 0;
        for (BucketId each : bucket.ids()) {
            if (each.deviceClass() == null) {
                id = number(each.id());
            } else if (classIds.putIfAbsent(map.classes.idOf(each.deviceClass()), number(each.id())) != null) {
                throw new CrushCompileException(
                        "duplicate device class " + each.deviceClass() + " for bucket " + bucket.name());
            }
        }
        return id;
    }

    private record BucketItems(int[] ids, int[] weights) {}

    private BucketItems items(BucketDefinition bucket, BucketAlgorithm algorithm) {
        TreeSet<Integer> taken = new TreeSet<>();
        for (BucketItem item : bucket.items()) {
            if (item.position() != null && !taken.add(number(item.position()))) {
                throw new CrushCompileException("item '" + item.name() + "' in bucket '" + bucket.name()
                        + "' has explicit pos " + number(item.position()) + ", which is occupied");
            }
        }
        int size = bucket.items().size();
        if (!taken.isEmpty()) {
            size = Math.max(size, taken.last());
        }
        // The list may be shorter than the highest position. A position that no item can have is refused when its
        // item is placed.
        int length = Math.min(size, bucket.items().size() + 1);
        BucketItems items = new BucketItems(new int[length], new int[length]);
        int sum = 0;
        int next = 0;
        Integer uniform = null;
        for (BucketItem item : bucket.items()) {
            String where = "item '" + item.name() + "' in bucket '" + bucket.name() + "'";
            int id = defined(itemIds.get(item.name()), where + " is not defined");
            int weight = weight(item, id);
            if (algorithm == BucketAlgorithm.UNIFORM) {
                if (uniform != null && uniform != weight) {
                    throw new CrushCompileException("item '" + item.name() + "' in uniform bucket '" + bucket.name()
                            + "' has weight " + Integer.toUnsignedString(weight)
                            + " but previous item(s) have weight "
                            + CppFloatFormat.text(Integer.toUnsignedLong(uniform) / 65536f)
                            + "; uniform bucket items must all have identical weights.");
                }
                uniform = weight;
            }
            int position = item.position() == null ? -1 : number(item.position());
            if (position >= size || position >= items.ids.length) {
                throw new CrushCompileException(where + " has pos " + position + " >= size " + size);
            }
            if (position < 0) {
                while (taken.contains(next)) {
                    next++;
                }
                position = next++;
            }
            items.ids[position] = id;
            items.weights[position] = weight;
            if (Integer.compareUnsigned(-1 - weight, sum) < 0) {
                throw new CrushCompileException(
                        "oh no! our bucket weights are overflowing all over the place, better lower the item weights");
            }
            sum += weight;
        }
        return items;
    }

    private int weight(BucketItem item, int id) {
        if (item.weight() == null) {
            return bucketWeights.getOrDefault(id, 0x10000);
        }
        int weight = fixedPoint(item.weight());
        if (id >= 0 && Integer.compareUnsigned(weight, MAX_DEVICE_WEIGHT) > 0) {
            throw new CrushCompileException("device weight limited to " + MAX_DEVICE_WEIGHT / 0x10000);
        }
        if (id < 0 && Integer.compareUnsigned(weight, MAX_BUCKET_WEIGHT) > 0) {
            throw new CrushCompileException("bucket weight limited to "
                    + Integer.divideUnsigned(MAX_BUCKET_WEIGHT, 0x10000) + " to prevent overflow");
        }
        return weight;
    }

    private static int fixedPoint(String real) {
        return (int) (long) (Float.parseFloat(real) * 65536f);
    }

    // ---- rules

    private void rule(RuleDefinition rule) {
        refuseIf(map.ruleId(rule.name()) >= 0, "rule name '" + rule.name() + "' already defined\n");
        int number = number(rule.id());
        if (map.rule(number) != null) {
            throw new CrushCompileException("rule " + number + " already exists");
        }
        if (number < 0 || (number >= map.maxRules() && map.maxRules() + 1 > MAX_RULES) || number > 1_000_000) {
            throw new CrushCompileException("unable to add rule id " + number + " for rule '" + rule.name() + "'");
        }
        List<RuleStep> steps =
                rule.steps().stream().map(step -> step(rule.name(), step)).toList();
        int type = switch (rule.type()) {
            case "replicated" -> Rule.REPLICATED;
            case "msr_firstn" -> Rule.MSR_FIRSTN;
            case "msr_indep" -> Rule.MSR_INDEP;
            default -> Rule.ERASURE;
        };
        map.addRule(
                number,
                rule.name().isEmpty() ? null : rule.name(),
                new Rule(number, type, number(rule.minSize()), number(rule.maxSize()), steps));
    }

    private RuleStep step(String rule, Step step) {
        return switch (step) {
            case Step.Take take -> RuleStep.take(taken(rule, take));
            case Step.Emit emit -> RuleStep.emit();
            case Step.SetTunableStep set ->
                RuleStep.set(
                        RuleStep.SET_CHOOSE_TRIES + Step.SetTunableStep.NAMES.indexOf(set.what()), number(set.value()));
            case Step.ChooseMsr choose ->
                RuleStep.choose(RuleStep.CHOOSE_MSR, number(choose.count()), typeId(rule, choose.type()));
            case Step.Choose choose -> {
                int op = RuleStep.chooseOp(choose.leaf(), choose.firstn());
                yield RuleStep.choose(op, number(choose.count()), typeId(rule, choose.type()));
            }
        };
    }

    private int typeId(String rule, String type) {
        return defined(typeIds.get(type), "in rule '" + rule + "' type '" + type + "' not defined");
    }

    private int taken(String rule, Step.Take take) {
        int id = defined(itemIds.get(take.item()), "in rule '" + rule + "' item '" + take.item() + "' not defined");
        if (take.deviceClass() == null) {
            return id;
        }
        int classId = map.classId(take.deviceClass());
        if (classId < 0) {
            throw new CrushCompileException(""); // crushtool prints no message here either.
        }
        String where = "in rule '" + rule + "' step take " + take.item();
        Map<Integer, Integer> shadows = defined(map.classBuckets.get(id), where + " has no class information");
        return defined(shadows.get(classId), where + " no matching bucket for class " + take.deviceClass());
    }

    private static void refuseIf(boolean condition, String message) {
        if (condition) {
            throw new CrushCompileException(message);
        }
    }

    /**
     * Checks that a name or id in the map's text is defined, and returns what its lookup has found.
     *
     * @throws CrushCompileException with {@code message} if {@code value} is null
     */
    private static <T> T defined(@Nullable T value, String message) {
        if (value == null) {
            throw new CrushCompileException(message);
        }
        return value;
    }

    // ---- choose_args

    private void chooseArgs(ChooseArgsDefinition definition) {
        long pool = number(definition.pool());
        refuseIf(map.chooseArgs().containsKey(pool), pool + " duplicated");
        NavigableMap<Integer, ChooseArg> args = new TreeMap<>();
        for (ChooseArgDefinition each : definition.args()) {
            int id = number(each.bucketId());
            refuseIf(-1 - id < 0 || -1 - id >= map.maxBuckets(), id + " is out of range");
            Bucket bucket = defined(map.bucket(id), id + " does not exist");
            ChooseArg before = args.getOrDefault(-1 - id, ChooseArg.NONE);
            ChooseArg arg = new ChooseArg(
                    each.weightSet() == null ? before.weightSets() : weightSets(bucket, each.weightSet()),
                    each.ids() == null ? before.ids() : chooseIds(bucket, each.ids()));
            if (!arg.isEmpty()) {
                args.put(-1 - id, arg);
            }
        }
        map.chooseArgs.put(pool, new ChooseArgs(args));
    }

    private static int[][] weightSets(Bucket bucket, List<List<String>> positions) {
        positions.forEach(weights -> requireSize(bucket, weights.size(), "weights"));
        return positions.stream()
                .map(weights ->
                        weights.stream().mapToInt(CrushCompiler::fixedPoint).toArray())
                .toArray(int[][]::new);
    }

    private static int[] chooseIds(Bucket bucket, List<String> ids) {
        requireSize(bucket, ids.size(), "ids");
        return ids.stream().mapToInt(CrushCompiler::number).toArray();
    }

    private static void requireSize(Bucket bucket, int size, String what) {
        if (size != bucket.size()) {
            throw new CrushCompileException(
                    bucket.id() + " needs exactly " + bucket.size() + " " + what + " but got " + size);
        }
    }

    /**
     * Converts digits as C's strtol and a cast to int do: numbers beyond 64 bits saturate, the others keep their lower
     * 32 bits.
     */
    private static int number(String digits) {
        BigInteger value = new BigInteger(digits);
        BigInteger max = BigInteger.valueOf(Long.MAX_VALUE);
        BigInteger min = BigInteger.valueOf(Long.MIN_VALUE);
        return (int) value.min(max).max(min).longValue();
    }
}
