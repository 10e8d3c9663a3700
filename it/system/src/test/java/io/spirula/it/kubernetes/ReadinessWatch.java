package io.spirula.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Records every change of the pods' readiness. A pod that terminates, or does not exist, is unready. */
final class ReadinessWatch implements AutoCloseable {
    private static final String FORMAT = "jsonpath={.metadata.name} "
            + "{.status.conditions[?(@.type=='Ready')].status}{.metadata.deletionTimestamp}{'\\n'}";

    private final Process process;
    private final Path events;

    /** Returns when the watch has seen the pods that a label selects. */
    ReadinessWatch(KubernetesLab lab, String selector, Path events) throws IOException {
        this.events = events;
        process = new ProcessBuilder(lab.command("kubectl", "get", "pods", "--watch", "-l", selector, "-o", FORMAT))
                .redirectErrorStream(true)
                .redirectOutput(events.toFile())
                .start();
        Await.that("the watch begins", this::text, text -> !text.isEmpty());
    }

    /** Returns the successive sets of unready pods, without the empty ones. */
    List<Set<String>> unreadyPods() {
        assertThat(process.isAlive()).as("the watch runs: %s", text()).isTrue();
        List<Set<String>> history = new ArrayList<>();
        Set<String> unready = new TreeSet<>();
        for (String event : text().lines().toList()) {
            String pod = event.substring(0, event.indexOf(' '));
            boolean changed = event.endsWith(" True") ? unready.remove(pod) : unready.add(pod);
            if (changed && !unready.isEmpty()) {
                history.add(new TreeSet<>(unready));
            }
        }
        return history;
    }

    private String text() {
        try {
            return Files.readString(events);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
