package io.spirula.librados;

import io.spirula.common.encoding.Bytes;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Observes a client's reads, writes and listings of objects, for metrics, traces or logs. Commands, watches and
 * notifications are not reported. An exception of a listener is logged, and does not affect the operation.
 *
 * <pre>{@code
 * Rados.builder().listener(request -> outcome -> latencies.record(request.name(), outcome.elapsed()));
 * }</pre>
 *
 * @see RadosBuilder#listener
 */
@FunctionalInterface
public interface OperationListener {
    /**
     * Handles the start of an operation, on the thread that has started it. Many threads may call this at once.
     *
     * @param request what the operation does
     * @return the callback for the operation's end. It is called exactly once, before the operation's future completes,
     *     and usually on the client's reactor, where it must not block.
     */
    Consumer<Outcome> started(Request request);

    /**
     * An operation on an object, or one page of a listing.
     *
     * @param name Ceph's name of the last step that reads or writes data, or else of the last step, such as
     *     {@code read}, {@code writefull} or {@code pgnls}; for an object class it is the class and the method, as in
     *     {@code lock.lock}
     * @param pool the pool's name
     * @param namespace the object's namespace
     * @param object the object's name; empty for a listing
     * @param sentBytes the bytes of data, attributes and keys in the request
     */
    record Request(String name, String pool, Bytes namespace, Bytes object, long sentBytes) {}

    /**
     * The end of an operation.
     *
     * @param error the reason why it has failed, or null if it has succeeded
     * @param elapsed the time since its start, with the wait for the client's limits of in-flight operations
     * @param receivedBytes the bytes of data, attributes and keys in the reply
     * @param attempts how often the request was sent; more than 1 after a failure of an OSD or a connection
     * @param osd the OSD that got the last attempt, or -1 if there was none
     */
    record Outcome(@Nullable RadosException error, Duration elapsed, long receivedBytes, int attempts, int osd) {}
}
