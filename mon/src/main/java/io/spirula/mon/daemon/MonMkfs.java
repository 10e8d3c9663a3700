package io.spirula.mon.daemon;

import static io.spirula.common.config.ClientConf.MON_HOST;
import static io.spirula.common.config.GlobalConf.KEY;
import static io.spirula.common.config.GlobalConf.KEYFILE;
import static io.spirula.common.config.GlobalConf.KEYRING;
import static io.spirula.common.config.MonConf.MON_ELECTION_DEFAULT_STRATEGY;

import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.Keyring;
import io.spirula.common.config.ConfigException;
import io.spirula.common.config.DnsNameService;
import io.spirula.common.config.MonHostParser;
import io.spirula.common.daemon.BindAddressPicker;
import io.spirula.common.daemon.DaemonCommandLine;
import io.spirula.common.kms.SealedText;
import io.spirula.common.kms.WrappingKey;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.monclient.InitialMonitors;
import io.spirula.common.msgr.LocalAddresses;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.store.DirectoryFsync;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Uuid;
import io.spirula.mon.store.EncryptedStore;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.RocksKeyValueStore;
import io.spirula.mon.store.StoreFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Creates the store of a monitor ({@code ceph-mon --mkfs}). */
final class MonMkfs {
    /** The exit code of upstream ceph-mon if the fsid is missing. */
    private static final int NO_FSID = 10;

    private final DaemonCommandLine options;
    private final String name;
    private final Path directory;
    private final DnsNameService names;

    MonMkfs(DaemonCommandLine options, String name, Path directory, DnsNameService names) {
        this.options = options;
        this.name = name;
        this.directory = directory;
        this.names = new SingleIpFamilyNameService(names);
    }

    /** Creates the store and returns the exit code. */
    int make() {
        Path store = directory.resolve("store.db");
        if (RocksKeyValueStore.exists(store)) {
            // Opening the store reports if it is damaged, incomplete or another program's.
            RocksKeyValueStore.open(store).close();
            System.err.println("'" + directory + "' already exists and is not empty: monitor may already exist");
            return 0;
        }
        MonMap map = monMap();
        Uuid fsid = options.fsid();
        if (fsid != null) {
            map = map.withFsid(fsid);
        }
        if (map.fsid().isZero()) {
            System.err.println("ceph-mon: generated monmap has no fsid; use '--fsid'");
            return NO_FSID;
        }
        SealedText secrets = new SealedText(WrappingKey.of(options.config()), new SecureRandom());
        Keyring there = ownKeyring(secrets);
        Keyring keyring = keyring(there);
        try (KeyValueStore disk = EncryptedStore.create(store, secrets.wrapping(), secrets.random())) {
            MonDaemon.makeStore(disk, map, keyring);
        }
        try {
            keepOwnKey(keyring, there, secrets);
            DirectoryFsync.sync(directory);
        } catch (IOException e) {
            throw new StoreFailure("cannot make the store in '" + directory + "' durable: " + e.getMessage(), e);
        }
        return 0;
    }

    /**
     * Returns the monitor map that the new monitor starts with.
     *
     * @throws ConfigException if there is none
     */
    MonMap monMap() {
        String file = options.values().get("--monmap");
        if (file == null) {
            int strategy = options.config().get(MON_ELECTION_DEFAULT_STRATEGY).intValue();
            return MonMap.of(Uuid.ZERO, 0, NettyReactor.SYSTEM_CLOCK.now(), configured())
                    .withElections(strategy, Collections.emptyNavigableSet());
        }
        MonMap given = new MonMapFile(Path.of(file)).read("error reading");
        return given.withEpoch(0, given.lastChanged()); // The map's epoch in another cluster does not matter here.
    }

    /**
     * Returns the monitors from the configuration or the DNS, including this one. Only the names of this monitor and of
     * those with a section {@code [mon.NAME]} are certain. The names of others are learned when they are contacted.
     * Source: MonMap::build_initial and ceph_mon.cc.
     */
    private List<MonInfo> configured() {
        EntityAddrs own = LocalMonAddresses.configured(BindAddressPicker.withPublic(options.config()), names);
        List<MonInfo> known = others(own);
        List<EntityAddrs> addrs =
                new ArrayList<>(known.stream().map(MonInfo::addrs).toList());
        int self = IntStream.range(0, known.size())
                .filter(i -> isCertain(known.get(i)) && known.get(i).name().equals(name))
                .findFirst()
                .orElseGet(() -> own.isEmpty() ? onThisHost(addrs) : at(own, addrs));
        EntityAddrs bound = LocalMonAddresses.bound(options.config());
        // Inside a container, its own name gives the address that it listens on, and not the one that it announces.
        int listening = own.isEmpty() || bound.isEmpty() ? -1 : at(bound, addrs);
        if (self < 0 && listening >= 0) {
            self = listening;
            addrs.set(self, own);
        }
        List<MonInfo> infos = new ArrayList<>();
        for (int i = 0; i < addrs.size(); i++) {
            MonInfo other = isCertain(known.get(i)) ? known.get(i) : MonInfo.unnamed(i, addrs.get(i));
            infos.add(i == self ? MonInfo.of(name, addrs.get(i)) : other);
        }
        if (self < 0 && !own.isEmpty()) {
            infos.add(MonInfo.of(name, own));
        }
        return infos;
    }

