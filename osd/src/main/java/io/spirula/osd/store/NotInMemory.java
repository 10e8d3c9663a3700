package io.spirula.osd.store;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Thrown by a read within an {@link Attempt} if the data is only on the disk. The store catches it, has another thread
 * read the data, and starts the next attempt. It has no stack trace.
 */
public final class NotInMemory extends RuntimeException {
    private static final long serialVersionUID = 1;

    /**
     * A read that another thread has to do.
     *
     * @param key identifies the read; equal reads have equal keys
     * @param read does the read; runs on any thread and may take long
     */
    public record Missing(Object key, Supplier<@Nullable Object> read) {}

    public final transient List<Missing> missing;

    public NotInMemory(Object key, Supplier<@Nullable Object> read) {
        this(List.of(new Missing(key, read)));
    }

    public NotInMemory(List<Missing> missing) {
        super("not in memory", null, false, false);
        this.missing = missing;
    }

    /** Runs {@code read} for all items, and then throws one exception for all reads whose data is not in memory. */
    public static <T> void readAll(Iterable<T> items, Consumer<T> read) {
        List<Missing> all = null;
        for (T item : items) {
            try {
                read.accept(item);
            } catch (NotInMemory e) {
                all = all == null ? new ArrayList<>() : all;
                all.addAll(e.missing);
            }
        }
        if (all != null) {
            throw new NotInMemory(all);
        }
    }
}
