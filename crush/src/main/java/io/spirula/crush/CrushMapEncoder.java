package io.spirula.crush;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Encodes the binary form of a CRUSH map, the reverse of {@link CrushMapDecoder}. Ceph: CrushWrapper::encode. */
final class CrushMapEncoder {
    static final int MAGIC = 0x00010000;

    private final AbstractCrushMap map;
    private final long features;
    /**
     * The compat weight set, which is encoded in place of the bucket weights for clients without choose_args support.
     * Empty for other clients.
     */
    private final ChooseArgs compatWeightSet;

    private ByteBuffer out = ByteBuffer.allocate(4096).order(ByteOrder.LITTLE_ENDIAN);

    CrushMapEncoder(AbstractCrushMap map, long features) {
        this.map = map;
        this.features = features;
        boolean compat = !map.chooseArgs.isEmpty() && !CrushFeatures.has(features, CrushFeatures.SERVER_LUMINOUS);
        this.compatWeightSet = compat ? map.chooseArgs.firstEntry().getValue() : ChooseArgs.EMPTY;
    }

    byte[] encode() {
        i32(MAGIC);
        i32(map.maxBuckets());
        i32(map.maxRules());
        i32(map.maxDevices());
        map.buckets.forEach(this::bucket);
        map.rules.forEach(this::rule);
        table(map.typeNames, this::name);
        table(map.itemNames, this::name);
        table(map.ruleNames, this::name);
        tunables(map.tunables());
        if (CrushFeatures.has(features, CrushFeatures.SERVER_LUMINOUS)) {
            table(map.itemClasses, this::i32);
            table(map.classNames, this::name);
            table(map.classBuckets, byClass -> table(byClass, this::i32));
            chooseArgs();
        }
        // Absent values mean the defaults. Without them, the encoding is the one that older releases know.
        if (CrushFeatures.has(features, CrushFeatures.MSR) && CrushFeatures.hasNondefaultTunablesMsr(map.tunables())) {
            i32(map.tunables().msrDescents());
            i32(map.tunables().msrCollisionTries());
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    private void bucket(@Nullable Bucket bucket) {
        if (bucket == null) {
            i32(0);
            return;
        }
        int code = bucket.algorithm().code();
        i32(code);
        i32(bucket.id());
        u16(bucket.type());
        u8(code);
        u8(bucket.hash());
        i32(bucket.weight());
        i32(bucket.size());
        all(bucket.items);
        switch (bucket) {
            case UniformBucket b -> i32(b.itemWeight);
            case ListBucket b -> pairs(b.itemWeights, b.sumWeights);
            case TreeBucket b -> {
                u8(b.nodeWeights.length);
                all(b.nodeWeights);
            }
            case StrawBucket b when b.straws != null -> pairs(b.itemWeights, b.straws);
            case StrawBucket b -> all(encodedWeights(b));
        }
    }

    private int[] encodedWeights(StrawBucket bucket) {
        int[][] sets = compatWeightSet.of(bucket.id()).weightSets();
        return sets.length > 0 ? sets[0] : bucket.itemWeights;
    }

    private void rule(@Nullable Rule rule) {
        if (rule == null) {
            i32(0);
            return;
        }
        i32(1);
        i32(rule.steps().size());
        u8(rule.ruleset());
        u8(rule.type());
        u8(rule.minSize());
        u8(rule.maxSize());
        for (RuleStep step : rule.steps()) {
            i32(step.op());
            i32(step.arg1());
            i32(step.arg2());
        }
    }

    private void tunables(Tunables t) {
        i32(t.chooseLocalTries());
        i32(t.chooseLocalFallbackTries());
        i32(t.chooseTotalTries());
        i32(t.chooseleafDescendOnce());
        u8(t.chooseleafVaryR());
        u8(t.strawCalcVersion());
        i32(t.allowedBucketAlgs());
        if (CrushFeatures.has(features, CrushFeatures.TUNABLES5)) {
            u8(t.chooseleafStable());
        }
    }

    private void chooseArgs() {
        i32(map.chooseArgs.size());
        map.chooseArgs.forEach((pool, args) -> {
            i64(pool);
            table(args.byIndex(), arg -> {
                i32(arg.weightSets().length);
                for (int[] weights : arg.weightSets()) {
                    i32(weights.length);
                    all(weights);
                }
                i32(arg.ids().length);
                all(arg.ids());
            });
        });
    }

    private void name(String name) {
        byte[] bytes = name.getBytes(StandardCharsets.ISO_8859_1);
        i32(bytes.length);
        ensureCapacity(bytes.length).put(bytes);
    }

    private <V> void table(Map<Integer, V> table, Consumer<V> encoder) {
        i32(table.size());
        table.forEach((key, value) -> {
            i32(key);
            encoder.accept(value);
        });
    }

    private void pairs(int[] first, int[] second) {
        for (int i = 0; i < first.length; i++) {
            i32(first[i]);
            i32(second[i]);
        }
    }

    private void all(int[] values) {
        for (int value : values) {
            i32(value);
        }
    }

    private void u8(int value) {
        ensureCapacity(1).put((byte) value);
    }

    private void u16(int value) {
        ensureCapacity(2).putShort((short) value);
    }

    private void i32(int value) {
        ensureCapacity(4).putInt(value);
    }

    private void i64(long value) {
        ensureCapacity(8).putLong(value);
    }

    /** Returns the output buffer, grown if necessary so that {@code bytes} more bytes fit. */
    private ByteBuffer ensureCapacity(int bytes) {
        if (out.remaining() < bytes) {
            ByteBuffer larger =
                    ByteBuffer.allocate(2 * (out.capacity() + bytes)).order(ByteOrder.LITTLE_ENDIAN);
            out = larger.put(out.flip());
        }
        return out;
    }
}
