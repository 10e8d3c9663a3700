package io.spirula.tools.objectstore;

import io.spirula.common.config.CommonOptions;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.kms.SealedText;
import io.spirula.common.kms.WrappingKey;
import io.spirula.common.pg.PgInfo;
import io.spirula.common.store.AtomicFile;
import io.spirula.common.store.ProgressPrinter;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.ShardPgId;
import io.spirula.mon.store.StoreFailure;
import io.spirula.osd.OsdException;
import io.spirula.osd.daemon.OsdMetaStore;
import io.spirula.osd.peering.OfflinePgMarks;
import io.spirula.osd.peering.PgPeering;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.extent.StoreFsck;
import io.spirula.osd.store.rocks.RocksExtentStoreFactory;
import io.spirula.tools.CommandFailed;
import io.spirula.tools.ToolSupport;
import io.spirula.tools.cli.CephStyleParser;
import io.spirula.tools.cli.HelpHandler;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Unmatched;

/**
 * The {@code ceph-objectstore-tool} command, with the operations of upstream Ceph's tool that apply to Spirula's
 * stores. Source of its behaviour: tools/ceph_objectstore_tool.cc.
 */
public final class ObjectstoreTool {
    private static final HelpHandler HELP = new HelpHandler("ceph-objectstore-tool", ObjectstoreTool.class);
    private static final int LIST_PAGE = 1000;

    /** The operations and actions that change the store. All others open it read-only. */
    private static final Set<String> WRITING = Set.of(
            "import",
            "export-remove",
            "remove",
            "mark-complete",
            "removeall",
            "remove-clone-metadata",
            "set-bytes",
            "set-attr",
            "rm-attr",
            "set-omap",
            "rm-omap",
            "set-omaphdr");

    private static final Set<String> WITH_FILE = Set.of("export", "export-remove", "import");

    @Option(names = "--data-path")
    @Nullable
    Path data;

    @Option(names = "--pgid")
    @Nullable
    String pgid;

    @Option(names = "--op")
    @Nullable
    String operation;

    @Option(names = "--mon-store-path")
    @Nullable
    Path monStore;

    @Option(names = "--file")
    @Nullable
    Path file;

    @Option(names = "--dry-run")
    boolean isDryRun;

    @Option(names = "--force")
    boolean force;

    @Option(names = "--head")
    boolean headsOnly;

    /** An option without effect: the store's type is detected, and there is one format. */
    @Option(names = {"--type", "--format"})
    @Nullable
    String typeOrFormat;

    /** An option without effect: the command does not contact the monitors. */
    @Option(names = "--no-mon-config")
    boolean noMonConfig;

    @Unmatched
    List<String> words = new ArrayList<>();

    private @Nullable CollectionId selectedPg;
    private final Supplier<WrappingKey> wrapping;
    private final InputStream in;
    private final PrintStream out;
    private final PrintStream err;

    private ObjectstoreTool(Supplier<WrappingKey> wrapping, InputStream in, PrintStream out, PrintStream err) {
        this.wrapping = wrapping;
        this.err = err;
        this.in = in;
        this.out = out;
    }

    public static void main(String[] args) {
        ToolSupport.exit(out -> run(List.of(args), System.in, out, System.err));
    }

    /** Runs the command and returns its exit code. */
    public static int run(List<String> args, InputStream in, PrintStream out, PrintStream err) {
        return run(args, config -> WrappingKey.ofMonitorTool(config, System.getenv()), in, out, err);
    }

    /** Runs the command with another source of the wrapping key than its own options. */
    public static int run(
            List<String> args,
            Function<Config, WrappingKey> wrapping,
            InputStream in,
            PrintStream out,
            PrintStream err) {
        if (HELP.answer(args, Map.of(), out)) {
            return 0;
        }

        try {
            if (args.isEmpty() || ToolSupport.wantsHelp(args)) {
                out.print(HELP.table().overview());
                return args.isEmpty() ? 1 : 0;
            }
            CommonOptions common =
                    CommonOptions.parse(args, EntityType.OSD, CommonOptions.ProgramKind.CLIENT, System.getenv());
            ObjectstoreTool tool = new ObjectstoreTool(() -> wrapping.apply(common.config()), in, out, err);
            tool.parse(common.rest());
            return tool.run();
        } catch (CommandFailed e) {
            return e.report(err);
        } catch (ConfigException
                | StoreException
                | StoreFailure
                | OsdException
                | MalformedInput
                | IllegalArgumentException e) {
            err.println(e.getMessage());
            return 1;
        } catch (IOException e) {
            err.println("ceph-objectstore-tool: " + e);
            return 1;
        }
    }

    private void parse(List<String> args) {
        new CephStyleParser(this).parse(args);
        CephStyleParser.refuseOptions(words);
        selectedPg = pgid == null ? null : StoredObjectName.collection(pgid);
        file = Path.of("-").equals(file) ? null : file;
    }

