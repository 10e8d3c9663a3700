package io.spirula.tools.rados;

import static io.spirula.tools.rados.RadosInvocation.fetch;

import io.spirula.common.config.CommonOptions;
import io.spirula.common.config.ConfigException;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.ClasspathResources;
import io.spirula.librados.ClientBootstrap;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.tools.CommandFailed;
import io.spirula.tools.ToolSupport;
import io.spirula.tools.cli.HelpHandler;
import io.spirula.tools.cli.HelpTable;
import io.spirula.tools.cli.ProgramVersion;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The {@code rados} command: parses its arguments, connects to the cluster and runs the requested operation. Source of
 * options, texts and exit codes: Ceph's tools/rados/rados.cc.
 */
public final class RadosCommand {
    public static final HelpHandler HELP = new HelpHandler(
            "rados",
            () -> new HelpTable(
                    "rados", ClasspathResources.text(RadosCommand.class, "help.txt") + RadosArguments.OPTIONS));

    private static final Set<String> WITHOUT_POOL =
            Set.of("lspools", "mkpool", "rmpool", "df", "ls", "purge", "cppool");

    private RadosCommand() {}

    public static void main(String[] args) {
        PrintStream out = new PrintStream(
                new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), 1 << 16),
                false,
                StandardCharsets.UTF_8);
        int code = run(args, System.getenv(), new FileInputStream(FileDescriptor.in), out, System.err);
        out.flush();
        System.exit(code);
    }

    /** Runs the command and returns its exit code. */
    public static int run(
            String[] args, Map<String, String> environment, InputStream in, PrintStream out, PrintStream err) {
        if (HELP.answer(List.of(args), environment, out)) {
            return 0;
        }
        try {
            CommonOptions common = ToolSupport.clientOptions(List.of(args), environment);
            RadosArguments arguments = RadosArguments.parse(common.rest());
            if (arguments.has("--help") || arguments.has("-h")) {
                out.print(HELP.table().overview());
                return 0;
            }
            if (arguments.has("--version") || arguments.has("-v")) {
                out.println(ProgramVersion.cephLine());
                return 0;
            }
            if (arguments.words().isEmpty()) {
                throw new CommandFailed("rados: -h or --help for usage");
            }
            Consumer<RadosInvocation> command = command(arguments.words().getFirst());
            boolean needsPool = !WITHOUT_POOL.contains(arguments.words().getFirst());
            if (needsPool && arguments.find("pool") == null) {
                throw new CommandFailed("pool name was not specified");
            }
            arguments.refuseIgnoredOptions(List.of(args));
            ObjectOfStriper.checkSupported(arguments);
            try (Rados rados = connect(common)) {
                IoCtx pool = needsPool ? openPool(rados, arguments, err) : null;
                command.accept(new RadosInvocation(rados, pool, arguments, in, out, err));
            }
            return 0;
        } catch (CommandFailed e) {
            out.flush();
            return e.report(err);
        } catch (RadosException e) {
            out.flush();
            err.println("error " + e.errno() + ": " + CephStyleFormatting.error(e) + detail(e));
            return 1;
        } catch (ConfigException e) {
            err.println(e.getMessage());
            return 1;
        }
    }

    private static Consumer<RadosInvocation> command(String name) {
        return switch (name) {
            case "lspools" -> PoolCommands::lspools;
            case "mkpool" -> PoolCommands::mkpool;
            case "rmpool" -> PoolCommands::rmpool;
            case "df" -> DfCommand::df;
            case "ls" -> PoolCommands::ls;
            case "purge" -> PoolCommands::purge;
            case "cppool" -> PoolCommands::cppool;
            case "lssnap" -> SnapCommands::lssnap;
            case "mksnap" -> SnapCommands::mksnap;
            case "rmsnap" -> SnapCommands::rmsnap;
            case "rollback" -> SnapCommands::rollback;
            case "listsnaps" -> SnapCommands::listsnaps;
            case "put" -> ObjectDataCommands::put;
            case "get" -> ObjectDataCommands::get;
            case "append" -> ObjectDataCommands::append;
            case "truncate" -> ObjectDataCommands::truncate;
            case "stat" -> s -> ObjectDataCommands.stat(s, true);
            case "stat2" -> s -> ObjectDataCommands.stat(s, false);
            case "rm" -> ObjectDataCommands::rm;
            case "create" -> ObjectDataCommands::create;
            case "touch" -> ObjectDataCommands::touch;
            case "cp" -> ObjectDataCommands::cp;
            case "setxattr" -> XattrCommands::set;
            case "getxattr" -> XattrCommands::get;
            case "rmxattr" -> XattrCommands::remove;
            case "listxattr" -> XattrCommands::list;
            case "setomapval" -> OmapCommands::set;
            case "getomapval" -> OmapCommands::get;
            case "rmomapkey" -> OmapCommands::remove;
            case "listomapkeys" -> OmapCommands::listKeys;
            case "listomapvals" -> OmapCommands::listValues;
            case "clearomap" -> OmapCommands::clear;
            case "getomapheader" -> OmapCommands::getHeader;
            case "setomapheader" -> OmapCommands::setHeader;
            case "watch" -> WatchCommands::watch;
            case "notify" -> WatchCommands::notifyWatchers;
            case "listwatchers" -> WatchCommands::listWatchers;
            case "lock" -> LockCommands::run;
            case "export" -> PoolExport::run;
            case "import" -> PoolImport::run;
            case "set-alloc-hint" -> ObjectDataCommands::setAllocHint;
            case "bench" -> BenchCommand::run;
            case "cleanup" -> BenchCommand::cleanup;
            default -> throw new CommandFailed("unrecognized command " + name + "; " + advice(List.of(name)));
        };
    }

    /** Returns the advice for an unknown command: the nearest command if there is one. */
    static String advice(List<String> words) {
        return HELP.table().suggestion(words).orElse("-h or --help for usage");
    }

    private static Rados connect(CommonOptions common) {
        try {
            return ClientBootstrap.connect(common.config());
        } catch (RadosException e) {
            throw new CommandFailed("couldn't connect to cluster: " + CephStyleFormatting.error(e) + detail(e));
        }
    }

    private static IoCtx openPool(Rados rados, RadosArguments arguments, PrintStream err) {
        String pool = arguments.get("pool", "");
        IoCtx io = fetch("error opening pool " + pool, () -> rados.ioCtx(pool))
                .withNamespace(arguments.get("namespace", ""))
                .withLocatorKey(Bytes.of(arguments.get("object-locator", "")));
        return SnapCommands.selected(io, arguments, err);
    }

    /** Returns the details in the message of an error, in addition to its errno. */
    private static String detail(RadosException e) {
        return e.detail().isEmpty() ? "" : ": " + e.detail();
    }
}
