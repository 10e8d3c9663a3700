package io.spirula.it.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.command.CommandSpec;
import io.spirula.common.command.IgnoredCommandArguments;
import io.spirula.it.support.Tier;
import io.spirula.mgr.daemon.MgrDaemon;
import io.spirula.mon.daemon.MonDaemon;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.DirectMethodHandleDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that no command ignores an argument silently. Finds each command's handler in the bytecode, follows the call
 * through the methods that receive it, and looks for the names of the arguments among their constants.
 */
@Tag(Tier.CI)
class CommandArgumentsTest {
    private static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();
    private static final String CALL = "command/CommandInvocation;";

    /** Stands for a variable part in the constant of a concatenation. */
    private static final String VARIABLE = "\1";

    /** The commands that are always refused. */
    private static final String FIXED_ANSWER = "heap|osd tier (add|add-cache|cache-mode)";

    /** The settings that work or are refused, by their command. Add one only together with the code that honors it. */
    private static final Map<String, String> HONORED = Map.of(
            "osd set",
                    "full pause noup nodown noout noin nobackfill norebalance norecover noscrub nodeep-scrub nosnaptrim"
                            + " pglog_hardlimit",
            "fs set",
                    "max_mds max_file_size allow_new_snaps inline_data cluster_down allow_dirfrags standby_count_wanted"
                            + " session_timeout session_autoclose allow_standby_replay down joinable min_compat_client"
                            + " refuse_client_session",
            "osd pool set",
                    "compression_mode compression_algorithm compression_required_ratio "
                            + "size min_size pg_num pgp_num pgp_num_actual crush_rule hashpspool nodelete nopgchange nosizechange"
                            + " noscrub nodeep-scrub scrub_min_interval scrub_max_interval deep_scrub_interval bulk"
                            + " recovery_priority allow_ec_overwrites pg_autoscale_mode pg_autoscale_bias pg_num_min"
                            + " pg_num_max target_size_bytes target_size_ratio"
                            // Those of cache tiers are refused.
                            + " hit_set_.* use_gmt_hitset target_max_.* cache_.* min_.*_recency_for_promote");

    /** A method, or with the name {@code <clinit>} the constants of a class. */
    private record Callee(String owner, String name, String type) {}

    /** The texts and callees of each method, in the order of its code. */
    private final Map<Callee, List<Object>> methods = new LinkedHashMap<>();

    CommandArgumentsTest() throws IOException {
        for (Path file : SourceFiles.sources(CHECKOUT)) {
            String[] parts = file.toString().split("/src/main/java/", -1);
            if (parts.length == 2
                    && !file.endsWith("package-info.java")
                    && !parts[1].contains("/tools/ceph/")
                    && Files.readString(file).matches("(?s).*Command(Invocation|Table|Catalog|Runner)\\b.*")) {
                load(parts[1].replace(".java", ""));
            }
        }
    }

    private void load(String owner) throws IOException {
        try (InputStream in = getClass().getResourceAsStream("/" + owner + ".class")) {
            ClassModel model =
                    ClassFile.of().parse(Objects.requireNonNull(in, owner).readAllBytes());
            for (MethodModel method : model.methods()) {
                List<Object> items = new ArrayList<>();
                method.code().ifPresent(code -> code.forEach(element -> add(element, items)));
                methods.put(
                        new Callee(
                                owner,
                                method.methodName().stringValue(),
                                method.methodType().stringValue()),
                        items);
            }
        }
    }

    private static void add(CodeElement element, List<Object> items) {
        switch (element) {
            case ConstantInstruction c -> items.add(c.constantValue());
            case FieldInstruction f
            when f.name().stringValue().matches("[A-Z_]+") ->
                items.add(new Callee(f.owner().asInternalName(), "<clinit>", "()V"));
            case InvokeInstruction i ->
                items.add(new Callee(
                        i.owner().asInternalName(),
                        i.name().stringValue(),
                        i.type().stringValue()));
            case InvokeDynamicInstruction d ->
                d.bootstrapArgs()
                        .forEach(a -> items.add(
                                a instanceof DirectMethodHandleDesc h
                                        ? new Callee(
                                                h.owner().descriptorString().replaceAll("^L|;$", ""),
                                                h.methodName(),
                                                h.lookupDescriptor())
                                        : a));
            default -> {}
        }
    }

    private static boolean yields(String constant, String text) {
        return constant.equals(text)
                || constant.contains(VARIABLE)
                        && constant.replace(VARIABLE, "").strip().length() > 1
                        && text.matches(Pattern.quote(constant).replace(VARIABLE, "\\E[a-z_-]+\\Q"));
    }

    /** Returns the constants that the handlers reach which follow a matching text in the code. */
    private Set<String> constantsAfter(Predicate<String> registration) {
        Set<Callee> reached = new HashSet<>();
        methods.forEach((method, items) -> {
            boolean found = false;
            for (Object item : items) {
                found |= item instanceof String text && registration.test(text);
                if (found && item instanceof Callee callee && callee.type.contains(CALL)) {
                    follow(callee, reached);
                    found = false;
                }
            }
        });
        return constants(reached);
    }

