package io.spirula.tools.monmaptool;

import static io.spirula.common.config.GlobalConf.FSID;

import io.spirula.common.config.CommonOptions;
import io.spirula.common.config.ConfigException;
import io.spirula.common.config.MonHostParser;
import io.spirula.common.config.SystemNameService;
import io.spirula.common.daemon.DaemonCommandLine;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.Uuid;
import io.spirula.tools.BinaryFiles;
import io.spirula.tools.CommandFailed;
import io.spirula.tools.ToolSupport;
import io.spirula.tools.cli.CephStyleParser;
import io.spirula.tools.cli.HelpHandler;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Unmatched;

/**
 * The {@code monmaptool} command, which shows and edits a monitor map in a file. Source of its behaviour:
 * tools/monmaptool.cc. With {@code --add} and {@code --addv}, an address without a port stands for both protocols at
 * their default ports, as in {@code mon_host}. For such an address, upstream Ceph's {@code --add} uses only msgr1, and
 * its {@code --addv} uses port 0.
 */
@Command(
        name = "monmaptool",
        separator = " ",
        sortOptions = false,
        customSynopsis = "monmaptool [--fsid UUID] [OPTION...] FILE",
        description = "Shows or edits a monitor map in a file.")
public final class MonMapTool {
    private static final String ME = "monmaptool: ";
    private static final int FAILED = 255;
    private static final int MAP_BYTES_MAX = 1 << 20;
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(30);

    private final PrintStream out;
    private final boolean isFsidGiven;
    private final Map<String, EntityAddrs> added = new TreeMap<>();

    @Unmatched
    List<String> files = new ArrayList<>();

    @Option(
            names = {"-p", "--print"},
            description = "Show the map.")
    boolean print;

    @Option(names = "--create", description = "Create a new map.")
    boolean create;

    @Option(names = "--clobber", description = "Let --create replace an existing file.")
    boolean clobber;

    @Option(
            names = {"--add", "--addv"},
            arity = "2",
            paramLabel = "NAME ADDRESS",
            hideParamSyntax = true,
            description = "Add a monitor, for example at 1.2.3.4:567 or [v2:1.2.3.4:567,v1:1.2.3.4:568].")
    List<String> namesAndAddresses = new ArrayList<>();

    @Option(names = "--rm", paramLabel = "NAME", description = "Remove a monitor.")
    List<String> removed = new ArrayList<>();

    /** An option without effect, because a new map has all features. */
    @Option(names = "--enable-all-features", hidden = true)
    boolean allFeatures;

    private MonMapTool(PrintStream out, boolean isFsidGiven) {
        this.out = out;
        this.isFsidGiven = isFsidGiven;
    }

    public static void main(String[] args) {
        ToolSupport.exit(
                out -> run(List.of(args), System.getenv(), Instant.now(), new SecureRandom(), out, System.err));
    }

    /** Runs the command and returns its exit code. */
    public static int run(
            List<String> args,
            Map<String, String> environment,
            Instant now,
            RandomGenerator random,
            PrintStream out,
            PrintStream err) {
        boolean isFsidGiven = args.stream().anyMatch(a -> a.equals("--fsid") || a.startsWith("--fsid="));
        MonMapTool tool = new MonMapTool(out, isFsidGiven);
        CephStyleParser parser = new CephStyleParser(tool);
        if (HelpHandler.answerFromUsage(parser::usage, args, out)) {
            return 0;
        }
        if (args.isEmpty()) {
            err.println(ME + "-h or --help for usage");
            return 1;
        }
        try {
            CommonOptions common = ToolSupport.clientOptions(args, environment);
            Path file = tool.parse(parser, common.rest());
            out.println(ME + "monmap file " + file);
            tool.edit(file, DaemonCommandLine.uuid("fsid", common.config().get(FSID)), now, random);
            return 0;
        } catch (CommandFailed e) {
            out.flush();
            return e.report(err);
        } catch (ConfigException | IOException e) {
            err.println(ME + e.getMessage());
            return 1;
        }
    }

