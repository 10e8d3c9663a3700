package io.spirula.tools.cli;

import io.spirula.common.env.ClasspathResources;
import io.spirula.tools.CommandFailed;
import io.spirula.tools.ToolSupport;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Handles shell completion, {@code --version} and the {@code --help} of a subcommand, for the tools that copy the
 * syntax of a Ceph tool. Each tool prints its general help itself, because Ceph's tools differ in the output stream and
 * exit code that they use for it.
 *
 * @param tables creates the program's table, which is needed only for help and errors
 */
public record HelpHandler(String program, Supplier<HelpTable> tables) {
    /** Creates the handler of a program whose table is the {@code help.txt} in the package of {@code owner}. */
    public HelpHandler(String program, Class<?> owner) {
        this(program, () -> new HelpTable(program, ClasspathResources.text(owner, "help.txt")));
    }

    public HelpTable table() {
        return tables.get();
    }

    /**
     * Handles shell completion, {@code --version} or a subcommand's {@code --help}. Returns false if the arguments ask
     * for none of these.
     */
    public boolean answer(List<String> args, Map<String, String> environment, PrintStream out) {
        if (ShellCompletion.answer(args, out, request -> table().complete(request, environment))
                || version(args, out)) {
            return true;
        }
        String help = ToolSupport.wantsHelp(beforeDashes(args)) ? table().describe(args) : "";
        out.print(help);
        return !help.isEmpty();
    }

    /**
     * Fails the command if a word looks like a misspelled subcommand. Does nothing for a word that resembles no
     * subcommand, so that the program reports its own error.
     *
     * @throws CommandFailed with a suggestion of the nearest subcommand
     */
    public void refuseTypo(String command) {
        table().suggestion(List.of(command)).ifPresent(question -> {
            throw new CommandFailed(program + ": no command " + command + "; " + question);
        });
    }

    /**
     * Handles shell completion, {@code --version} and {@code --help} for a program without subcommands, whose options
     * are taken from its usage text. Returns whether it did.
     */
    public static boolean answerFromUsage(Supplier<String> usage, List<String> args, PrintStream out) {
        if (ShellCompletion.answer(
                        args,
                        out,
                        request -> ShellCompletion.optionsIn(usage.get()).filter(_ -> request.isOption()))
                || version(args, out)) {
            return true;
        }
        boolean wantsHelp = ToolSupport.wantsHelp(beforeDashes(args));
        out.print(wantsHelp ? usage.get() : "");
        return wantsHelp;
    }

    /**
     * Prints the version and returns true if the command line asks for {@code --version}. The first argument must be an
     * option, because after a path or a subcommand, {@code --version} may mean something else.
     */
    private static boolean version(List<String> args, PrintStream out) {
        boolean isAsked =
                beforeDashes(args).contains("--version") && args.getFirst().startsWith("-");
        if (isAsked) {
            out.println(ProgramVersion.cephLine());
        }
        return isAsked;
    }

    private static List<String> beforeDashes(List<String> args) {
        return args.contains("--") ? args.subList(0, args.indexOf("--")) : args;
    }
}
