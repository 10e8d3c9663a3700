package io.spirula.tools.ceph;

import io.spirula.common.command.CommandSpec;
import io.spirula.common.config.ConfigException;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.store.PrivateFile;
import io.spirula.common.types.Errno;
import io.spirula.common.value.Durations;
import io.spirula.common.value.InvalidValueException;
import io.spirula.common.value.Numbers;
import io.spirula.librados.ClientBootstrap;
import io.spirula.librados.ClusterAccess;
import io.spirula.librados.CommandResult;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.librados.internal.RadosCalls;
import io.spirula.tools.BinaryFiles;
import io.spirula.tools.CommandFailed;
import io.spirula.tools.ToolSupport;
import io.spirula.tools.cli.BestEffortClusterClient;
import io.spirula.tools.cli.ProgramVersion;
import io.spirula.tools.cli.ShellCompletion;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The {@code ceph} command. Options, output and exit codes follow Ceph's ceph.in. */
public final class CephCommand {

    /** The commands whose output files get the mode that the umask gives. Those of all others may hold secrets. */
    private static final Pattern WITHOUT_SECRETS = Pattern.compile("(osd|pg) .*|mon (getmap|dump|stat)"
            + "|fs (dump|get|ls|status)|config generate-minimal-conf|status|health|df|fsid|versions?|quorum_status");

    /** The character by which the JDK replaces invalid bytes in arguments. */
    private static final char REPLACEMENT = '\ufffd';

    private static final Duration HELP_TIMEOUT = Duration.ofSeconds(5);
    private static final int INPUT_BYTES_MAX = 32 << 20;
    private static final int LOG_LINES = 10_000;
    private static final Map<String, Object> DESCRIBE = Map.of("prefix", "get_command_descriptions");
    private static final Map<String, Object> STATUS = Map.of("prefix", "status");

    private final CephOptions options;
    private final InputStream in;
    private final PrintStream out;
    private final PrintStream err;
    private boolean isOutputPublic;

    private CephCommand(CephOptions options, InputStream in, PrintStream out, PrintStream err) {
        this.options = options;
        this.in = in;
        this.out = out;
        this.err = err;
    }

    public static void main(String[] args) {
        ToolSupport.exit(out -> run(args, System.getenv(), System.in, out, System.err));
    }

    /**
     * Runs the command.
     *
     * @return the exit code: 0, or an errno as in upstream Ceph
     */
    public static int run(
            String[] args, Map<String, String> environment, InputStream in, PrintStream out, PrintStream err) {
        for (int i = 0; i < args.length; i++) {
            if (args[i].indexOf(REPLACEMENT) >= 0) {
                err.println("ceph: word " + (i + 1) + " is not valid UTF-8");
                return 1;
            }
        }
        if (ShellCompletion.answer(
                List.of(args), out, request -> new CephCompletion(request, environment).candidates())) {
            return 0;
        }
        try {
            return new CephCommand(new CephOptions(List.of(args), environment), in, out, err).run();
        } catch (CommandFailed e) {
            return e.report(err);
        } catch (ConfigException e) {
            err.println(e.getMessage());
            return 1;
        } catch (RadosException e) {
            err.println(e.getMessage());
            return e.errno() == Errno.EACCES ? Errno.EACCES : 1;
        } catch (IOException e) {
            err.println("ceph: " + e);
            return 1;
        }
    }

