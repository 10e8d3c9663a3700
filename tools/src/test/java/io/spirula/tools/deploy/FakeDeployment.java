package io.spirula.tools.deploy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Three hosts, h1 to h3 at 10.0.0.1 to 10.0.0.3, each with a monitor and an OSD. Records the changes. Answers that a
 * test does not set are empty.
 */
final class FakeDeployment {
    static final String HEALTHY = """
        {"monmap": {"num_mons": 3}, "quorum": [0, 1, 2],
         "pgmap": {"pgs_by_state": [{"state_name": "active+clean", "count": 8}]}}""";

    static final String DEGRADED = HEALTHY.replace("active+clean", "active+undersized+degraded");

    final Map<String, String> answers = new HashMap<>();
    /** The output of {@link HostScript#DESCRIBE_INSTALLATION}, by address. */
    final Map<String, String> installations = new HashMap<>();

    final Map<String, String> keys = new HashMap<>();
    /** The output of all other scripts. */
    String output = "";

    /** The errors of scripts that fail, by the script and the address. */
    final Map<Map.Entry<HostScript, String>, String> errors = new HashMap<>();

    Runnable afterInstallation = () -> {};

    /** Runs each time that a command waits for the cluster. */
    Runnable atPause = () -> {};

    final Set<String> lost = new HashSet<>();
    final List<String> changes = new ArrayList<>();
    final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    final Deployment deployment;

    FakeDeployment() {
        for (int host = 1; host <= 3; host++) {
            keys.put("spirula/host/h" + host, "10.0.0." + host);
        }
        answers.put("osd tree", """
            {"nodes": [{"id": -1, "name": "default", "type": "root", "children": [-2, -3, -4]},
              {"id": -2, "name": "h1", "type": "host", "children": [0]},
              {"id": -3, "name": "h2", "type": "host", "children": [1]},
              {"id": -4, "name": "h3", "type": "host", "children": [2]}]}""");
        answers.put("mon dump", "{\"mons\": [{\"name\": \"h1\"}, {\"name\": \"h2\"}, {\"name\": \"h3\"}]}");
        answers.put("status", HEALTHY);
        deployment = new Deployment(
                this::answer,
                FakeHost::new,
                new PrintStream(printed, true, StandardCharsets.UTF_8),
                () -> atPause.run());
    }

    /** Sets the monitor map. Each monitor is NAME=ADDRESS, after a minus sign if it is not in the quorum. */
    void monitors(String... monitors) {
        List<String> entries = new ArrayList<>();
        List<String> quorum = new ArrayList<>();
        for (String monitor : monitors) {
            String[] parts = monitor.replaceFirst("^-", "").split("=", 2);
            entries.add(
                    "{\"name\": \"%s\", \"public_addrs\": {\"addrvec\": [{\"type\": \"v2\", \"addr\": \"%s:3300\"}]}}"
                            .formatted(parts[0], parts[1]));
            if (!monitor.startsWith("-")) {
                quorum.add('"' + parts[0] + '"');
            }
        }
        answers.put("mon dump", "{\"mons\": " + entries + "}");
        answers.put("quorum_status", "{\"quorum_names\": " + quorum + ", \"monmap\": {\"mons\": " + entries + "}}");
    }

    static DebianPackage release(String version, String upgradesFrom, Integer... formats) {
        return new DebianPackage(
                Path.of("spirula.deb"),
                VersionRules.parse(version, "the package"),
                VersionRules.parse(upgradesFrom, "the package"),
                List.of(formats),
                "amd64",
                1024);
    }

    private JsonNode answer(String prefix, Map<String, Object> arguments) {
        if (prefix.startsWith("config-key")) {
            return keyCommand(prefix, arguments);
        }
        if (prefix.equals("osd safe-to-destroy") && !"plain".equals(arguments.get("format"))) {
            return MissingNode.getInstance(); // As in Ceph, only the plain format has an exit code.
        }
        if (prefix.contains("set") || prefix.endsWith(" rm") || prefix.contains("destroy") || prefix.contains("new")) {
            changes.add(prefix);
        }
        try {
            String json = answers.get(prefix);
            return json == null ? MissingNode.getInstance() : new ObjectMapper().readTree(json);
        } catch (JsonProcessingException e) {
            throw new DeployException("failed: " + answers.get(prefix)); // An answer that is not JSON is an error.
        }
    }

    private JsonNode keyCommand(String prefix, Map<String, Object> arguments) {
        String key = String.valueOf(arguments.get("key"));
        if (prefix.endsWith("set")) {
            keys.put(key, String.valueOf(arguments.get("val")));
        } else if (prefix.endsWith("rm")) {
            keys.remove(key);
        }
        Map<String, String> found = new HashMap<>(keys);
        found.keySet().removeIf(one -> !one.startsWith(key));
        return new ObjectMapper().valueToTree(found);
    }

    private final class FakeHost implements Host {
        private final String address;

        FakeHost(String address) {
            this.address = address;
        }

        @Override
        public ScriptResult run(String script) {
            if (lost.contains(address)) {
                return new ScriptResult(ScriptResult.UNREACHABLE, "", "connection timed out");
            }
            for (HostScript known : HostScript.values()) {
                String error = errors.get(Map.entry(known, address));
                if (error != null && script.endsWith(known.with().substring("set -- ".length()))) {
                    return new ScriptResult(1, "", error);
                }
            }
            if (script.equals(HostScript.ADMIT_DOWNGRADE.with("1"))) {
                changes.add("admit 1 at " + address);
            }
            if (script.equals(HostScript.PRINT_NAME.with())) {
                return new ScriptResult(0, address.replace("10.0.0.", "h"), "");
            }
            if (script.equals(HostScript.DESCRIBE_INSTALLATION.with())) {
                return new ScriptResult(0, installations.getOrDefault(address, "1 installed"), "");
            }

            if (script.contains("dpkg --force-confold --install")) {
                changes.add("install on " + address);
                afterInstallation.run();
            }
            return new ScriptResult(0, output, "");
        }

        @Override
        public ScriptResult copy(Path file, String target) {
            return run("");
        }
    }
}