    private Set<String> constants(Set<Callee> reached) {
        return reached.stream()
                .flatMap(callee -> methods.getOrDefault(callee, List.of()).stream())
                .map(Object::toString)
                .collect(Collectors.toSet());
    }

    private void follow(Callee method, Set<Callee> reached) {
        if (reached.add(method)) {
            for (Object item : methods.getOrDefault(method, List.of())) {
                if (item instanceof Callee next && (next.type.contains(CALL) || next.owner.equals(method.owner))) {
                    follow(next, reached);
                }
            }
        }
    }

    private static Stream<String> ignored(CommandSpec spec, Set<String> constants) {
        return spec.arguments().stream()
                .filter(a -> !a.required()
                        || !a.attributes().getOrDefault("strings", "").matches("[^|]+")) // Else a fixed word.
                .map(argument -> argument.name())
                .filter(name -> !IgnoredCommandArguments.isListed(spec.prefix(), name)
                        && !spec.prefix().matches(FIXED_ANSWER))

                // A confirmation that is not needed has its effect: the command runs.
                .filter(name -> !name.equals("format") && !name.startsWith("yes_i_really"))
                // OrchestratorModule reads this one for all orders.
                .filter(name -> !name.equals("dry_run") || !spec.prefix().startsWith("orch "))
                .filter(name -> constants.stream().noneMatch(constant -> yields(constant, name)))
                .map(name -> spec.prefix() + ": " + name);
    }

    @Test
    void theMonitorsAndTheManagerReadEveryArgument() throws IOException {
        Set<String> ofVolumes = constants(methods.keySet().stream()
                .filter(m -> m.owner.matches(".*/(mgr/volumes/.*|mon/fs/(SubvolumeAuthCommands|VolumePoolRenamer))"))
                .collect(Collectors.toSet()));
        List<String> ignored = new ArrayList<>();
        List<String> lines = new ArrayList<>();
        for (String daemon : List.of("mon", "mgr")) {
            lines.addAll(Files.readAllLines(
                    CHECKOUT.resolve(daemon + "/src/main/resources/io/spirula/" + daemon + "/daemon/commands.tsv")));
        }
        for (String line : lines) {
            String[] columns = line.split("\t", -1);
            if (!line.startsWith("#") && !line.contains("\thandler orch unsupported\t")) { // Always refused.
                CommandSpec spec = CommandSpec.parse(columns[4], "", "", "", Integer.parseInt(columns[2]));
                String words =
                        columns[3].startsWith("handler ") ? columns[3].substring("handler ".length()) : spec.prefix();
                Set<String> constants = words.matches("fs (volume|subvolume|clone|quiesce|snap-schedule).*")
                        ? ofVolumes
                        : constantsAfter(text -> yields(text, words));
                if (columns[3].startsWith("handler") || !constants.isEmpty() && spec.isForManager()) {
                    ignored(spec, constants).forEach(ignored::add);
                }
            }
        }
        assertThat(String.join("\n", ignored)).isEmpty();
    }

    @Test
    void theDaemonsOwnCommandsReadEveryArgument() {
        List<String> signatures = constants(methods.keySet()).stream()
                .filter(text -> text.matches("[\1a-z_ -]+ name=\\w+.*"))
                .sorted()
                .toList();
        assertThat(signatures).hasSizeGreaterThan(15);
        List<String> ignored = signatures.stream()
                .flatMap(text -> ignored(
                        CommandSpec.parse(text.replace(VARIABLE, ""), "", "", "", 0), constantsAfter(text::equals)))
                .toList();
        assertThat(String.join("\n", ignored)).isEmpty();
    }

    @Test
    void everySettingIsHonoredOrSaidToHaveNoEffect() {
        assertThat(Stream.concat(MonDaemon.commands(), MgrDaemon.specs())
                        .filter(spec -> HONORED.containsKey(spec.prefix())))
                .hasSize(3)
                .allSatisfy(spec -> {
                    String honored = HONORED.getOrDefault(spec.prefix(), "").replace(' ', '|');
                    assertThat(spec.arguments().stream()
                                    .flatMap(a ->
                                            Stream.ofNullable(a.attributes().get("strings")))
                                    .flatMap(Pattern.compile("\\|")::splitAsStream))
                            .isNotEmpty()
                            .allMatch(name ->
                                    name.matches(honored) != IgnoredCommandArguments.isListed(spec.prefix(), name));
                });
    }

    /** Signatures that are joined from variables cannot be related to one handler. */
    @Test
    void theArgumentsInPartsOfSignaturesAreReadInTheirClass() {
        Pattern argument = Pattern.compile(" name=(\\w+),");
        methods.keySet().stream()
                .collect(Collectors.groupingBy(Callee::owner, Collectors.toSet()))
                .forEach((owner, own) -> {
                    Set<String> constants = constants(own);
                    assertThat(constants.stream()
                                    .filter(text -> text.startsWith(" name="))
                                    .flatMap(text -> argument.matcher(text).results())
                                    .map(match -> match.group(1)))
                            .as(owner)
                            .allMatch(constants::contains);
                });
    }
}
