package io.spirula.tools.deploy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** The hosts of a {@link FakeDeployment}, with an answer for each script. Records the scripts that change something. */
final class ScriptedHosts {
    static final String FSID = "5e0c1f6a-7b52-4f0e-9a41-3c8d2e6b7f10";

    /** The names of the hosts that answer, by address. */
    final Map<String, String> names = new HashMap<>(Map.of("10.0.0.1", "h1", "10.0.0.2", "h2", "10.0.0.3", "h3"));

    /** The output of a script from the host's name and the arguments. The output "!TEXT" is a failure. */
    final Map<HostScript, BiFunction<String, List<String>, String>> answers = new EnumMap<>(HostScript.class);

    /** Lines such as "h1 STOP_OSD [3]". */
    final List<String> changes = new ArrayList<>();

    final FakeDeployment fake = new FakeDeployment();
    final Deployment deployment;
    boolean hasQuorum = true;

    ScriptedHosts() {
        monitors("h1=10.0.0.1", "h2=10.0.0.2", "h3=10.0.0.3");
        answers.put(HostScript.PRINT_NAME, (name, _) -> name);
        answers.put(HostScript.PRINT_FSID, (_, _) -> FSID);
        answers.put(HostScript.DESCRIBE_INSTALLATION, (_, _) -> "1 installed");
        answers.put(HostScript.PROBE_OSD, (_, _) -> "!inactive");
        answers.put(
                HostScript.PROBE_HOST,
                (name, _) -> names.keySet().stream()
                        .filter(address -> name.equals(names.get(address)))
                        .reduce(name, (all, address) -> all + " " + address));
        deployment = new Deployment(
                (prefix, arguments) -> {
                    if (!hasQuorum) {
                        throw new DeployException.NoQuorum("no monitor answers");
                    }
                    return fake.deployment.cluster().run(prefix, arguments);
                },
                this::host,
                fake.deployment.out(),
                fake.deployment.pause());
    }

    /** Sets the monitor map as {@link FakeDeployment#monitors} does, with the hosts' fsid. */
    void monitors(String... monitors) {
        fake.monitors(monitors);
        fake.answers.computeIfPresent("mon dump", (_, json) -> "{\"fsid\": \"" + FSID + "\", " + json.substring(1));
    }

    void renumber(String former, String address) {
        names.put(address, names.remove(former));
    }

    private Host host(String address) {
        return new Host() {
            @Override
            public ScriptResult run(String text) {
                String name = names.get(address);
                if (name == null) {
                    return new ScriptResult(ScriptResult.UNREACHABLE, "", "no route to host");
                }
                HostScript script = Stream.of(HostScript.values())
                        .filter(one -> text.endsWith(one.with().substring("set -- ".length())))
                        .findFirst()
                        .orElseThrow();
                String line = text.substring("set -- ".length(), text.indexOf("\n# shellcheck"));
                List<String> arguments = line.isEmpty()
                        ? List.of()
                        : List.of(line.substring(1, line.length() - 1).split("' '", -1));
                if (!HostScript.isReadOnly(text)) {
                    changes.add(name + " " + script + " " + arguments);
                }
                String out = answers.getOrDefault(script, (_, _) -> "").apply(name, arguments);
                return out.startsWith("!") ? new ScriptResult(1, "", out.substring(1)) : new ScriptResult(0, out, "");
            }

            @Override
            public ScriptResult copy(Path file, String target) {
                throw new AssertionError("no file is to be copied");
            }
        };
    }
}
