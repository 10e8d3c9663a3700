package io.spirula.rgw.store;

import java.time.Instant;
import java.util.function.Function;

/**
 * An answer that may come from the summary of a large table. A summary lags by about a second. The last changes of a
 * gateway that has crashed are missing until a sweep has read their shards.
 *
 * @param completeUntil the time before which all changes are included; {@link Instant#MAX} if the answer is exact
 */
public record Summarized<T>(T value, Instant completeUntil) {
    public static <T> Summarized<T> exact(T value) {
        return new Summarized<>(value, Instant.MAX);
    }

    public boolean isExact() {
        return completeUntil.equals(Instant.MAX);
    }

    public <R> Summarized<R> map(Function<T, R> function) {
        return new Summarized<>(function.apply(value), completeUntil);
    }
}
