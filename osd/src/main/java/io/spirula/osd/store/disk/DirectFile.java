package io.spirula.osd.store.disk;

import io.spirula.common.env.Reactor;
import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A block file on a file system. It uses direct I/O, which avoids copies in the page cache. If the file system does not
 * support that, it uses buffered I/O.
 */
public final class DirectFile implements BlockFile {
    // The file is sparse and grows in steps, because each write beyond its end costs the file system a change of the
    // file's size. A step is an eighth of the size, within these limits.
    private static final long MIN_STEP = 1L << 20;
    private static final long MAX_STEP = 64L << 20;

    private final Path path;
    private final FileChannel channel;
    private volatile long length;

    /** Opened by the first call that may wait, because linking its functions takes as long as many reads. */
    private volatile @Nullable LinuxFile linux;

    private final AtomicBoolean isLinuxTried = new AtomicBoolean();

    private DirectFile(Path path, FileChannel channel) throws IOException {
        this.path = path;
        this.channel = channel;
        length = channel.size();
    }

    public static DirectFile open(Path path) throws IOException {
        Set<OpenOption> options =
                new HashSet<>(Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE));
        Set<OpenOption> direct = new HashSet<>(options);
        direct.addAll(directOption());
        try {
            return new DirectFile(path, FileChannel.open(path, direct));
        } catch (UnsupportedOperationException | IOException e) {
            // Some file systems, such as tmpfs, refuse direct I/O. Any other error occurs again here.
            return new DirectFile(path, FileChannel.open(path, options));
        }
    }

    /**
     * Returns the JDK's option for direct I/O, or an empty set if the JDK has none. The option is not part of the
     * standard API, so it is looked up by its name.
     */
    private static Set<OpenOption> directOption() {
        try {
            Class<?> options = Class.forName("com.sun.nio.file.ExtendedOpenOption");
            return Set.of((OpenOption) options.getField("DIRECT").get(null));
        } catch (ReflectiveOperationException e) {
            return Set.of();
        }
    }

    @Override
    public void write(long position, ByteBuffer source) throws IOException {
        long end = position + source.remaining();
        if (end > length) {
            grow(end);
        }
        for (long at = position; source.hasRemaining(); ) {
            at += channel.write(source, at);
        }
    }

    @Override
    public synchronized void allocateBehind(long end) throws IOException {
        if (end > length) {
            ByteBuffer zeros = Zeros.STEP.duplicate();
            while (zeros.hasRemaining()) {
                channel.write(zeros, end + zeros.position());
            }
            length = end + MIN_STEP;
        }
    }

    private static final class Zeros {
        static final ByteBuffer STEP = BlockFile.buffer((int) MIN_STEP);
    }

    private synchronized void grow(long end) throws IOException {
        if (end > length) {
            long wanted = end + Math.clamp(end / 8, MIN_STEP, MAX_STEP) & -MIN_STEP;
            try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
                file.setLength(wanted);
            }
            length = wanted;
        }
    }

    @Override
    public void read(long position, ByteBuffer target) throws IOException {
        for (long at = position; target.hasRemaining(); ) {
            int got = channel.read(target, at);
            at += Math.max(0, got);
            if (got < 0 || at % ALIGNMENT != 0) {
                throw new EOFException(path + " ends before " + (at + target.remaining()));
            }
        }
    }

    @Override
    public boolean readCached(long position, ByteBuffer target, boolean wait) {
        LinuxFile opened = wait ? linux() : linux;
        return opened != null && opened.read(position, target, wait);
    }

    @Override
    public @Nullable PageWaits openWaits(Reactor reactor) {
        LinuxFile opened = linux();
        return opened == null ? null : opened.openWaits(reactor);
    }

    @Override
    public void discard(long position, long length) {
        LinuxFile opened = linux();
        if (opened != null) {
            opened.punchHole(position, length);
        }
    }

    private @Nullable LinuxFile linux() {
        if (isLinuxTried.compareAndSet(false, true)) {
            linux = LinuxFile.open(path);
        }
        return linux;
    }

    @Override
    public void sync() throws IOException {
        channel.force(false);
    }

    @Override
    public void close() throws IOException {
        LinuxFile opened = linux;
        linux = null;
        if (opened != null) {
            opened.close();
        }
        channel.close();
    }
}