    private int run() throws IOException {
        if (operation != null || words.size() > 1) {
            HELP.refuseTypo(operation != null ? operation : words.get(1));
        }
        if (operation != null && words.size() > (operation.equals("list") ? 1 : 0)) {
            throw new CommandFailed("Can't specify both --op and object command syntax");
        }
        if (data == null) {
            throw new CommandFailed("Must provide --data-path");
        }
        Path directory = Files.isDirectory(data.resolve("store")) ? data.resolve("store") : data;
        if (!Files.isDirectory(directory)) {
            String reason = Files.exists(data) ? "is not an OSD's directory (osd_data)" : "No such file or directory";
            throw new CommandFailed("data-path: " + data + " " + reason);
        }
        if (file != null && !(operation != null && WITH_FILE.contains(operation))) {
            throw new CommandFailed("--file option only applies to import, export and export-remove");
        }
        if (isDryRun && !(operation != null && (WITH_FILE.contains(operation) || operation.equals("remove")))) {
            throw new CommandFailed("--dry-run option only applies to import, export, export-remove and remove");
        }
        if ("fsck".equals(operation)) {
            return report(RocksExtentStoreFactory.check(directory, out::println, progress()), "fsck");
        }
        if ("repair".equals(operation)) {
            requireOwner(directory);
            return report(RocksExtentStoreFactory.repair(directory, out::println, progress()), "repair");
        }
        boolean isReadOnly = isDryRun
                || !WRITING.contains(operation == null && words.size() > 1 ? words.get(1) : String.valueOf(operation));
        if (!isReadOnly) {
            requireOwner(directory);
        }
        try (OfflineStore store =
                new OfflineStore(directory, isReadOnly, warning -> err.println("warning: " + warning))) {
            if (operation != null) {
                operate(store, operation);
            } else {
                act(store);
            }
        }
        if (isDryRun) {
            err.println("dry-run: Nothing changed");
        }
        return 0;
    }

    /** Refuses to run as root on another user's store, because the OSD could not open the files that root creates. */
    private static void requireOwner(Path directory) throws IOException {
        String owner = Files.getOwner(directory).getName();
        if ("root".equals(System.getProperty("user.name")) && !owner.equals("root")) {
            throw new CommandFailed("the store belongs to the user " + owner + ": to change it, put 'runuser -u "
                    + owner + " --' before the command");
        }
    }

    private ProgressPrinter progress() {
        return new ProgressPrinter(System::nanoTime, err::println);
    }

    private int report(StoreFsck.Result result, String name) {
        out.println(name + (result.problems() == 0 ? " success" : " found " + result.problems() + " problems"));
        return result.problems() == 0 ? 0 : 1;
    }

    private void operate(OfflineStore store, String name) throws IOException {
        switch (name) {
            case "list" ->
                find(store, words.isEmpty() ? null : words.getFirst()).forEach(out::println);
            case "list-pgs" -> pgs(store).forEach(id -> out.println(StoredObjectName.text(id)));
            case "info" -> {
                CollectionId id = required(store);
                PgInfo info = store.ask(s -> PgPeering.info(s, Objects.requireNonNull(id.pg())));
                out.println(info.toString());
            }
            case "remove" -> {
                CollectionId id = required(store);
                if (!force && !isDryRun) {
                    throw new CommandFailed("Please use export-remove or you must use --force option");
                }
                remove(store, id);
            }
            case "export" -> export(store);
            case "export-remove" -> {
                if (!isDryRun && (file == null || Files.exists(file) && !Files.isRegularFile(file))) {
                    throw new CommandFailed("export-remove needs a regular --file, which it can make durable");
                }
                if (export(store).hasLosses()) {
                    throw new CommandFailed("The PG was not removed, because the export lacks parts of it");
                }
                remove(store, required(store));
            }
            case "import" -> importPg(store);
            case "mark-complete" -> {
                ShardPgId pg = Objects.requireNonNull(required(store).pg());
                out.println("Marking complete ");
                store.submit(store.ask(s ->
                        OfflinePgMarks.markComplete(s, pg, OsdMetaStore.open(s).newest())));
                out.println("Marking complete succeeded");
            }
            case "update-mon-db" -> {
                Path target = CommandFailed.required(monStore, "Please specify the path to monitor db to update");
                new MonStoreUpdate(
                                store,
                                Objects.requireNonNull(data),
                                new SealedText(wrapping.get(), new SecureRandom()),
                                out)
                        .run(target);
            }
            default ->
                throw new CommandFailed(
                        "Must provide --op (info, remove, fsck, repair, export, export-remove, import, list, list-pgs,"
                                + " mark-complete, update-mon-db)");
        }
    }

    private void remove(OfflineStore store, CollectionId id) {
        if (!isDryRun) {
            store.submit(new Transaction().add(new Transaction.RemoveCollection(id)));
            out.println("Remove successful");
        }
    }

