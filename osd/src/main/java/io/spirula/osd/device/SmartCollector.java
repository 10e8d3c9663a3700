package io.spirula.osd.device;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.spirula.common.device.SmartReport;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Collects the SMART data of an OSD's disks, on a thread of its own.
 *
 * <p>The right to ask a disk for SMART data is also the right to erase it, so daemons do not have it. Instead,
 * spirula-smart.timer runs smartctl as root, and leaves its output in /run/spirula-smart. An OSD runs smartctl itself
 * only if there is no such file and it may open the disk anyway, as in a privileged container.
 */
public final class SmartCollector implements AutoCloseable {
    private static final Duration PERIOD = Duration.ofMinutes(1);
    private static final int PERIODS_BETWEEN_CALLS = 30;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String STATUS = "\"smart_status\"";

    private final Path root;
    private final List<PhysicalDisk> disks;
    private final Duration timeout;
    private final Thread thread = Thread.ofPlatform().daemon().name("smart").unstarted(this::run);

    /** The last smartctl of each disk. A dead disk can block one so that it cannot be killed. */
    private final Map<String, Process> calls = new HashMap<>();

    private volatile Map<String, String> reports = Map.of();

    /** @param root the directory that has {@code dev}, {@code run} and {@code usr} */
    SmartCollector(Path root, List<PhysicalDisk> disks, Duration timeout) {
        this.root = root;
        this.disks = disks;
        this.timeout = timeout;
    }

    public static SmartCollector start(List<PhysicalDisk> disks) {
        SmartCollector collector = new SmartCollector(Path.of("/"), disks, TIMEOUT);
        if (disks.stream().anyMatch(disk -> SmartReport.isSupported(disk.dev()))) {
            collector.thread.start();
        }
        return collector;
    }

    /** Returns smartctl's latest output by {@link PhysicalDisk#key}. Does not block. */
    public Map<String, String> reports() {
        return reports;
    }

    private void run() {
        try {
            for (long period = 0; ; period++) {
                collect(period % PERIODS_BETWEEN_CALLS == 0);
                Thread.sleep(PERIOD);
            }
        } catch (InterruptedException e) {
            calls.values().forEach(Process::destroyForcibly);
        }
    }

    /** @param mayCall whether it is time to run smartctl for the disks that have no file */
    void collect(boolean mayCall) throws InterruptedException {
        Map<String, String> next = new TreeMap<>(reports);
        for (PhysicalDisk disk : disks) {
            Path file = root.resolve("run/spirula-smart/" + disk.dev() + "-" + disk.sequence() + ".json");
            try {
                if (Files.exists(file)) {
                    next.merge(disk.key(), read(Files.newInputStream(file)), SmartCollector::preferred);
                } else if (mayCall && SmartReport.isSupported(disk.dev())) {
                    next.merge(disk.key(), call(disk), SmartCollector::preferred);
                }
            } catch (IOException e) {
                next.merge(disk.key(), SmartReport.error("cannot get SMART data: " + e), SmartCollector::preferred);
            }
        }
        reports = Collections.unmodifiableMap(next);
    }

    /** Keeps the last verdict of a disk that sleeps or no longer answers, so that an alarm does not end by that. */
    private static String preferred(String old, String fresh) {
        return old.contains(STATUS) && !fresh.contains(STATUS) ? old : fresh;
    }

    private String call(PhysicalDisk disk) throws IOException, InterruptedException {
        Optional<Path> smartctl = Stream.of("usr/sbin", "usr/local/sbin", "usr/bin")
                .map(directory -> root.resolve(directory).resolve("smartctl"))
                .filter(Files::isExecutable)
                .findFirst();
        Path device = root.resolve("dev").resolve(disk.dev());
        if (smartctl.isEmpty()) {
            return SmartReport.error(SmartReport.NOT_INSTALLED);
        }
        if (!Files.isReadable(device)) {
            return SmartReport.error("only root may read SMART data, and spirula-smart.timer has not reported yet");
        }
        String late = SmartReport.error("smartctl did not end within " + timeout.toSeconds() + " s");
        Process last = calls.get(disk.dev());
        if (last != null && last.isAlive()) {
            return late;
        }
        List<String> command = new ArrayList<>(List.of(smartctl.get().toString()));
        command.addAll(SmartReport.OPTIONS);
        command.add(device.toString());
        Process process = new ProcessBuilder(command)
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        calls.put(disk.dev(), process);
        // The pipe holds a whole report. A program that prints more than fits there runs into the timeout.
        if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
            process.destroyForcibly();
            return late;
        }
        return read(process.getInputStream());
    }

    /** Reads one byte more than a report may have, so that the manager sees if it was too long. */
    private static String read(InputStream stream) throws IOException {
        try (stream) {
            return new String(stream.readNBytes(SmartReport.CHARS_MAX + 1), UTF_8);
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
