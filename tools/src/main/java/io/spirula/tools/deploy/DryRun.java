package io.spirula.tools.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.spirula.host.setup.ClusterCommandClient;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The cluster and the hosts as {@code --dry-run} sees them. Only commands and scripts that are known to change nothing
 * get through, so a step that forgets about dry runs is skipped, too.
 */
final class DryRun {
    private static final Pattern QUERIES = Pattern.compile("status|quorum_status|health|df|versions|auth get(-key)?"
            + "|what-if|crash ls-new|config (get|generate-minimal-conf)|config-key (get|exists)"
            + "|osd (find|info)|device (info|ls-by-\\w+)"
            + "|(osd|mon|mds|pg|fs|service|config|config-key|auth|device|osd pool|osd crush"
            + "|osd crush rule|rgw gateway)"
            + " (dump|ls|tree|df|stat|status|metadata|versions|ok-to-\\w+|safe-to-destroy)|pg ls-by-\\w+");

    /** A well-formed key, for the steps that would pass a new one on. */
    private static final String NO_KEY = "AQAAAAAAAAAAABAAAAAAAAAAAAAAAAAAAAAAAA==";

    private DryRun() {}

    /** Returns a client that prints all commands but queries, instead of sending them. */
    static ClusterCommandClient of(ClusterCommandClient cluster, PrintStream out) {
        return (prefix, arguments) -> {
            if (QUERIES.matcher(prefix).matches()) {
                return cluster.run(prefix, arguments);
            }
            out.println("would send '" + prefix + "'" + describe(arguments));
            return answer();
        };
    }

    private static JsonNode answer() {
        return JsonNodeFactory.instance.objectNode().put("key", NO_KEY);
    }

    private static String describe(Map<String, Object> arguments) {
        Map<String, Object> shown = new TreeMap<>(arguments);
        shown.remove("yes_i_really_mean_it");
        if (!String.valueOf(shown.get("key")).startsWith("spirula/")) {
            shown.remove("val"); // Other entries of config-key may be secrets.
        }
        return shown.entrySet().stream()
                .map(one -> " " + one.getKey() + "=" + text(one.getValue()))
                .collect(Collectors.joining());
    }

    private static String text(Object value) {
        return value instanceof Collection<?> list
                ? list.stream().map(String::valueOf).collect(Collectors.joining(","))
                : value.toString();
    }

    /** Returns a host that runs only read-only scripts. All others succeed without output. */
    static Host of(Host host) {
        return new Host() {
            @Override
            public ScriptResult run(String script) {
                return HostScript.isReadOnly(script) ? host.run(script) : new ScriptResult(0, "", "");
            }

            @Override
            public ScriptResult copy(Path file, String target) {
                return new ScriptResult(0, "", "");
            }
        };
    }
}
