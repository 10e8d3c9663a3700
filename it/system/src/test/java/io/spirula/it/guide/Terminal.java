package io.spirula.it.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.spirula.it.guide.Tutorial.Step;
import io.spirula.it.interop.Await;
import io.spirula.it.interop.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The terminal of a tutorial's reader. It keeps its directory and exported variables from one step to the next. */
final class Terminal {
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    private final List<String> launcher;
    private final Map<String, String> environment;
    private final Path state;
    private final Path screen;

    /**
     * @param launcher the command that runs a shell on the terminal's machine; empty for this one
     * @param directory the first working directory
     */
    Terminal(List<String> launcher, Map<String, String> environment, Path directory, Path temp) throws IOException {
        this.launcher = launcher;
        this.environment = environment;
        state = Files.writeString(Files.createTempFile(temp, "state", ""), "PWD='" + directory + "'");
        screen = Files.createTempFile(temp, "screen", "");
    }

    /** Runs a step once, checks its output, and returns that. */
    String run(Step step) {
        String output = execute(step).ok().out();
        assertThat(output).matches(step::isShownBy, "has the lines\n" + step.output());
        return print(step, output);
    }

    /** Repeats a step, for which the reader is told to wait, until it shows its output. */
    void repeat(Step step) {
        print(step, await(step, () -> execute(step).out()));
    }

    /** Starts a step that runs until it is stopped. */
    Process start(Step step) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command(step.commands()));
        builder.environment().putAll(environment);
        return builder.redirectErrorStream(true).redirectOutput(screen.toFile()).start();
    }

    /**
     * Waits until the last step that was started has printed the output of {@code step}, and returns all it printed.
     */
    String awaitScreen(Step step) {
        return print(step, await(step, () -> contentOf(screen.toFile())));
    }

    private static String await(Step step, Supplier<String> output) {
        return Await.that("showing\n" + step.output(), PATIENCE, output, step::isShownBy);
    }

    private Shell.Result execute(Step step) {
        return new Shell(environment).run(command(step.commands() + "export -p > " + state), PATIENCE);
    }

    private List<String> command(String commands) {
        String script = "exec 2>&1; . " + state + "; cd \"$PWD\"\n" + commands;
        return Stream.concat(launcher.stream(), Stream.of("bash", "-euc", script))
                .toList();
    }

    /** Logs the real output, from which the page's is taken. */
    private static String print(Step step, String output) {
        System.out.println("$ " + step.commands() + output);
        return output;
    }
}
