package io.spirula.it.hostile;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A command of the documentation that creates a cephx key.
 *
 * @param words the arguments of {@code ceph}
 */
record GuideKey(String entity, List<String> words) {
    private static final Pattern COMMAND =
            Pattern.compile("ceph (auth (?:get-or-create|add|caps) (\\S+)(?: +(?:mon|osd|mgr|mds) '[^']*')+"
                    + "|fs authorize home (\\S+)(?: /\\S* [rwps]+)+|fs subvolume authorize home shop (\\w+))");
    private static final Pattern WORD = Pattern.compile("'[^']*'|\\S+");

    /** Returns the keys of all guides, without those that differ from another one only by their names. */
    static List<GuideKey> all() throws IOException {
        Map<String, GuideKey> keys = new TreeMap<>();
        // Deeper down are only the sample projects, whose files come and go while another test builds them.
        try (Stream<Path> files = Files.walk(Path.of("../../docs"), 2)) {
            for (Path page : files.filter(file -> file.toString().endsWith(".md"))
                    .sorted()
                    .toList()) {
                Matcher command = COMMAND.matcher(Files.readString(page).replaceAll(" *\\\\\\n *", " "));
                while (command.find()) {
                    String name = command.group(command.group(2) != null ? 2 : command.group(3) != null ? 3 : 4);
                    String line = command.group(1)
                            .replaceFirst("^auth \\S+", "auth add")
                            .replace(name, "NAME")
                            .replace("allow profile", "profile");
                    keys.putIfAbsent(line, of(line, (name.startsWith("osd.") ? "osd.7" : name) + keys.size()));
                }
            }
        }
        return List.copyOf(keys.values());
    }

    static GuideKey of(String line, String name) {
        List<String> words = WORD.matcher(line.replace("NAME", name))
                .results()
                .map(word -> word.group().replace("'", ""))
                .toList();
        return new GuideKey(name.contains(".") ? name : "client." + name, words);
    }

    boolean isForFiles() {
        return words.getFirst().equals("fs");
    }

    boolean isGateway() {
        return entity.startsWith("client.rgw");
    }

    boolean isOsd() {
        return entity.startsWith("osd.");
    }
}
