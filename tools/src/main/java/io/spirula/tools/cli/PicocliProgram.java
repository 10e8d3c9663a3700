package io.spirula.tools.cli;

import java.io.PrintStream;
import java.io.PrintWriter;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Runs a program whose syntax is Spirula's own and is declared with picocli's annotations. Adds {@code --help} and
 * {@code --version} to each subcommand. The {@code footer} of a subcommand is its example.
 */
public final class PicocliProgram {
    private static final int HELP_COLUMNS = 100;

    private PicocliProgram() {}

    /**
     * Runs the subcommand that the arguments name.
     *
     * @param failures reports an exception of the subcommand and returns the exit code
     * @return the exit code, which is 1 for an invalid command line
     */
    public static int run(
            Object program, List<String> args, PrintStream out, PrintStream err, IExecutionExceptionHandler failures) {
        return run(program, args, out, err, failures, OptionalInt::empty);
    }

    /**
     * Runs the subcommand that the arguments name, or else another program.
     *
     * @param fallback is called for an unknown subcommand or option; returns the exit code if it has run the command
     */
    public static int run(
            Object program,
            List<String> args,
            PrintStream out,
            PrintStream err,
            IExecutionExceptionHandler failures,
            Supplier<OptionalInt> fallback) {
        CommandLine parser = parser(program)
                .setOut(new PrintWriter(out, true, out.charset()))
                .setErr(new PrintWriter(err, true, err.charset()))
                .setParameterExceptionHandler((e, _) ->
                        e instanceof UnmatchedArgumentException ? fallback.get().orElseGet(() -> refuse(e)) : refuse(e))
                .setExecutionExceptionHandler(failures);
        if (ShellCompletion.answer(args, out, request -> complete(parser, request))) {
            return 0;
        }
        if (args.isEmpty()) {
            parser.usage(err);
            return 1;
        }
        return parser.execute(args.toArray(String[]::new));
    }

    /** Returns the parser of an annotated program. */
    public static CommandLine parser(Object program) {
        CommandLine parser = new CommandLine(program);
        addStandardOptions(parser);

        return parser.addSubcommand(new HelpCommand())
                .setUsageHelpWidth(HELP_COLUMNS)
                .setOverwrittenOptionsAllowed(true)
                .setExpandAtFiles(false);
    }

    /**
     * Adds {@code --help} and {@code --version} to a command and all below it. Does not use picocli's
     * {@code mixinStandardHelpOptions}: on a subcommand that has already been built from a method, it would shift the
     * method's parameters.
     */
    private static CommandSpec addStandardOptions(CommandLine command) {
        for (CommandLine subcommand :
                new LinkedHashSet<>(command.getSubcommands().values())) {
            addStandardOptions(subcommand).usageMessage().footerHeading("%nExample:%n  ");
        }
        return command.getCommandSpec()
                .addOption(OptionSpec.builder("-h", "--help")
                        .usageHelp(true)
                        .description("Print this help.")
                        .build())
                .addOption(OptionSpec.builder("-V", "--version")
                        .versionHelp(true)
                        .description("Print the version.")
                        .build())
                .versionProvider(() -> new String[] {ProgramVersion.line()});
    }

    private static Stream<String> complete(CommandLine parser, ShellCompletion request) {
        CommandLine named = parser;
        for (String word : request.before()) {
            named = named.getSubcommands().getOrDefault(word, named);
        }
        CommandSpec command = named.getCommandSpec();
        OptionSpec option = command.optionsMap().get(request.previous());
        if (option != null && option.arity().min() > 0) {
            return ShellCompletion.choicesIn(option.paramLabel());
        }
        return request.isOption()
                ? command.options().stream().filter(o -> !o.hidden()).map(OptionSpec::longestName)
                : command.subcommands().keySet().stream();
    }

    /** Reports an invalid command line in one line. */
    private static int refuse(ParameterException e) {
        CommandSpec command = e.getCommandLine().getCommandSpec();
        String problem = e.getMessage();
        Optional<String> suggestion = Optional.empty();
        if (e instanceof UnmatchedArgumentException unmatched) {
            List<String> words = unmatched.getUnmatched();
            if (unmatched.isUnknownOption()) {
                problem = "no option " + words.getFirst();
                suggestion = SpellingSuggestions.suggestion(
                        words, command.optionsMap().keySet());
            } else if (command.subcommands().isEmpty()) {
                problem = "unexpected argument " + words.getFirst();
            } else {
                problem = "no command " + words.getFirst();
                suggestion = SpellingSuggestions.suggestion(
                        words, command.subcommands().keySet());
            }
        }
        String advice = suggestion.orElse("see '" + command.qualifiedName() + " --help'");
        e.getCommandLine().getErr().println(command.root().name() + ": " + problem + "; " + advice);
        return 1;
    }
}
