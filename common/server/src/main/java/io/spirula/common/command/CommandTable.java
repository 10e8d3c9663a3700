package io.spirula.common.command;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.Errno;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** All commands of one daemon, with their handlers. */
public final class CommandTable {
    /** The command by which tools ask for the descriptions of all others. */
    public static final String DESCRIPTIONS = "get_command_descriptions";

    /**
     * A registered command with its handler.
     *
     * @param asyncHandler the handler of a command that completes later; {@code handler} then only returns an error
     */
    public record Command(
            CommandSpec spec,
            CommandHandler handler,
            @Nullable AsyncCommandHandler asyncHandler) {}

    /**
     * The commands by their first words. Several commands may have the same first words and differ in their arguments.
     */
    private final Map<String, List<Command>> byPrefix = new LinkedHashMap<>();

    public CommandTable add(
            String signature, String help, String module, String permission, int flags, CommandHandler handler) {
        return add(CommandSpec.parse(signature, help, module, permission, flags), handler);
    }

    public CommandTable add(CommandSpec spec, CommandHandler handler) {
        byPrefix.computeIfAbsent(spec.prefix(), p -> new ArrayList<>()).add(new Command(spec, handler, null));
        return this;
    }

    public CommandTable addAsync(
            String signature, String help, String module, String permission, AsyncCommandHandler later) {
        CommandSpec spec = CommandSpec.parse(signature, help, module, permission, 0);
        CommandHandler now = call -> CommandHandlerResult.refused(Errno.EOPNOTSUPP, "this command replies later");
        byPrefix.computeIfAbsent(spec.prefix(), p -> new ArrayList<>()).add(new Command(spec, now, later));
        return this;
    }

    public CommandTable add(String signature, String help, String module, String permission, CommandHandler handler) {
        return add(signature, help, module, permission, 0, handler);
    }

    public List<Command> all() {
        return byPrefix.values().stream().flatMap(List::stream).toList();
    }

    /**
     * Validates a command's arguments, runs its handler synchronously and returns the result. For daemons whose
     * commands need no Paxos commit.
     */
    public CommandHandlerResult run(CommandInvocation call) {
        if (call.prefix().equals(DESCRIPTIONS)) {
            return CommandHandlerResult.output(
                    descriptions(all().stream().map(Command::spec).toList()));
        }
        Command command = find(call);
        if (command == null) {
            return CommandHandlerResult.refused(
                    Errno.EINVAL, "unknown command prefix " + CommandInvocation.shown(call.prefix()));
        }
        String mismatch = call.mismatch(command.spec());
        if (mismatch != null) {
            return CommandHandlerResult.refused(Errno.EINVAL, mismatch);
        }
        try {
            return IgnoredCommandArguments.withNotice(
                    command.handler().handle(call),
                    IgnoredCommandArguments.in(command.spec(), call.limitedTo(command.spec())));
        } catch (CommandException r) {
            return CommandHandlerResult.refused(r.errno(), r.text());
        }
    }

    /** Runs a command. {@code done} receives the outcome, immediately or later. */
    public void run(CommandInvocation call, Consumer<CommandHandlerResult> done) {
        Command command = find(call);
        if (command == null || command.asyncHandler() == null || call.mismatch(command.spec()) != null) {
            done.accept(run(call));
        } else {
            List<String> ignored = IgnoredCommandArguments.in(command.spec(), call.limitedTo(command.spec()));
            command.asyncHandler()
                    .handle(call, outcome -> done.accept(IgnoredCommandArguments.withNotice(outcome, ignored)));
        }
    }

    /**
     * Returns the registered command that matches a call, or null. Among commands with the same prefix, prefers the one
     * that declares most of the given arguments, and then one whose signature matches.
     */
    public @Nullable Command find(CommandInvocation call) {
        List<Command> candidates = byPrefix.get(call.prefix());
        if (candidates == null) {
            return null;
        }
        Command best = candidates.get(0);
        int bestRank = -1;
        for (Command c : candidates) {
            int known = (int) c.spec().arguments().stream()
                    .filter(a -> call.has(a.name()))
                    .count();
            int rank = candidates.size() == 1 ? 0 : 2 * known + (call.mismatch(c.spec()) == null ? 1 : 0);
            if (rank > bestRank) {
                best = c;
                bestRank = rank;
            }
        }
        return best;
    }

    /**
     * Returns the output of {@code get_command_descriptions}: the signatures as {@code cmd000}, {@code cmd001}, … in
     * JSON.
     */
    public static Bytes descriptions(List<CommandSpec> specs) {
        Json all = Json.object();
        for (int i = 0; i < specs.size(); i++) {
            all.put(String.format("cmd%03d", i), describe(specs.get(i)));
        }
        return Json.render(all, "json");
    }

    private static Json describe(CommandSpec spec) {
        List<Object> signature = new ArrayList<>(spec.words());
        for (ArgumentSpec argument : spec.arguments()) {
            Json attributes = Json.object();
            argument.attributes().forEach(attributes::put);
            signature.add(attributes);
        }
        return Json.object()
                .put("sig", signature)
                .put("help", spec.help())
                .put("module", spec.module())
                .put("perm", spec.permission())
                .put("flags", spec.flags());
    }
}
