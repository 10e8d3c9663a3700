package io.spirula.tools.ceph;

import io.spirula.common.config.ConfigException;
import io.spirula.tools.CommandFailed;
import io.spirula.tools.cli.ShellCompletion;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Provides shell completion for the {@code ceph} command. Contacts the cluster only to complete pool names and the
 * commands of {@code ceph tell}.
 */
record CephCompletion(ShellCompletion request, Map<String, String> environment) {
    Stream<String> candidates() {
        if (List.of("-f", "--format").contains(request.previous())) {
            return CephOptions.FORMATS.stream();
        }
        List<String> words;
        try {
            words = new CephOptions(request.before(), Map.of()).words;
        } catch (CommandFailed | ConfigException e) {
            return Stream.empty(); // The cursor is at the value of an option, which is usually a file.
        }
        if (words.size() < 2 || !words.getFirst().equals("tell")) {
            return candidates(BuiltInCommands.ALL, words);
        }
        List<CommandSignature> told = request.cluster(environment)
                .ask((rados, config) -> {
                    CommandRouter link = new CommandRouter(rados, config);
                    return CephCommand.descriptions(
                            link, link.expand(CommandTarget.of(words)).getFirst());
                })
                .orElse(List.of());
        return candidates(told, words.subList(2, words.size()));
    }

    private Stream<String> candidates(List<CommandSignature> commands, List<String> words) {
        Stream<CommandSignature> possible = commands.stream().filter(c -> c.isShown() && agrees(c.arguments(), words));
        if (request.isOption()) {
            Stream<String> own = possible.filter(c -> String.join(" ", words).startsWith(c.name()))
                    .flatMap(c -> c.arguments().stream())
                    .filter(argument -> !argument.required())
                    .map(ArgumentDescriptor::option);
            return Stream.concat(own, ShellCompletion.optionsIn(CephHelp.OPTIONS));
        }
        List<ArgumentDescriptor> next = possible.flatMap(c ->
                        request.previous().startsWith("--") && words.contains(request.previous())
                                ? c.arguments().stream()
                                        .filter(argument -> argument.option().equals(request.previous()))
                                : c.arguments().stream().skip(words.size()).limit(1))
                .toList();
        boolean isPool = next.stream()
                .anyMatch(a -> a.type() == ArgumentType.POOL_NAME || a.name().matches("pool(_name|str)?"));
        return Stream.concat(
                next.stream().flatMap(argument -> argument.completions("").stream()),
                isPool ? request.pools(environment) : Stream.empty());
    }

    private static boolean agrees(List<ArgumentDescriptor> arguments, List<String> words) {
        return IntStream.range(0, Math.min(arguments.size(), words.size()))
                .allMatch(i -> !arguments.get(i).isPrefix()
                        || arguments.get(i).literal().equals(words.get(i)));
    }
}
