package io.spirula.tools.ceph;

import io.spirula.common.env.TextFile;
import io.spirula.common.types.Errno;
import io.spirula.tools.CommandFailed;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The interactive mode, {@code ceph} without a command: reads commands line by line until {@code quit} or the end of
 * the input.
 */
final class InteractiveShell {
    /** Runs the command of one line. */
    interface LineHandler {
        void run(List<String> words) throws IOException;
    }

    /**
     * Matches an escaped character, a text in double quotes, or one in single quotes. The last quote may be missing.
     */
    private static final Pattern QUOTING = Pattern.compile("(?s)(\\\\.)|\"((?:\\\\.|[^\"])*+)\"?|'([^']*+)'?");

    private static final Pattern WORD = Pattern.compile("(?:" + QUOTING + "|\\P{javaWhitespace})++");

    private InteractiveShell() {}

    /**
     * Returns whether standard input and output are a terminal. Checking for a {@link java.io.Console} is not enough,
     * because since JDK 22 one can exist without a terminal.
     */
    @SuppressWarnings("SystemConsoleNull")
    private static boolean isTerminal() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }

    static int run(LineHandler line, InputStream in, PrintStream out) throws IOException {
        // A line runs as soon as it arrives. This charset only carries its bytes to TextFile.
        BufferedReader reader = new BufferedReader(new InputStreamReader(in, StandardCharsets.ISO_8859_1));
        for (int number = 1; ; number++) {
            if (isTerminal()) {
                out.print("ceph> ");
                out.flush();
            }
            String raw = reader.readLine();
            String text = raw == null ? "quit" : text(raw, number);
            if (List.of("q", "quit", "exit").contains(text)) {
                return 0;
            }
            List<String> words = words(text);
            if (!words.isEmpty()) {
                line.run(words);
            }
        }
    }

    private static String text(String raw, int number) {
        try {
            var bytes = new ByteArrayInputStream(raw.getBytes(StandardCharsets.ISO_8859_1));
            return TextFile.read("command " + number, bytes, TextFile.BYTES_MAX).strip();
        } catch (IOException e) {
            throw new CommandFailed(Errno.EINVAL, "ceph: " + e.getMessage());
        }
    }

    /** Splits a line of the interactive mode into words as a shell does, with quotes and backslashes. */
    static List<String> words(String line) {
        return WORD.matcher(line)
                .results()
                .map(word -> QUOTING.matcher(word.group()).replaceAll(part -> Matcher.quoteReplacement(unquoted(part))))
                .toList();
    }

    private static String unquoted(MatchResult part) {
        String literal = part.group(3);
        return literal != null
                ? literal
                : Objects.requireNonNullElse(part.group(1), part.group(2)).replaceAll("(?s)\\\\(.)", "$1");
    }
}
