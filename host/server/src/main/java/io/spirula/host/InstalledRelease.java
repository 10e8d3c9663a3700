package io.spirula.host;

import io.spirula.common.admin.ReportedCephVersion;
import io.spirula.mgr.plan.HostReport;
import java.io.File;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * The programs that this process runs, and those that its host has installed. The package gives each release a
 * directory of hard links, which stays for as long as a process uses it.
 */
public final class InstalledRelease {
    /** The directory of the distribution that this process runs. */
    public static final Path HOME = Path.of(System.getProperty("spirula.home", "/usr/lib/spirula"));

    private static final Path RELEASES = Path.of("/usr/lib/spirula-releases");
    private static final int F_SETFD = 2;
    private static final int FD_CLOEXEC = 1;

    private InstalledRelease() {}

    static HostReport.Release read() {
        String version = System.getProperty(ReportedCephVersion.SPIRULA_VERSION_PROPERTY, "0");
        if (!HOME.startsWith(RELEASES)) {
            return new HostReport.Release(version, version, version);
        }
        String running = String.valueOf(HOME.getFileName());
        try {
            return new HostReport.Release(
                    running,
                    Files.readSymbolicLink(RELEASES.resolve("current")).toString(),
                    Files.readString(HOME.resolve("downgrades-to")).strip());
        } catch (IOException e) {
            return new HostReport.Release(running, running, version); // The package is being removed.
        }
    }

    /** Replaces this process by the installed program, with the same process id. Returns only by throwing. */
    @SuppressWarnings("restricted")
    public static void execute(List<String> arguments) throws IOException {
        Linker linker = Linker.nativeLinker();
        MethodHandle fcntl = linker.downcallHandle(
                linker.defaultLookup().findOrThrow("fcntl"),
                FunctionDescriptor.of(
                        ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT),
                Linker.Option.firstVariadicArg(2));
        MethodHandle execv = linker.downcallHandle(
                linker.defaultLookup().findOrThrow("execv"),
                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.ADDRESS));
        Path program = RELEASES.resolve("current/bin/spirula");
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment words = arena.allocate(ValueLayout.ADDRESS, arguments.size() + 2L);
            words.setAtIndex(ValueLayout.ADDRESS, 0, arena.allocateFrom(program.toString()));
            for (int i = 0; i < arguments.size(); i++) {
                words.setAtIndex(ValueLayout.ADDRESS, i + 1L, arena.allocateFrom(arguments.get(i)));
            }
            // The JVM's files and sockets would stay open, with their locks and ports.
            for (String name : Objects.requireNonNull(new File("/proc/self/fd").list())) {
                if (Integer.parseInt(name) > 2) {
                    fcntl.invokeWithArguments(Integer.parseInt(name), F_SETFD, FD_CLOEXEC);
                }
            }
            execv.invokeWithArguments(words.getAtIndex(ValueLayout.ADDRESS, 0), words);
        } catch (Throwable e) { // A method handle declares no narrower type.
            throw new IOException("cannot start " + program, e);
        }
        throw new IOException("cannot start " + program);
    }
}