    /** Returns the monitors from the configuration with their msgr2 addresses. This monitor may be among them. */
    private List<MonInfo> others(EntityAddrs own) {
        List<MonInfo> found;
        try {
            found = InitialMonitors.findAll(options.config(), names);
        } catch (ConfigException e) {
            if (own.isEmpty() || !options.config().get(MON_HOST).isBlank()) {
                throw e;
            }
            System.err.println("ceph-mon: found no other monitor than mon." + name + ": " + e.getMessage());
            return List.of();
        }
        Set<EntityAddrs> seen = new HashSet<>();
        return found.stream()
                .map(m -> m.withAddrs(MonHostParser.onlyMsgr2(m.addrs())))
                .filter(m -> !m.addrs().isEmpty() && seen.add(m.addrs()))
                .toList();
    }

    private boolean isCertain(MonInfo monitor) {
        return options.config().file().sectionNames().contains("mon." + monitor.name());
    }

    /**
     * Returns the index of this monitor's address {@code own} in {@code addrs}, or -1. The host and port must match. If
     * {@code own} has the default port and only one entry has the same host, the host alone suffices.
     */
    private static int at(EntityAddrs own, List<EntityAddrs> addrs) {
        EntityAddr wanted = own.front();
        List<Integer> sameHost = IntStream.range(0, addrs.size())
                .filter(i -> addrs.get(i).front().host().equals(wanted.host()))
                .boxed()
                .toList();
        for (int i : sameHost) {
            if (addrs.get(i).front().port() == wanted.port()) {
                return i;
            }
        }
        return sameHost.size() == 1 && wanted.port() == MonHostParser.DEFAULT_PORT ? sameHost.getFirst() : -1;
    }

    /**
     * Guesses which of the configured monitor addresses is this monitor's, and returns its index or -1. If exactly one
     * address belongs to this host, that one is chosen. Otherwise the position of this monitor's name in
     * {@code mon_initial_members} is used, provided that both lists have the same length.
     */
    private int onThisHost(List<EntityAddrs> addrs) {
        List<Integer> local = IntStream.range(0, addrs.size())
                .filter(i -> LocalAddresses.contains(
                        addrs.get(i).front().toSocketAddress().getAddress()))
                .boxed()
                .toList();
        if (local.size() == 1) {
            return local.getFirst();
        }
        List<String> members = MonStartupState.firstMembers(options.config());
        return members.size() == addrs.size() ? members.indexOf(name) : -1;
    }

    private Keyring ownKeyring(SealedText secrets) {
        Path file = directory.resolve("keyring");
        try {
            return Files.exists(file) ? secrets.keyring(file) : Keyring.EMPTY;
        } catch (IOException e) {
            throw new ConfigException("can't read the key: " + e.getMessage(), e);
        }
    }

    private Keyring keyring(Keyring there) {
        boolean isConfigured = Stream.of(KEY, KEYFILE, KEYRING)
                .anyMatch(option -> options.config().ifSet(option).isPresent());
        Keyring keyring = isConfigured || there.entries().isEmpty()
                ? options.keyring(directory.resolve("keyring").toString())
                : there;
        keyring.requireUsable(new EntityName(EntityType.MON, ""));
        keyring.unusable().values().forEach(complaint -> System.err.println("ceph-mon: left out " + complaint));
        if (options.usesCephx() && keyring.key(new EntityName(EntityType.MON, "")) == null) {
            throw new ConfigException("the keyring has no key for mon.: make one with ceph-authtool");
        }
        return keyring;
    }

    /**
     * Writes the key {@code mon.} to a keyring in the monitor's directory. Administrators and deployment tools use it
     * when {@code client.admin} is not available. Source: Monitor::extract_save_mon_key.
     */
    private void keepOwnKey(Keyring keyring, Keyring there, SealedText secrets) throws IOException {
        EntityName mon = new EntityName(EntityType.MON, "");
        EntityAuth own = keyring.find(mon);
        Path file = directory.resolve("keyring");

        if (own == null || own.equals(there.find(mon))) {
            return;
        }
        String text = secrets.seal(there.requireAllUsable().with(mon, own).print());
        Path complete = directory.resolve("keyring.new");
        Files.deleteIfExists(complete);
        Files.createFile(complete, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(complete, text, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
        Files.move(complete, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    }
}
