package io.spirula.it.support;

import static java.util.stream.Collectors.joining;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.HotSpotDiagnosticMXBean.ThreadDumpFormat;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Ends the JVM with a thread dump if no test has started or finished for {@code spirula.deadline} seconds. Without that
 * system property, or with 0, there is no deadline. JUnit's own timeouts only interrupt a test, which ends neither a
 * busy loop nor {@code CompletableFuture.join}.
 *
 * <p>The dump is {@code target/surefire-reports/HUNG-PID.txt}. Its first line names the test.
 */
public final class Watchdog implements TestExecutionListener {
    private static final long DEADLINE_SECONDS = Long.getLong("spirula.deadline", 0);
    private static final long EXIT_SECONDS = 10;
    private static final ScheduledThreadPoolExecutor TIMER = new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().name("test-watchdog").daemon().factory());

    static {
        TIMER.setRemoveOnCancelPolicy(true);
    }

    /** The tests that have started and not finished, with their classes and engines. */
    private final List<TestIdentifier> running = new ArrayList<>();

    private @Nullable Future<?> alarm;

    @Override
    public synchronized void executionStarted(TestIdentifier test) {
        running.add(test);
        resetAlarm();
    }

    @Override
    public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
        running.remove(test);
        resetAlarm();
    }

    private void resetAlarm() {
        if (alarm != null) {
            alarm.cancel(false);
        }
        if (DEADLINE_SECONDS > 0 && !running.isEmpty()) {
            alarm = TIMER.schedule(this::dumpAndExit, DEADLINE_SECONDS, TimeUnit.SECONDS);
        }
    }

    private synchronized void dumpAndExit() {
        String hung =
                running.stream().filter(this::isInnermost).map(Watchdog::name).collect(joining(" "));
        String message = hung + " has not ended within " + DEADLINE_SECONDS + " s (-Dspirula.deadline)";
        try {
            Path dump = Files.createDirectories(
                            Path.of("target/surefire-reports").toAbsolutePath())
                    .resolve("HUNG-" + ProcessHandle.current().pid() + ".txt");
            Files.deleteIfExists(dump);
            ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                    .dumpThreads(dump.toString(), ThreadDumpFormat.TEXT_PLAIN);
            String report = message + "\n" + Files.readString(dump);
            Files.writeString(dump, report);
            System.err.println(report);
        } catch (IOException e) {
            System.err.println(message + "; cannot write the thread dump: " + e);
        } finally {
            ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
            // Shutdown hooks remove containers and mounts, but they may hang, too.
            CompletableFuture.delayedExecutor(EXIT_SECONDS, TimeUnit.SECONDS)
                    .execute(() -> Runtime.getRuntime().halt(1));
            System.exit(1);
        }
    }

    private boolean isInnermost(TestIdentifier test) {
        return running.stream().noneMatch(other -> other.getParentId().equals(Optional.of(test.getUniqueId())));
    }

    private static String name(TestIdentifier test) {
        return switch (test.getSource().orElse(null)) {
            case MethodSource method -> method.getJavaClass().getSimpleName() + "#" + method.getMethodName();
            case ClassSource type -> type.getJavaClass().getSimpleName();
            case null, default -> test.getDisplayName();
        };
    }
}
