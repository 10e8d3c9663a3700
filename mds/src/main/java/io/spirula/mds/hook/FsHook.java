package io.spirula.mds.hook;

import java.util.function.IntConsumer;

/**
 * A plugin that may veto and observe the changes below the directories that name it in {@code ceph.dir.hooks}. Metadata
 * servers find hooks with {@link java.util.ServiceLoader}. Both methods run on the thread that serves all clients, so
 * they must not block.
 */
public interface FsHook {
    /** Returns the name by which a directory's {@code ceph.dir.hooks} xattr enables this plugin. */
    String name();

    /**
     * Decides whether a change is carried out. Without an answer within a second, the change fails with ETIMEDOUT. If
     * this method throws an exception, the change fails with EIO.
     *
     * @param answer takes 0 to allow the change, or a positive errno; it may be called on any thread
     */
    default void before(FsEvent change, IntConsumer answer) {
        answer.accept(0);
    }

    /**
     * Called when a change is durable. The call is lost if the MDS fails first, so code that must see every change
     * reads the event log instead, which the xattr {@code ceph.dir.events} enables.
     */
    default void committed(FsEvent change) {}
}
