package io.spirula.it.guide;

import io.spirula.it.interop.Shell;
import io.spirula.it.interop.VstartCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** A page of the documentation whose shell commands a test runs in its own directory. */
public final class GuidePage {
    private final String page;
    private final Path directory;

    /** @param directory takes the place of {@code /tmp} */
    public GuidePage(String name, Path directory) throws IOException {
        page = Files.readString(Path.of("../../docs", name));
        this.directory = directory;
    }

    /** Returns the blocks of commands between a heading and the next one. */
    public List<String> blocks(String heading) {
        return blocks(heading, "sh");
    }

    /** Returns the blocks in a language between a heading and the next one. */
    List<String> blocks(String heading, String language) {
        String section = page.substring(page.indexOf("# " + heading + "\n"));
        int next = section.indexOf("\n## ");
        return Pattern.compile("^```" + language + "\\n(.*?)^```", Pattern.DOTALL | Pattern.MULTILINE)
                .matcher(next < 0 ? section : section.substring(0, next))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    /** Runs commands until one fails. */
    Shell.Result run(String commands) {
        return new Shell(Map.of("PATH", VstartCluster.BIN + ":" + System.getenv("PATH")))
                .run("bash", "-euc", commands.replace("/tmp/", directory + "/"));
    }
}