    private PgExport export(OfflineStore store) throws IOException {
        PgExport export =
                new PgExport(store, Objects.requireNonNull(required(store).pg()), force, err);
        if (isDryRun) {
            export.writeTo(OutputStream.nullOutputStream());
        } else if (file != null) {
            refuseExportOfOtherPg(file, required(store));
            AtomicFile.write(file, export::writeTo);
        } else if (Optional.ofNullable(System.console())
                .filter(Console::isTerminal)
                .isPresent()) {
            throw new CommandFailed("stdout is a tty and no --file filename specified");
        } else {
            export.writeTo(out);
            if (out.checkError()) {
                throw new CommandFailed("can't write the export to standard output");
            }
        }
        err.println("Export successful");
        return export;
    }

    /** Refuses to replace the export of another PG, which may be that PG's only copy. */
    private static void refuseExportOfOtherPg(Path target, CollectionId id) throws IOException {
        if (!Files.isRegularFile(target)) {
            return;
        }
        try (InputStream earlier = Files.newInputStream(target)) {
            if (new PgExportFile.Reader(earlier).next() instanceof PgExportFile.Begin begin
                    && !begin.pg().equals(id.pg())) {
                throw new CommandFailed(target + " is the export of PG " + begin.pg() + ": name another file");
            }
        } catch (MalformedInput e) {
            // The file is no export that could be imported.
        }
    }

    private void importPg(OfflineStore store) throws IOException {
        if (!isDryRun) {
            store.run(OfflinePgMarks::removeUnfinishedImports);
            store.reclaim();
        }
        try (InputStream input = file == null ? in : Files.newInputStream(file)) {
            new PgImport(store, force, isDryRun, out, progress())
                    .run(input, selectedPg == null ? null : selectedPg.pg());
        }
    }

    /** Returns the PGs, without the remains of interrupted imports. */
    private static List<CollectionId> pgs(OfflineStore store) {
        return store.ask(s -> s.collections().stream()
                .filter(c -> c.pg() != null && !OfflinePgMarks.isBeingImported(s, c.pg()))
                .sorted()
                .toList());
    }

    private CollectionId required(OfflineStore store) {
        if (selectedPg == null || selectedPg.pg() == null) {
            throw new CommandFailed("Must provide pgid");
        }
        return existing(store, selectedPg);
    }

    private static CollectionId existing(OfflineStore store, CollectionId id) {
        if (!id.equals(CollectionId.META) && !pgs(store).contains(id)) {
            throw new CommandFailed("PG '" + StoredObjectName.text(id) + "' not found");
        }
        return id;
    }

    /**
     * Returns the PG of {@code --pgid}, or all its shards in this store if no shard is named. Without the option,
     * returns all PGs.
     */
    private List<CollectionId> chosen(OfflineStore store) {
        if (selectedPg == null) {
            return pgs(store);
        }
        ShardPgId wanted = selectedPg.pg();
        List<CollectionId> shards = wanted == null || wanted.shard() != ShardPgId.NO_SHARD
                ? List.of()
                : pgs(store).stream()
                        .filter(id -> Objects.requireNonNull(id.pg()).pg().equals(wanted.pg()))
                        .toList();
        return shards.isEmpty() ? List.of(required(store)) : shards;
    }

    /** Returns all objects in the store, or those with a name. */
    private List<StoredObjectName> find(OfflineStore store, @Nullable String name) {
        List<StoredObjectName> found = new ArrayList<>();
        for (CollectionId collection : chosen(store)) {
            ObjectId from = ObjectId.MIN;
            while (true) {
                ObjectId next = from;
                List<ObjectId> some = store.ask(s -> s.list(collection, next, ObjectId.MAX, LIST_PAGE));
                for (ObjectId object : some) {
                    boolean wanted = (name == null || object.name().utf8().equals(name))
                            && (!headsOnly || object.snap() == ObjectId.HEAD);
                    if (wanted && !object.name().isEmpty() && !object.equals(from)) {
                        found.add(new StoredObjectName(collection, object));
                    }
                }
                if (some.size() < LIST_PAGE) {
                    break;
                }
                from = some.getLast();
            }
        }
        return found;
    }

    private void act(OfflineStore store) throws IOException {
        if (words.size() < 2) {
            throw new CommandFailed("Must provide --op or an object and what to do with it");
        }
        String object = words.getFirst();
        StoredObjectName named = StoredObjectName.parse(object);
        if (named == null) {
            List<StoredObjectName> found = find(store, object);
            if (found.isEmpty()) {
                throw new CommandFailed("No object id '" + object + "' found or invalid JSON specified");
            }
            if (found.size() > 1) {
                found.forEach(out::println);
                throw new CommandFailed("Found " + found.size() + " objects with id '" + object
                        + "', please use a JSON spec from --op list instead");
            }
            named = found.getFirst();
        }
        CollectionId collection = named.collection() == null ? required(store) : existing(store, named.collection());
        List<String> action = words.subList(1, words.size());
        if (!action.getFirst().equals("set-bytes") && !SingleObjectActions.exists(store, collection, named.object())) {
            throw new CommandFailed(named + " No such file or directory");
        }
        new SingleObjectActions(store, collection, named.object(), force, in, out).run(action);
    }
}
