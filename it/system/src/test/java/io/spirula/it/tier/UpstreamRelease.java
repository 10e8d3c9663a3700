package io.spirula.it.tier;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An installation of upstream Ceph whose programs the tests run.
 *
 * @param root a directory that {@code it/system/ceph-release} has made, or null for the host's packages
 */
public record UpstreamRelease(@Nullable Path root) {
    /** The release of all tests: the one in the directory that SPIRULA_IT_CEPH names, or else the host's. */
    public static final UpstreamRelease CHOSEN = in(System.getenv("SPIRULA_IT_CEPH"));

    /** The release of the tests that need Ceph 18 or newer. Unless one is chosen, it is the one that CI installs. */
    public static final UpstreamRelease NEWER = CHOSEN.root == null ? in("target/ceph/trixie") : CHOSEN;

    /** Matches Ceph's programs, and the interpreters of scripts that use them or their libraries. */
    private static final Pattern PROGRAM =
            Pattern.compile("(/usr/bin/)?(ceph(-.*)?|rados|rbd(-.*)?|(crush|monmap|osdmap)tool|python3|bash|sh)");

    private static UpstreamRelease in(@Nullable String root) {
        return new UpstreamRelease(
                root == null || root.isEmpty() ? null : Path.of(root).toAbsolutePath());
    }

    /** Returns a command line that uses this release. Those of other programs are not changed. */
    public List<String> command(List<String> words) {
        if (root == null || !PROGRAM.matcher(words.getFirst()).matches()) {
            return words;
        }
        String script = Path.of("ceph-release").toAbsolutePath().toString();
        return Stream.concat(Stream.of(script, "run", root.toString()), words.stream())
                .toList();
    }

    public ProcessBuilder process(String... words) {
        return new ProcessBuilder(command(List.of(words)));
    }
}