    private int run() throws IOException {
        if (options.version) {
            out.println(ProgramVersion.cephLine());
            return 0;
        }
        if (options.adminDaemon != null) {
            return daemon(AdminSocketClient.of(options.adminDaemon, options.config), options.words);
        }
        List<String> words = options.words;
        if (options.help && (words.size() < 2 || !words.getFirst().equals("tell"))) {
            CommandHelp.print(words, new BestEffortClusterClient(() -> options.config, HELP_TIMEOUT), out);
            return 0;
        }
        if (!words.isEmpty() && words.get(0).equals("daemon")) {
            if (words.size() < 3) {
                throw new CommandFailed(Errno.EINVAL, "daemon requires at least 3 arguments");
            }
            return daemon(AdminSocketClient.of(words.get(1), options.config), words.subList(2, words.size()));
        }
        if (words.size() >= 2 && words.get(0).equals("daemonperf")) {
            return daemonPerf(words.subList(1, words.size()));
        }
        CommandTarget target = CommandTarget.of(words);
        if (!words.isEmpty() && words.get(0).equals("tell")) {
            words = words.subList(Math.min(2, words.size()), words.size());
            if (words.isEmpty() && !options.help) {
                err.println("\"ceph tell\" requires additional arguments."
                        + " Try \"ceph tell <name> <command> [options...]\" instead.");
                return Errno.EINVAL;
            }
        }
        try (Rados rados = connect()) {
            if (RbdLockCommands.isCommand(words) && !options.help) {
                return RbdLockCommands.run(rados, words, "json".equals(options.format), out, err);
            }
            CommandRouter link = new CommandRouter(rados, options.config, err::println);
            if (options.watch != null && !options.help) {
                return watch(rados, link, options.watch);
            }
            List<CommandTarget> targets = link.expand(target);
            boolean told = !target.equals(CommandTarget.MONITORS);
            boolean asks = told && words.equals(List.of("help"));
            if (options.help || asks) {
                if (targets.isEmpty()) {
                    throw new CommandFailed(Errno.ENOENT, "Error ENOENT: there is no " + target);
                }
                String whose =
                        !told ? "Monitor commands:" : "Tell " + target.service() + " commands" + (asks ? "" : ":");
                CephHelp.heading(whose, out);
                return CephHelp.extended(descriptions(link, targets.getFirst()), asks ? List.of() : words, out);
            }
            int last = 0;
            for (CommandTarget one : targets) {
                int code = run(link, one, words, targets.size() > 1);
                last = code != 0 ? code : last;
            }
            return last;
        }
    }

    /** Connects to the cluster. An error message begins like that of upstream Ceph. */
    private Rados connect() {
        try {
            // The lockbox key of an encrypted disk may read its entry, and no map.
            return options.words.indexOf("config-key") == 0
                    ? ClientBootstrap.connectToMonitors(options.config)
                    : ClientBootstrap.connect(options.config);
        } catch (ConfigException e) {
            TypedCommandResolver.suggestion(BuiltInCommands.ALL, options.words).ifPresent(err::println);
            throw e;
        } catch (RadosException e) {
            String known = switch (e.errno()) {
                case Errno.EACCES -> "[errno 13] RADOS permission denied (error connecting to the cluster)";
                case Errno.ENOENT -> "[errno 2] RADOS object not found (error connecting to the cluster)";
                case Errno.EINVAL -> "[errno 22] RADOS invalid argument (error connecting to the cluster)";
                case Errno.ETIMEDOUT -> "timed out";
                default -> "[errno " + e.errno() + "] error connecting to the cluster";
            };
            throw new CommandFailed(e.errno() == Errno.EACCES ? Errno.EACCES : 1, known + ": " + e.detail());
        }
    }

    /** Runs a command at the admin socket of a daemon on this host. */
    private int daemon(AdminSocketClient daemon, List<String> words) throws IOException {
        try {
            List<CommandSignature> commands = CommandDescriptions.parse(daemon.ask(DESCRIBE));
            if (words.isEmpty()) {
                return CephHelp.extended(commands, words, out);
            }
            TypedCommandResolver.@Nullable MatchedCommand found = new TypedCommandResolver(commands, err).find(words);
            if (found == null) {
                throw new CommandFailed(Errno.EINVAL, "admin_socket: invalid command");
            }
            Map<String, Object> arguments = new LinkedHashMap<>(found.arguments());
            arguments.put("format", options.format == null ? "json-pretty" : options.format);
            byte[] answer = daemon.ask(arguments);
            out.write(answer);
            if (answer.length > 0 && answer[answer.length - 1] != '\n') {
                out.println();
            }
            out.flush();
            return 0;
        } catch (java.net.SocketException e) {
            err.println("admin_socket: exception getting command descriptions: [Errno " + BinaryFiles.errno(e, 0) + "] "
                    + e.getMessage());
            return Errno.EINVAL;
        }
    }

