package io.spirula.osd.backend;

import io.spirula.common.encoding.Bytes;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Joins several concurrent reads: runs one callback when all have completed. */
public final class ReadCompletionBarrier {
    /** The number of reads in flight, plus one until {@link #then} is called. */
    private int left = 1;

    private @Nullable StoreException failure;
    private Runnable done = () -> {};
    private Consumer<StoreException> failed = _ -> {};

    /** Returns the completion callback for one more read. It passes the data to {@code arrived}. */
    public ObjectStore.ReadCallback add(Consumer<Bytes> arrived) {
        return add(false, arrived);
    }

    /**
     * Returns the completion callback for one more read, and allows the store to deliver the data in a
     * {@linkplain ObjectStore.ReadCallback#mayLend pooled buffer}. The callback passes the data to {@code arrived}.
     */
    public ObjectStore.ReadCallback addLent(Consumer<Bytes> arrived) {
        return add(true, arrived);
    }

    private ObjectStore.ReadCallback add(boolean lent, Consumer<Bytes> arrived) {
        left++;
        return new ObjectStore.ReadCallback() {
            @Override
            public boolean mayLend() {
                return lent;
            }

            @Override
            public void done(Bytes data) {
                arrived.accept(data);
                countDown();
            }

            @Override
            public void failed(StoreException why) {
                failure = why;
                countDown();
            }
        };
    }

    /**
     * Calls {@code allDone} or {@code anyFailed} when all added reads have completed, immediately if they already have.
     */
    public void then(Runnable allDone, Consumer<StoreException> anyFailed) {
        done = allDone;
        failed = anyFailed;
        countDown();
    }

    private void countDown() {
        if (--left > 0) {
            return;
        }
        if (failure == null) {
            done.run();
        } else {
            failed.accept(failure);
        }
    }
}
