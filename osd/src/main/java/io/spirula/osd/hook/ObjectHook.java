package io.spirula.osd.hook;

import io.spirula.common.event.ObjectEvent;

/**
 * A plugin that the OSD calls before and after each client write to the pools that enable it. OSDs find hooks with
 * {@link java.util.ServiceLoader}. Both methods run on the thread that serves all clients of the OSD, so they must not
 * block: long work belongs on the hook's own threads.
 */
public interface ObjectHook {
    /** Returns the name by which a pool's application metadata enables this plugin. */
    String name();

    /**
     * Decides whether a write is carried out. The write, and later ones to the same object, wait until {@code answer}
     * is called. If the pool's time limit passes before, the write fails with ETIMEDOUT. If this method throws an
     * exception, the write fails with EIO. A write that is interrupted, for example by the failure of an OSD, starts
     * again, and its hooks are asked again.
     */
    default void before(ProposedWrite write, VerdictCallback answer) {
        answer.allow();
    }

    /**
     * Called when a write is durable on all OSDs of its placement group. The call is lost if the OSD fails first, so
     * code that must see every write reads the pool's event log instead: a change feed that is stored atomically with
     * the writes.
     */
    default void committed(ObjectEvent event) {}

    /**
     * The callback through which a hook allows or refuses a write. May be called on any thread; calls after the first
     * have no effect.
     */
    interface VerdictCallback {
        void allow();

        /**
         * Fails the write.
         *
         * @param errno a positive number, which the client gets; see {@link io.spirula.common.types.Errno}
         */
        void refuse(int errno);
    }
}
