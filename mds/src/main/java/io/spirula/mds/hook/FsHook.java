package io.spirula.mds.hook;

import java.util.function.IntConsumer;

/**
 * A plugin that may veto and observe the changes below the directories that name it in {@code ceph.dir.hooks}. Metadata
 * servers find hooks with {@link java.util.ServiceLoader}. Both methods run on the thread that serves all clients, so
 * they must not block.
 */
public interface FsHook {
    /** Returns the name by which directories select the hook. */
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
     * Called when a change is durable. There is no call if the server fails before it: code that must not miss a change
     * reads the file system's events instead.
     */
    default void committed(FsEvent change) {}
}
