package io.spirula.mds.state;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.FileTimes;
import io.spirula.common.message.cephfs.ModeAndOwner;
import io.spirula.common.monclient.ClusterLog;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.it.support.Tier;
import io.spirula.mds.store.Journal;
import io.spirula.mds.store.MetadataPoolIo;
import io.spirula.mds.store.OmapTableReader;
import io.spirula.mds.store.RadosIo;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the versions for snapshots do not take a path far beyond its weight. A change writes its whole path. */
class NamespaceMutatorTest {
    private final SnapshotTable snapshots;
    private final NamespaceMutator namespace;
    private final List<Inode> path = new ArrayList<>();
    private long lastIno = FilePath.ROOT_INO;

    NamespaceMutatorTest() {
        Reactor idle = proxy(Reactor.class, (self, method, args) -> null);
        var pool = new MetadataPoolIo(
                emptyJournal(), 1, 0, proxy(MetadataPoolIo.FailureHandler.class, (self, method, args) -> null));
        var journal = new Journal(idle, pool, 4 << 20);
        journal.salvage(damage -> {});
        var tables = new OmapTableReader(pool, journal);
        var scheduler = new ClientWorkQueue(idle, new ThrottleLedger(idle.clock()), 0, () -> false);
        var subtrees = new SubtreeMap(idle, journal);
        var accounts = new CephxKeyUsageTable(new MemoryLimits(Long.MAX_VALUE));
        var damage = new DamageTable(proxy(ClusterLog.class, (self, method, args) -> null));
        var settings = MdsSettings.of(Config.defaults(), Long.MAX_VALUE);
        var cache = new InodeCache(
                idle, tables, new MetadataFetcher(tables, scheduler), accounts, damage, subtrees, settings);
        snapshots = new SnapshotTable(journal, scheduler);
        namespace = new NamespaceMutator(journal, cache, snapshots, subtrees, scheduler, settings);
        path.add(namespace.create(FilePath.ROOT_INO, attributes(ModeAndOwner.DIRECTORY), null));
    }

    @Test
    void theVersionsOfExtendedAttributesCountForTheirPath() {
        descend(200);

        for (int round = 1; round <= 5; round++) {
            Bytes value = Bytes.zeros(61_000 - round);
            for (Inode directory : path.reversed()) {
                if (namespace.hasRoom(directory)) {
                    namespace.update(directory, null, now -> now.setXattrs(value));
                }
            }
            snapshot();
        }

        assertThat(historyBytes()).isLessThan(20 << 20);
    }

    @Test
    @Tag(Tier.Nightly.LIMITS)
    void onlyTheTopOfAPathAtItsLimitGetsMoreVersionsOfItsStatistics() {
        descend(2000);

        long id = addFilesBetweenSnapshots(50);

        assertThat(historyBytes()).isLessThan(9 << 20);
        assertThat(path).allMatch(directory -> directory.at(id) != null);
        assertThat(requireNonNull(path.get(4).at(id)).tree().files()).isEqualTo(49);
        Directory entries = path.getLast().directory();
        assertThat(DirectoryCache.loaded(entries, Directory.keyOf(Bytes.of("48")))
                        .at(id))
                .isNotZero();
        assertThat(DirectoryCache.loaded(entries, Directory.keyOf(Bytes.of("49")))
                        .at(id))
                .isZero();
    }

    @Test
    @Tag(Tier.CI)
    void anOrdinaryPathHasExactStatisticsInEachSnapshot() {
        descend(50);

        long id = addFilesBetweenSnapshots(200);

        assertThat(path)
                .allMatch(directory -> requireNonNull(directory.at(id)).tree().files() == 199);
    }

    @Test
    void theVersionsOfStatisticsCountForTheDirectoriesAbove() {
        descend(50);
        Inode file = add("f", ModeAndOwner.FILE);

        snapshot();
        namespace.update(file, null, now -> now.setSize(now.size().withBytes(1)));

        assertThat(path.getFirst().branchBytes())
                .isEqualTo(path.stream().mapToLong(Inode::levelBytes).sum());
    }

    /** Returns the last snapshot, which lacks the last file. */
    private long addFilesBetweenSnapshots(int count) {
        for (int i = 0; i < count; i++) {
            snapshot();
            add(Integer.toString(i), ModeAndOwner.FILE);
        }
        return snapshots.seq();
    }

    private void descend(int levels) {
        for (int i = 0; i < levels; i++) {
            path.add(add("d", ModeAndOwner.DIRECTORY));
        }
    }

    private Inode add(String name, int type) {
        Inode inode = namespace.create(++lastIno, attributes(type), null);
        namespace.link(path.getLast(), Bytes.of(name), inode, Instant.EPOCH, null);
        return inode;
    }

    private void snapshot() {
        long id = snapshots.seq() + SnapshotTable.SEQ_STEP;
        snapshots.put(
                new SnapshotTable.Snapshot(
                        id, FilePath.ROOT_INO, Bytes.of("s" + id), Instant.EPOCH, Map.of(), "", false),
                Instant.EPOCH);
    }

    private long historyBytes() {
        return path.stream().mapToLong(directory -> directory.historyBytes()).sum();
    }

    private static InodeAttributes attributes(int type) {
        return new InodeAttributes(new ModeAndOwner(type, 0, 0), FileTimes.at(Instant.EPOCH));
    }

    @SuppressWarnings("unchecked")
    private static RadosIo emptyJournal() {
        return proxy(RadosIo.class, (self, method, args) -> {
            if (args[args.length - 1] instanceof IntConsumer listed) {
                listed.accept(0);
            } else {
                ((Consumer<RadosIo.OsdReply>) args[args.length - 1]).accept(new RadosIo.OsdReply(0, Bytes.EMPTY));
            }
            return null;
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
