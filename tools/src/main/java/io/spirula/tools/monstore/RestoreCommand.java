package io.spirula.tools.monstore;

import io.spirula.common.auth.Keyring;
import io.spirula.common.config.ConfigException;
import io.spirula.common.config.MonHostParser;
import io.spirula.common.kms.SealedText;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.store.DirectoryFsync;
import io.spirula.common.types.EntityAddrs;
import io.spirula.mon.backup.MonStoreBackup;
import io.spirula.mon.daemon.MonBackupRestorer;
import io.spirula.mon.daemon.MonStoreRebuilder;
import io.spirula.mon.store.RocksKeyValueStore;
import io.spirula.tools.CommandFailed;
import io.spirula.tools.cli.CephStyleParser;
import io.spirula.tools.objectstore.ObjectstoreTool;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Unmatched;

/**
 * The command {@code ceph-monstore-tool restore}, which rebuilds a monitor's data directory from a backup and the OSDs'
 * stores.
 */
final class RestoreCommand {
    @Unmatched
    List<String> files = new ArrayList<>();

    @Option(names = "--lost")
    List<String> lostLists = new ArrayList<>();

    @Option(names = "--mon-id")
    @Nullable
    String id;

    @Option(names = "--mon-addr")
    @Nullable
    String address;

    @Option(names = "--keyring")
    @Nullable
    Path keyringFile;

    private final Set<Integer> lost = new TreeSet<>();
    private final Keyring keys;
    private final SealedText secrets;

    /**
     * Reads the command's arguments.
     *
     * @throws CommandFailed if their syntax is wrong
     * @throws ConfigException if a value is wrong
     */
    RestoreCommand(List<String> words, SealedText secrets) throws IOException {
        this.secrets = secrets;
        new CephStyleParser(this).parse(words);
        CephStyleParser.refuseOptions(files);
        for (String list : lostLists) {
            if (!list.matches("[0-9]{1,9}(,[0-9]{1,9})*")) {
                throw new ConfigException("--lost needs the numbers of OSDs, such as 3,7");
            }
            List.of(list.split(",")).forEach(osd -> lost.add(Integer.parseInt(osd)));
        }
        keys = keyringFile == null ? Keyring.EMPTY : Keyring.load(keyringFile).requireAllUsable();
        if (files.isEmpty()) {
            throw new ConfigException("restore needs the file of a backup");
        }
        MonstoreTool.requireCaps(keys);
    }

    /** Runs the command and returns its exit code. */
    int run(Path directory, PrintStream out, PrintStream err) throws IOException {
        MonStoreBackup backup = ClusterBackupFile.read(Path.of(files.getFirst()), secrets.wrapping())
                .monitors();
        MonBackupRestorer restoration = new MonBackupRestorer(backup);
        MonInfo monitor = monitor(restoration.monitors());
        if (files.size() == 1 && !RocksKeyValueStore.exists(directory.resolve("store.db"))) {
            throw new ConfigException("a backup alone is older than the cluster: name the OSDs' directories after it");
        }
        if (!Files.exists(directory)) {
            Files.createDirectories(directory);
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        }
        for (String osd : files.subList(1, files.size())) {
            List<String> collect =
                    List.of("--data-path", osd, "--op", "update-mon-db", "--mon-store-path", directory.toString());
            if (ObjectstoreTool.run(collect, _ -> secrets.wrapping(), InputStream.nullInputStream(), out, err) != 0) {
                return 1;
            }
        }
        MonBackupRestorer.Result result;
        List<String> missing;
        try (MonStoreRebuilder store = MonStoreRebuilder.open(directory, secrets.wrapping(), secrets.random())) {
            result = restoration.into(store, monitor, keys, lost, Instant.now());
            missing = store.missingFileSystems();
        }
        Path keyring = directory.resolve("keyring");
        Files.deleteIfExists(keyring);
        Files.createFile(keyring, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(
                keyring, secrets.seal(result.keys().print()), StandardOpenOption.WRITE, StandardOpenOption.SYNC);
        DirectoryFsync.sync(directory);
        out.println("restored the " + backup);
        out.println("mon." + monitor.name() + " at " + monitor.addrs() + " has OSD map " + result.epoch() + " and "
                + result.keys().entries().size() + " keys, which are also in " + keyring);
        if (!result.keyless().isEmpty()) {
            out.println(
                    "no key is known for the OSDs " + result.keyless() + ": add their keys with 'ceph auth import'");
        }
        missing.forEach(out::println);
        return 0;
    }

    private MonInfo monitor(MonMap before) {
        String name = id == null ? before.ranks().getFirst() : id;
        List<EntityAddrs> given = address == null ? List.of() : MonHostParser.parse(address);
        EntityAddrs addrs = given.isEmpty() ? before.addrs(name) : MonHostParser.onlyMsgr2(given.getFirst());
        if (addrs == null || addrs.isEmpty()) {
            throw new ConfigException("the backup has the monitors " + before.ranks()
                    + ": give a msgr2 address for mon." + name + " with --mon-addr");
        }
        return MonInfo.of(name, addrs);
    }
}
