package io.spirula.osd.backend;

import io.spirula.common.encoding.MalformedInput;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.store.ObjectStore;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a replica handle the primary's messages in order. A write may have to wait until its onodes have been read from
 * disk, and later messages queue behind it. The primary's writes in flight bound the queue.
 */
final class ReplicaMessageSequencer {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaMessageSequencer.class);

    private final PgMembership pg;
    private final ObjectStore store;
    private ArrayDeque<Runnable> later = new ArrayDeque<>(0);
    private boolean waiting;
    private boolean handling;

    ReplicaMessageSequencer(PgMembership pg, ObjectStore store) {
        this.pg = pg;
        this.store = store;
    }

    /** Drops the waiting messages, because the interval in which they were sent has ended. */
    void reset() {
        later = new ArrayDeque<>(0);
        waiting = false;
    }

    /** Handles a message after all that came before it. */
    void add(Runnable message) {
        if (waiting || !later.isEmpty()) {
            later.add(message);
        } else {
            message.run();
        }
    }

    /**
     * Runs store reads for the current message, and holds back later messages until {@code done} has handled the
     * result.
     */
    <T> void lookUp(Supplier<T> reads, Consumer<T> done) {
        await(found -> store.lookUp(reads, found), done);
    }

    /**
     * Starts an asynchronous step for the current message, and holds back later messages until {@code done} has handled
     * the result.
     */
    <T> void await(Consumer<Consumer<T>> start, Consumer<T> done) {
        ArrayDeque<Runnable> behind = later;
        waiting = true;
        start.accept(found -> {
            if (behind == later) { // otherwise the interval has ended
                waiting = false;
                done.accept(found);
                goOn();
            }
        });
    }

    private void goOn() {
        if (handling) {
            return; // the loop below goes on
        }
        handling = true;
        try {
            while (!waiting && !later.isEmpty()) {
                handle(later.remove());
            }
        } finally {
            handling = false;
        }
    }

    private void handle(Runnable message) {
        try {
            message.run();
        } catch (MalformedInput e) {
            LOG.warn("{}: dropped a malformed message from a peer: {}", pg, e.getMessage());
        }
    }
}
