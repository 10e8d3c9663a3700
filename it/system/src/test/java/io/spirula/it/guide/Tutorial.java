package io.spirula.it.guide;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The code blocks of a page in docs/tutorials, which a test takes in their order. */
final class Tutorial {
    private static final Pattern BLOCK =
            Pattern.compile("(?:`(\\S+)`:\\n\\n)?^```(\\w+)\\n(.*?)^```", Pattern.DOTALL | Pattern.MULTILINE);

    private final Deque<MatchResult> blocks;

    /** Commands, and the lines of output that the page shows for them. */
    record Step(String commands, String output) {
        /** Fills in a placeholder, as the reader does. */
        Step with(String placeholder, String value) {
            assertThat(commands).contains(placeholder);
            return new Step(commands.replace(placeholder, value), output);
        }

        /** Returns whether a text has each line of the output. Three dots stand for any text. */
        boolean isShownBy(String text) {
            return lines(output)
                    .map(line -> Pattern.quote(line).replace("...", "\\E.*\\Q"))
                    .allMatch(pattern -> lines(text).anyMatch(line -> line.matches(pattern)));
        }

        private static Stream<String> lines(String text) {
            String withoutColors = text.replaceAll("\\e\\[[\\d;]*m", "");
            return withoutColors.lines().map(line -> line.strip().replaceAll(" +", " "));
        }
    }

    Tutorial(String name) throws IOException {
        blocks = BLOCK.matcher(Files.readString(Path.of("../../docs/tutorials", name + ".md")))
                .results()
                .collect(Collectors.toCollection(ArrayDeque::new));
    }

    /** Returns the next step. A block that is no shell command becomes the file that is named before it. */
    Step next() {
        MatchResult block = blocks.removeFirst();
        String commands = block.group(3);
        if (!block.group(2).equals("sh")) {
            assertThat(block.group(1)).as("the file for %s", commands).isNotNull();
            commands = "cat > " + block.group(1) + " << 'END'\n" + commands + "END\n";
        }
        boolean hasOutput = hasNext() && blocks.getFirst().group(2).equals("text");
        return new Step(commands, hasOutput ? blocks.removeFirst().group(3) : "");
    }

    boolean hasNext() {
        return !blocks.isEmpty();
    }
}
