package io.spirula.it.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.tools.ceph.TypedCommand;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;

/** A command-line program that runs in this process. */
interface Tool {
    int exitCode(List<String> args, PrintStream out, PrintStream err);

    /** Runs a program that must succeed, and returns its output. Blanks separate the arguments, except in quotes. */
    static String run(String line, Tool tool) {
        List<String> args = TypedCommand.words(line);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = tool.exitCode(args, new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8));
        assertThat(code)
                .as("%s: %s%s", line, out.toString(UTF_8), err.toString(UTF_8))
                .isZero();
        return out.toString(UTF_8);
    }
}
