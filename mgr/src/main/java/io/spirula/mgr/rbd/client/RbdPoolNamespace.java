package io.spirula.mgr.rbd.client;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.pg.NotifyReplies;
import io.spirula.common.types.Errno;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.librados.WriteOperation;
import io.spirula.mgr.client.ClientRuntime;
import io.spirula.mgr.client.RadosCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One namespace of a pool, with the calls of the object class {@code rbd}. All methods throw RadosException.
 *
 * @param queries limits the number of concurrent read calls, and thereby the memory that their replies can take
 */
record RbdPoolNamespace(Rados rados, IoCtx io, QueryLimit queries, ClientRuntime runtime) {
    static final String DIRECTORY = "rbd_directory";
    static final Consumer<Encoder> NO_INPUT = in -> {};
    static final Duration NOTIFY_TIMEOUT = Duration.ofSeconds(5);
    private static final int NAMES_A_PAGE = 1024;
    private static final int LISTING_BYTES_MAX = 16 << 20;
    private static final int ANSWER_BYTES_MAX = 1 << 20;
    private static final Map<String, Integer> LARGER_ANSWERS =
            Map.of("object_map_load", 17 << 20, "metadata_list", LISTING_BYTES_MAX);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Returns a namespace of another pool, or null if that pool has been deleted. */
    @Nullable
    RbdPoolNamespace other(long pool, Bytes namespace) {
        return RadosCalls.orNull(
                () -> new RbdPoolNamespace(rados, within(rados.ioCtx(pool), namespace), queries, runtime));
    }

    /** Returns an I/O context for a namespace of the pool, with a timeout on every request. */
    static IoCtx within(IoCtx pool, Bytes namespace) {
        return pool.withNamespace(namespace).withTimeout(TIMEOUT);
    }

    /**
     * Calls a read-only method of the object class {@code rbd}, and returns its reply. Fails with E2BIG if the reply is
     * too large; clients of the pool could otherwise exhaust the manager's memory.
     */
    Decoder query(String object, String method, Consumer<Encoder> input) {
        CompletableFuture<Boolean> turn = queries.enter();
        try {
            if (RadosCalls.unless(Errno.ETIMEDOUT, () -> runtime.await(turn, TIMEOUT)) == null) {
                throw RadosException.of(Errno.ETIMEDOUT, "the pool has not answered earlier queries");
            }
            Bytes answer = io.exec(Bytes.of(object), "rbd", method, encode(input));
            if (answer.size() > LARGER_ANSWERS.getOrDefault(method, ANSWER_BYTES_MAX)) {
                throw RadosException.of(Errno.E2BIG, "the answer to " + method + " is too large");
            }
            return new Decoder(answer);
        } finally {
            queries.leave(turn);
        }
    }

    /** Calls a read-only method of the object class {@code rbd}. Returns its reply, or null on ENOENT. */
    @Nullable
    Decoder find(String object, String method, Consumer<Encoder> input) {
        return RadosCalls.orNull(() -> query(object, method, input));
    }

    /**
     * Lists names by calling a paged method of the object class {@code rbd}, until the end or until there are at least
     * {@code most}. Fails with E2BIG if the names are too long in total.
     */
    List<String> names(String object, String method, int most, Function<Decoder, Collection<String>> decoder) {
        List<String> all = new ArrayList<>();
        Collection<String> page;
        long bytes = 0;
        do {
            String after = all.isEmpty() ? "" : all.getLast();
            Decoder found = find(object, method, in -> in.string(after).u64(NAMES_A_PAGE));
            bytes += found == null ? 0 : found.remaining();
            if (bytes > LISTING_BYTES_MAX) {
                throw RadosException.of(Errno.E2BIG, "the names in " + object + " are too long");
            }
            page = found == null ? List.of() : decoder.apply(found);
            all.addAll(page);
        } while (page.size() == NAMES_A_PAGE && all.size() < most);
        return all;
    }

    /**
     * Calls a method of the object class {@code rbd} that maps a string to a string, such as {@code dir_get_id}.
     * Returns an empty string on ENOENT.
     */
    String lookUp(String object, String method, String key) {
        Decoder value = find(object, method, in -> in.string(key));
        return value == null ? "" : value.string();
    }

    void change(String object, String method, Consumer<Encoder> input) {
        WriteOperation operation = new WriteOperation();
        operation.exec("rbd", method, encode(input));
        io.operate(Bytes.of(object), operation);
    }

    void remove(String object) {
        RadosCalls.ifExists(() -> io.remove(object));
    }

    /** Sends one of librbd's notifications to an object's watchers. Ceph: librbd's NotifyMessage. */
    NotifyReplies notifyWatchers(String object, int version, Consumer<Encoder> message, Duration timeout) {
        return io.notify(Bytes.of(object), encode(out -> out.struct(version, 1, message)), timeout);
    }

    private static Bytes encode(Consumer<Encoder> input) {
        Encoder out = new Encoder();
        input.accept(out);
        return out.toBytes();
    }
}
