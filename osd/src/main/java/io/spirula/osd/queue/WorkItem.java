package io.spirula.osd.queue;

/**
 * An item of the OSD's op queue, which runs on the reactor. Items of one owner in one class run in the order in which
 * they were added.
 */
public interface WorkItem {
    WorkClass kind();

    /** Returns the id of the client or OSD that the work is for. Owners within a class have equal shares. */
    long owner();

    /**
     * Returns the key by which owners are grouped, such as the client's user. The weighted scheduler goes round-robin
     * over keys first, and then over the owners of one key.
     */
    default Object key() {
        return owner();
    }

    /** Returns about how many bytes the work reads or writes. */
    long bytes();

    void run();

    /** An internal work item, such as a recovery or scrub step. Op listings do not show it. */
    record InternalWorkItem(WorkClass kind, long owner, long bytes, Runnable task) implements WorkItem {
        @Override
        public void run() {
            task.run();
        }
    }
}
