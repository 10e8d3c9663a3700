package io.spirula.common.store.rocks;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.rocksdb.Env;
import org.rocksdb.Priority;

/**
 * A database's share of RocksDB's background threads, which all databases of a process use. There is one thread for the
 * flushes and one for the compactions of each open database, so that a hanging disk cannot occupy those of another.
 */
public final class RocksBackgroundThreads implements AutoCloseable {
    /** The value of {@code max_background_jobs} with which a database stays within its share. */
    public static final int JOBS = 2;

    private static final AtomicInteger DATABASES = new AtomicInteger();

    private final AtomicBoolean isClosed = new AtomicBoolean();

    /** Adds threads unless a closed database has left some. */
    public RocksBackgroundThreads() {
        int databases = DATABASES.incrementAndGet();
        Env.getDefault()
                .incBackgroundThreadsIfNeeded(databases, Priority.HIGH)
                .incBackgroundThreadsIfNeeded(databases, Priority.LOW);
    }

    @Override
    public void close() {
        if (!isClosed.getAndSet(true)) {
            DATABASES.decrementAndGet();
        }
    }
}