    /** Runs {@code daemonperf NAME [INTERVAL [COUNT]]}. */
    private int daemonPerf(List<String> words) throws IOException {
        long interval;
        long count;
        try {
            interval = words.size() > 1 ? Durations.whole(words.get(1), Duration.ofSeconds(1)) : 1;
            count = words.size() > 2 ? Numbers.count(words.get(2)) : -1;
        } catch (InvalidValueException e) {
            throw new CommandFailed(Errno.EINVAL, "daemonperf: " + e.getMessage());
        }
        if (interval < 1) {
            throw new CommandFailed(Errno.EINVAL, "daemonperf: interval should be a positive number");
        }
        new DaemonPerf(AdminSocketClient.of(words.get(0), options.config), out).run(interval, count);
        return 0;
    }

    /** Prints the cluster's status, and then new entries of the cluster log until the process is stopped. */
    private int watch(Rados rados, CommandRouter link, String level) throws IOException {
        print(link.send(CommandTarget.MONITORS, STATUS, Bytes.EMPTY), "", false);
        out.println();
        BlockingQueue<LogEntry> lines = new ArrayBlockingQueue<>(LOG_LINES);
        ClusterAccess.watchLog(rados, level, line -> {
            if (!lines.offer(line)) {
                lines.poll(); // If the output is read too slowly, the oldest entries are dropped.
                lines.offer(line);
            }
        });
        String channel = options.watchChannel;
        try {
            while (!out.checkError()) {
                LogEntry line = lines.poll(1, TimeUnit.SECONDS);
                if (line != null && (channel.equals("*") || channel.equals(line.channel()))) {
                    out.println(TimeFormats.iso(line.stamp()) + " " + line.name() + " [" + line.level() + "] "
                            + line.text());
                }
                out.flush();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return 0;
    }

    private int run(CommandRouter link, CommandTarget target, List<String> words, boolean several) throws IOException {
        if (words.equals(List.of("status")) && target.equals(CommandTarget.MONITORS) && !options.completion) {
            // Every monitor has this command, and reading the descriptions would take a quarter of its time.
            return print(send(link, target, STATUS), "", false);
        }
        List<CommandSignature> commands = descriptions(link, target);
        if (options.completion) {
            CephHelp.complete(commands, words, out);
            return 0;
        }
        if (words.isEmpty()) {
            return InteractiveShell.run(line -> answer(execute(link, CommandTarget.MONITORS, commands, line)), in, out);
        }
        CommandResult result = execute(link, target, commands, words);
        return print(result, several ? target + ": " : "", several);
    }

    static List<CommandSignature> descriptions(CommandRouter link, CommandTarget target) throws IOException {
        CommandResult answer = RadosCalls.orNull(() -> link.send(target, DESCRIBE, Bytes.EMPTY));
        if (answer == null || answer.code() < 0) {
            int errno = answer == null ? Errno.ENOENT : -answer.code();
            throw new CommandFailed(
                    errno, "Error " + Errno.nameOf(errno) + ": problem getting command descriptions from " + target);
        }
        return CommandDescriptions.parse(answer.output().toReadOnlyArray());
    }

    private CommandResult execute(
            CommandRouter link, CommandTarget target, List<CommandSignature> commands, List<String> words)
            throws IOException {
        TypedCommandResolver.@Nullable MatchedCommand found = new TypedCommandResolver(commands, err).find(words);
        if (found == null) {
            return new CommandResult(-Errno.EINVAL, "invalid command", Bytes.EMPTY);
        }
        boolean managers =
                found.signature().has(CommandSpec.MGR) && target.service().equals("mon");
        return send(link, managers ? CommandTarget.MANAGER : target, found.arguments());
    }

    private CommandResult send(CommandRouter link, CommandTarget target, Map<String, Object> command)
            throws IOException {
        Map<String, Object> arguments = new LinkedHashMap<>(command);
        if (options.format != null) {
            arguments.put("format", options.format);
        }
        if (options.verbose) {
            err.println("Submitting command: " + arguments);
        }
        Bytes input = input();
        isOutputPublic =
                WITHOUT_SECRETS.matcher(String.valueOf(command.get("prefix"))).matches();
        requireWritableOutput();
        return link.send(target, arguments, input);
    }

    /** Fails before a command runs whose output, such as a rotated key, would be lost. */
    private void requireWritableOutput() {
        String file = options.outputFile;
        if (file == null || file.equals("-")) {
            return;
        }
        Path path = Path.of(file);
        // A writable file is not opened twice, because that would end the reader of a named pipe.
        if (!Files.isWritable(path) || Files.isDirectory(path)) {
            writeOutput(file, Bytes.EMPTY, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
    }

    private void writeOutput(String file, Bytes output, StandardOpenOption... mode) {
        try {
            Path path = isOutputPublic ? Path.of(file) : PrivateFile.createIfAbsent(Path.of(file));
            Files.write(path, output.toReadOnlyArray(), mode);
        } catch (IOException e) {
            throw new CommandFailed("Can't open output file " + file + ": " + reason(e, file));
        }
    }

    private Bytes input() throws IOException {
        String file = options.inputFile;
        if (file == null) {
            return Bytes.EMPTY;
        }
        try (InputStream opened = file.equals("-") ? null : Files.newInputStream(Path.of(file))) {
            byte[] input = (opened == null ? in : opened).readNBytes(INPUT_BYTES_MAX + 1);
            if (input.length > INPUT_BYTES_MAX) {
                throw new CommandFailed(Errno.EFBIG, "Error EFBIG: the input has more than 32 MiB");
            }
            return Bytes.wrap(input);
        } catch (IOException e) {
            throw new CommandFailed("Can't open input file " + file + ": " + reason(e, file));
        }
    }

    /** Prints the result of a command in interactive mode, with a blank line after the output. */
    private void answer(CommandResult result) {
        Bytes output = result.output();
        if (!output.isEmpty()) {
            out.write(output.backingArray(), output.backingOffset(), output.size());
            out.println();
        }
        printStatus(result, "");
    }

    /** Ends the output of a command with its error or its status, and returns the exit code. */
    private int printStatus(CommandResult result, String prefix) {
        out.flush();
        if (result.code() < 0) {
            err.println("Error " + Errno.nameOf(-result.code()) + ": " + result.status());
            return -result.code();
        }
        if (!result.status().isEmpty()) {
            err.println(prefix + result.status());
        }
        return 0;
    }

    /**
     * Formats a file error as Python does, for example {@code [Errno 2] No such file or directory: 'x'}, because
     * upstream's {@code ceph} is a Python program.
     */
    private static String reason(IOException e, String file) {
        int errno = BinaryFiles.errno(e, 0);
        return errno == 0 ? e.toString() : "[Errno " + errno + "] " + Errno.textOf(errno) + ": '" + file + "'";
    }

    private int print(CommandResult result, String prefix, boolean several) throws IOException {
        Bytes output = result.output();
        String file = options.outputFile;
        if (file != null && !file.equals("-")) {
            // A failure must not empty the file, which may be a keyring or the last backup.
            boolean keepsFile = result.code() < 0 && output.isEmpty();
            writeOutput(
                    file,
                    output,
                    StandardOpenOption.CREATE,
                    keepsFile ? StandardOpenOption.APPEND : StandardOpenOption.TRUNCATE_EXISTING);
        } else {
            if (options.format != null && options.format.startsWith("json")) {
                out.println(); // Upstream Ceph prints an empty line here, which some programs expect.
            }
            if (!output.isEmpty()) {
                out.print(prefix);
                out.write(output.backingArray(), output.backingOffset(), output.size());
                if (several) {
                    out.println();
                }
            }
        }
        return printStatus(result, prefix);
    }
}
