package io.spirula.tools;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.function.ToIntBiFunction;

/** The exit code and the output of a command that has run in this process. */
public record CommandOutcome(int code, Bytes out, String err) {
    public static CommandOutcome of(ToIntBiFunction<PrintStream, PrintStream> command) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = command.applyAsInt(new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8));
        return new CommandOutcome(code, Bytes.wrap(out.toByteArray()), err.toString(UTF_8));
    }

    /** Asserts that the command has succeeded, and returns its standard output. */
    public Bytes ok() {
        assertThat(code).as(err).isZero();
        return out;
    }

    /** Asserts that the command has failed for a reason. */
    public void failedWith(String reason) {
        assertThat(err).contains(reason);
        assertThat(code).isNotZero();
    }
}
