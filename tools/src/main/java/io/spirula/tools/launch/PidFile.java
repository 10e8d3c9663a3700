package io.spirula.tools.launch;

import static io.spirula.common.config.GlobalConf.PID_FILE;

import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The file of the option {@code pid_file}, which contains the daemon's process id. It is locked while the daemon runs,
 * and removed when the daemon ends. Ceph: global/pidfile.cc.
 */
record PidFile(Path path, FileChannel file, CountDownLatch removed) implements AutoCloseable {
    private static final long END_SECONDS = 10;

    /**
     * Creates and locks the file. Returns null if the configuration names none.
     *
     * @throws ConfigException if another process has locked it
     */
    static @Nullable PidFile write(Config config) {
        String name = config.get(PID_FILE);
        if (name.isBlank()) {
            return null;
        }
        Path path = Path.of(name);
        FileChannel file;
        try {
            file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (file.tryLock() == null) {
                file.close();
                throw new ConfigException("failed to lock pidfile " + path + " because another process locked it");
            }
            byte[] id = (ProcessHandle.current().pid() + "\n").getBytes(StandardCharsets.US_ASCII);
            file.write(ByteBuffer.wrap(id)); // The file is never empty: a program that started this one may read it.
            file.truncate(id.length);
        } catch (IOException e) {
            throw new ConfigException("can't write the pid file " + path + ": " + e.getMessage(), e);
        }
        PidFile pidFile = new PidFile(path, file, new CountDownLatch(1));
        Runtime.getRuntime().addShutdownHook(new Thread(pidFile::awaitRemoval));
        return pidFile;
    }

    /** Waits until the pid file has been removed, so that the process does not exit and leave the file behind. */
    private void awaitRemoval() {
        try {
            removed.await(END_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Removes the file. */
    @Override
    public void close() {
        try {
            Files.deleteIfExists(path);
            file.close();
        } catch (IOException e) {
            LoggerFactory.getLogger(PidFile.class).warn("can't remove the pid file {}: {}", path, e.toString());
        } finally {
            removed.countDown();
        }
    }
}
