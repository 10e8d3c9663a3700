package io.spirula.it.disk;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.Shell;
import io.spirula.it.support.Prerequisites;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Mounts a separate small file system on a daemon's directory. A file occupies some of the space until the test frees
 * it.
 */
final class SmallDisk implements AutoCloseable {
    /**
     * The size of the ballast file, which the test deletes to free space. The freed space must suffice for everything
     * that a store rewrites when it opens.
     */
    private static final int BALLAST_BYTES = 128 << 20;

    private static final long SPARE_BYTES = 7 << 20;
    private static final long EXT4_IOC_SHUTDOWN = 0x8004587dL;
    private static final int EXT4_GOING_FLAGS_NOLOGFLUSH = 2;
    private static final Shell SHELL = new Shell(Map.of());
    private final Path image;
    private final Path mounted;
    /** Runs if the tests are interrupted. */
    private final Thread unmountAtExit = new Thread(this::unmount);

    private SmallDisk(Path image, Path mounted) {
        this.image = image;
        this.mounted = mounted;
        Runtime.getRuntime().addShutdownHook(unmountAtExit);
    }

    static SmallDisk mount(Path temp, Path store, int mebibytes) throws IOException {
        return mount(temp, store, mebibytes, "e2fsprogs", List.of("mkfs.ext4", "-F", "-m", "0"));
    }

    /** @param mkfs a program of the Debian package {@code tools}, and its options */
    static SmallDisk mount(Path temp, Path store, int mebibytes, String tools, List<String> mkfs) throws IOException {
        Prerequisites.root();
        Prerequisites.installed(tools, mkfs.getFirst());
        Path image = temp.resolve("image");
        Path aside = temp.resolve("aside");
        SHELL.run("truncate", "-s", mebibytes + "M", image.toString()).ok();
        SHELL.run(Stream.concat(mkfs.stream(), Stream.of("-q", image.toString()))
                        .toArray(String[]::new))
                .ok();
        Files.createDirectories(aside);
        Shell.Result mount = SHELL.run("mount", "-o", "loop", image.toString(), aside.toString());
        Prerequisites.check(
                mount.code() == 0, "cannot mount a loop device: " + mount.err().strip());
        SHELL.run("cp", "-a", "--sparse=always", store + "/.", aside + "/").ok();
        SHELL.run("mount", "--move", aside.toString(), store.toString());
        // The mount cannot be moved, for example below a shared one.
        if (SHELL.run("mountpoint", "-q", store.toString()).code() != 0) {
            SHELL.run("mount", "--bind", aside.toString(), store.toString()).ok();
            SHELL.run("umount", aside.toString()).ok();
        }
        Files.write(store.resolve("ballast"), new byte[BALLAST_BYTES]);
        return new SmallDisk(image, store);
    }

    /** Fills the disk except for a few mebibytes. */
    void fill() throws IOException {
        fill(SPARE_BYTES);
    }

    /** Fills the disk until at most {@code spareBytes} are free, but no more than one mebibyte beyond that. */
    void fill(long spareBytes) throws IOException {
        try (RandomAccessFile ballast =
                new RandomAccessFile(mounted.resolve("more-ballast").toFile(), "rw")) {
            byte[] mebibyte = new byte[1 << 20];
            ballast.seek(ballast.length());
            try {
                while (Files.getFileStore(mounted).getUsableSpace() > spareBytes) {
                    ballast.write(mebibyte);
                }
            } catch (IOException e) { // RocksDB has just preallocated the rest for its log.
                if (Files.getFileStore(mounted).getUsableSpace() > spareBytes) {
                    throw e;
                }
                ballast.setLength(Math.max(0, ballast.length() - spareBytes));
            }
        }
    }

    /** Fills the disk until a write fails, as a runaway log does. */
    void fillCompletely() {
        for (String size : new String[] {"1M", "1K"}) {
            String file = "of=" + mounted.resolve("more-ballast");
            SHELL.run("dd", "if=/dev/zero", file, "bs=" + size, "oflag=append", "conv=notrunc");
            SHELL.run("sync", "-f", mounted.toString());
        }
    }

    /** Makes the file system refuse all writes, as it does after an error. */
    void abort() {
        SHELL.run("mount", "-o", "remount,abort", mounted.toString()).ok();
    }

    void makeRoom() throws IOException {
        Files.deleteIfExists(mounted.resolve("ballast"));
        Files.deleteIfExists(mounted.resolve("more-ballast"));
    }

    /** Makes the disk return EIO from now on, except for its first mebibytes. */
    void fail(int mebibytes) {
        SHELL.run("truncate", "-s", mebibytes + "M", image.toString()).ok();
        String device = SHELL.run("losetup", "-j", image.toString(), "-O", "NAME", "-n")
                .ok()
                .out()
                .strip();
        SHELL.run("losetup", "-c", device).ok();
    }

    /**
     * Returns the disk as it would be after a power failure now, mounted below {@code directory}. It lacks all data
     * that no program has synced.
     */
    SmallDisk afterPowerCut(Path directory) throws IOException {
        Path copy = directory.resolve("image");
        Path mountPoint = Files.createDirectories(directory.resolve("mounted"));
        SHELL.run("cp", "--sparse=always", image.toString(), copy.toString()).ok();
        SHELL.run("mount", "-o", "loop", copy.toString(), mountPoint.toString()).ok();
        return new SmallDisk(copy, mountPoint);
    }

    /**
     * Stops the file system at one instant, while programs write to it: nothing reaches the disk any more, not even the
     * file system's journal. {@link #afterPowerCut} cannot do that, because its copy takes time.
     */
    void cutPower() {
        try (Arena arena = Arena.ofConfined()) {
            int directory = call(
                    "open",
                    FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT),
                    arena.allocateFrom(mounted.toString()),
                    0);
            int result = call(
                    "ioctl",
                    FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS),
                    directory,
                    EXT4_IOC_SHUTDOWN,
                    arena.allocateFrom(JAVA_INT, EXT4_GOING_FLAGS_NOLOGFLUSH));
            call("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT), directory);
            assertThat(result).as("the shutdown of " + mounted).isZero();
        }
    }

    @SuppressWarnings("restricted")
    private static int call(String function, FunctionDescriptor type, Object... arguments) {
        Linker linker = Linker.nativeLinker();
        try {
            return (int) linker.downcallHandle(linker.defaultLookup().findOrThrow(function), type)
                    .invokeWithArguments(arguments);
        } catch (Throwable e) {
            throw new AssertionError(e);
        }
    }

    /** Mounts the disk again, without all data that no program had synced. The daemon must not be running any more. */
    void restorePower() {
        SHELL.run("umount", mounted.toString()).ok();
        // A new loop device: mount would reuse the old one, whose stopped file system another namespace may still hold.
        String script = "d=$(losetup --find --show \"$0\") && mount $d \"$1\" && losetup --detach $d";
        SHELL.run("sh", "-c", script, image.toString(), mounted.toString()).ok();
    }

    void sync() {
        SHELL.run("sync", "--file-system", mounted.toString()).ok();
    }

    Path directory() {
        return mounted;
    }

    /** Unmounts the file system, whose contents are lost. The daemon must not be running any more. */
    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(unmountAtExit);
        unmount();
    }

    private void unmount() {
        SHELL.run("umount", "-l", mounted.toString());
    }
}
