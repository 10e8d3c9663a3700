package io.spirula.osd.backend;

import io.spirula.common.encoding.MalformedInput;
import io.spirula.osd.pgcore.PgContext;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The order of a primary's messages at another member of the group. A write may have to wait until its objects' records
 * have been read from the disk; the messages behind it wait for it. The primaries' writes in flight limit the number of
 * waiting messages.
 */
final class MessageOrder {
    private static final Logger LOG = LoggerFactory.getLogger(MessageOrder.class);

    private final PgContext pg;
    private ArrayDeque<Runnable> later = new ArrayDeque<>(0);
    private boolean waiting;
    private boolean handling;

    MessageOrder(PgContext pg) {
        this.pg = pg;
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

    /** Looks up what the message that is being handled needs; {@code done} is the rest of its handling. */
    <T> void lookUp(Supplier<T> reads, Consumer<T> done) {
        await(found -> pg.store().lookUp(reads, found), done);
    }

    /**
     * Starts something that gives its result later, for the message that is being handled. {@code done} is the rest of
     * its handling.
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
            LOG.warn("{}: nothing done for a peer, which sent what can't be read: {}", pg, e.getMessage());
        }
    }
}
