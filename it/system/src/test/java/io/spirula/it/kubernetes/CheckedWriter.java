package io.spirula.it.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A process of {@code it/system/kubernetes/checked-writer}, which uses the Service and the keys of a release. */
final class CheckedWriter implements AutoCloseable {
    /**
     * The events since the previous report.
     *
     * @param failed the requests that failed after the SDK's retries
     * @param wrong the answers that contradict an acknowledged change
     */
    record Report(int acknowledged, int keys, int slowestSeconds, List<String> failed, List<String> wrong) {}

    private static final String START = """
        key() { kubectl get secret spirula -o "jsonpath={.data.$1}" | base64 -d; }
        AWS_ACCESS_KEY_ID=$(key access-key) AWS_SECRET_ACCESS_KEY=$(key secret-key) exec "$0" "http://$1:7480" checked
        """;

    private final Process process;
    private final BufferedReader reports;
    private final Path errors;

    /** @param errors takes the standard error of the process */
    CheckedWriter(KubernetesLab lab, String service, Path errors) throws IOException {
        String program = Path.of("kubernetes/checked-writer").toAbsolutePath().toString();
        this.errors = errors;
        process = new ProcessBuilder(lab.command("bash", "-euc", START, program, service))
                .redirectError(errors.toFile())
                .start();
        reports = process.inputReader(UTF_8);
    }

    /** Waits for further writes, and fails if the bucket lacks an acknowledged change. The program has deadlines. */
    Report verify() {
        try {
            String line = null;
            if (process.isAlive()) {
                process.getOutputStream().write('\n');
                process.getOutputStream().flush();
                line = reports.readLine();
            }
            if (line == null) {
                throw new AssertionError("the writer has ended:\n" + Files.readString(errors));
            }
            Report report = new ObjectMapper().readValue(line, Report.class);
            assertThat(report.wrong()).as("wrong answers").isEmpty();
            return report;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
