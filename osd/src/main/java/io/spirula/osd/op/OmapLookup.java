package io.spirula.osd.op;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethodHelpers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the omap keys of one op in batches. It yields to other clients between batches, because thousands of keys
 * would block the reactor for hundreds of milliseconds.
 *
 * @param <T> the type of the argument that follows each key in the operation's input
 */
final class OmapLookup<T> implements IntSupplier {
    static final int SLICE_KEYS = 256;

    /** Receives the omap values that were looked up, and computes the op's result. */
    interface ValueVisitor<T> {
        /**
         * Receives one requested key, with its argument from the op's input and its omap value.
         *
         * @param value null if the omap does not have the key
         */
        void visit(Bytes key, T argument, @Nullable Bytes value);

        /** Returns the operation's result, after all keys were visited. */
        int finish();
    }

    private final OpExecution x;
    private final Decoder in;
    private final Function<Decoder, T> argument;
    private final ValueVisitor<T> use;
    private int left;
    private long valueBytes;

    /** The current batch of keys. It is kept because the lookup is retried if the store has to read from disk. */
    private final List<Map.Entry<Bytes, T>> slice = new ArrayList<>();

    /**
     * Prepares the lookup of the omap keys in an op's input.
     *
     * @param input the number of keys, and each key with its argument
     */
    OmapLookup(OpExecution x, Bytes input, Function<Decoder, T> argument, ValueVisitor<T> use) {
        this.x = x;
        this.argument = argument;
        this.use = use;
        in = x.budget.keys(input);
        left = in.count(Integer.BYTES);
    }

    @Override
    public int getAsInt() {
        for (; left > 0 && slice.size() < SLICE_KEYS; left--) {
            slice.add(Map.entry(in.bytes(), argument.apply(in)));
        }
        List<Bytes> keys = slice.stream().map(Map.Entry::getKey).toList();
        SortedMap<Bytes, Bytes> found = x.state.hasOmap() ? OmapReadOps.find(x, keys) : new TreeMap<>();
        long bytes = OpResourceBudget.size(found.values());
        valueBytes += bytes;
        ClassMethodHelpers.require(
                valueBytes <= OmapReadOps.maxValueBytes(x) && x.budget.mayRead(bytes), Errno.EMSGSIZE);
        slice.forEach(entry -> use.visit(entry.getKey(), entry.getValue(), found.get(entry.getKey())));
        slice.clear();
        return left > 0 ? OpExecution.AGAIN : use.finish();
    }
}
