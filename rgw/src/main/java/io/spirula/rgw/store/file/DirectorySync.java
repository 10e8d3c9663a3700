package io.spirula.rgw.store.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Makes the names in a folder durable. Threads that ask at the same time share a sync. The first sync also makes the
 * folder's own name durable, because another thread or an earlier process may just have created the folder.
 */
final class DirectorySync {
    private final Path path;
    private final @Nullable DirectorySync parent;
    private final AtomicLong asked = new AtomicLong();
    private long synced;

    /** @param parent the folder above; null if this folder's own name is durable */
    DirectorySync(Path path, @Nullable DirectorySync parent) {
        this.path = path;
        this.parent = parent;
    }

    Path path() {
        return path;
    }

    /** Returns when all changes of names before this call are durable. */
    void sync() throws IOException {
        long mine = asked.incrementAndGet();
        synchronized (this) {
            if (synced >= mine) {
                return;
            }
            long all = asked.get();
            try (FileChannel channel = FileChannel.open(path)) {
                channel.force(true);
            }
            if (synced == 0 && parent != null) {
                parent.sync();
            }
            synced = all;
        }
    }
}