    private Path parse(CephStyleParser parser, List<String> words) {
        parser.parse(words);
        for (int i = 0; i < namesAndAddresses.size(); i += 2) {
            added.put(namesAndAddresses.get(i), addrs(namesAndAddresses.get(i + 1)));
        }
        if (files.size() != 1) {
            throw misuse(ME + (files.isEmpty() ? "must specify monmap filename" : "too many arguments"));
        }
        return Path.of(files.getFirst());
    }

    private static CommandFailed misuse(String line) {
        return new CommandFailed(line + "\nmonmaptool -h for usage");
    }

    /** Parses all addresses of one monitor, with or without brackets around them. */
    private static EntityAddrs addrs(String text) {
        String group = text.contains(",") && !text.startsWith("[") ? "[" + text + "]" : text;
        try {
            return MonHostParser.all(group, new SystemNameService(LOOKUP_TIMEOUT)).stream()
                    .findFirst()
                    .orElseThrow(() -> new ConfigException("no address"));
        } catch (ConfigException e) {
            throw new CommandFailed(FAILED, ME + "invalid ip:port '" + text + "': " + e.getMessage());
        }
    }

    private void edit(Path file, @Nullable Uuid fsid, Instant now, RandomGenerator random) throws IOException {
        boolean isChanged = create || !added.isEmpty() || !removed.isEmpty();
        MonMap map = create ? created(file, fsid, now, random) : read(file);
        // Upstream Ceph's tool shows every map with the configuration's fsid, even with --print. The map of another
        // cluster then looks like this cluster's.
        boolean isFsidWanted = isFsidGiven || isChanged && map.fsid().isZero();
        if (fsid != null && isFsidWanted && !map.fsid().equals(fsid)) {
            map = map.withFsid(fsid);
            isChanged = true;
            out.println(ME + "set fsid to " + map.fsid());
        }
        for (Map.Entry<String, EntityAddrs> e : added.entrySet()) {
            if (map.rank(e.getKey()) >= 0) {
                throw misuse(ME + "map already contains mon." + e.getKey());
            } else if (map.rank(e.getValue()) >= 0) {
                throw misuse(ME + "map already contains " + e.getValue());
            }
            map = map.with(MonInfo.of(e.getKey(), e.getValue()));
        }
        for (String name : removed) {
            out.println(ME + "removing " + name);
            if (map.rank(name) < 0) {
                throw misuse(ME + "map does not contain " + name);
            }
            map = map.without(name);
        }
        if (!print && !isChanged) {
            throw misuse("no action specified");
        }
        if (print) {
            out.print(map.print());
        }
        if (isChanged) {
            out.println(ME + "writing epoch " + map.epoch() + " to " + file + " (" + map.size() + " monitors)");
            Files.write(file, map.encoded().toArray());
        }
    }

    private MonMap created(Path file, @Nullable Uuid fsid, Instant now, RandomGenerator random) {
        if (!clobber && Files.exists(file)) {
            throw new CommandFailed(FAILED, ME + file + " exists, --clobber to overwrite");
        }
        Uuid own = fsid == null ? Uuid.random(random) : Uuid.ZERO;
        if (fsid == null) {
            out.println(ME + "generated fsid " + own);
        }
        return MonMap.of(own, 0, now, List.of());
    }

    private static MonMap read(Path file) {
        try {
            return MonMap.CODEC.fromBytes(BinaryFiles.read(file.toString(), MAP_BYTES_MAX));
        } catch (IOException e) {
            throw new CommandFailed(FAILED, ME + "couldn't open " + file + ": " + BinaryFiles.reason(e));
        } catch (MalformedInput e) {
            throw new CommandFailed(FAILED, ME + "unable to read monmap file: " + e.getMessage());
        }
    }
}
