package io.spirula.osd.pglog;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.pg.CleanRegions;
import io.spirula.common.pg.OpReturn;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.PgLogSlice;
import io.spirula.common.pg.PgMissing;
import io.spirula.common.pg.ReqId;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.memory.MemoryStore;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PgLogTest {
    private static final ShardPgId PG = ShardPgId.replica(new PgId(1, 0));

    private static final PgLog.Limits ROOMY = new PgLog.Limits(10, 2, 100, 40);

    private final PgMetaObject meta = new PgMetaObject(PG);
    private PgLog.Limits limits = new PgLog.Limits(10, 2, 100, 4);
    private final PgLog log = new PgLog(meta, () -> limits);
    private final MissingSet missing = new MissingSet(meta);
    /** The request of each version that has not been rewound. */
    private final Map<Long, Long> written = new HashMap<>();

    private long lastTid;

    private static ObjectId object(String name) {
        return ObjectId.head(1, Bytes.EMPTY, Bytes.EMPTY, Bytes.of(name), 7);
    }

    private static ReqId request(long tid) {
        return new ReqId(new EntityId(EntityType.CLIENT, 4100), tid, 0);
    }

    private static EVersion v(int epoch, long version) {
        return new EVersion(epoch, version);
    }

    private static PgLogEntry entry(String name, EVersion version, EVersion prior) {
        return entry(object(name), version, prior, request(version.version()));
    }

    private static PgLogEntry entry(ObjectId object, EVersion version, EVersion prior, ReqId request) {
        return new PgLogEntry(
                PgLogEntry.Op.MODIFY,
                object,
                version,
                prior,
                EVersion.ZERO,
                request,
                Instant.EPOCH,
                Bytes.EMPTY,
                version.version() + 1000,
                PgLogEntry.NO_ROLLBACK,
                List.of(),
                CleanRegions.DIRTY,
                0,
                List.of());
    }

    private void write(int epoch, long version, String name) {
        PgLogEntry latest = log.latest(object(name));
        log.append(entry(name, v(epoch, version), latest == null ? EVersion.ZERO : latest.version()));
    }

    @Test
    void aCopyAnswersForTheRequestsOfItsSourceOnlyWhenTheirOwnRecordsAreGone() {
        limits = new PgLog.Limits(10, 2, 100, 1);
        write(1, 1, "source");
        write(1, 2, "other");
        log.append(entry("copy", v(1, 3), EVersion.ZERO).withExtraReqIds(log.recentRequests(object("source"))));
        var own = new PgLog.LoggedResult(v(1, 1), 1001, 0, List.of());
        assertThat(log.resultOf(request(1))).isEqualTo(own);

        log.trim(v(1, 1));
        assertThat(log.resultOf(request(1))).isEqualTo(own);

        log.trim(v(1, 2));
        assertThat(log.resultOf(request(1))).isEqualTo(new PgLog.LoggedResult(v(1, 3), 1001, 0, List.of()));

        log.trim(v(1, 3));
        assertThat(log.resultOf(request(1))).isNull();
    }

    @Test
    void aResentRequestIsKnownByItsEntryAndLaterByItsDup() {
        for (int i = 1; i <= 14; i++) {
            write(1, i, "o" + i);
        }
        assertThat(log.trimTarget(v(1, 14))).isEqualTo(v(1, 4));
        log.trim(v(1, 4));
        assertThat(log.size()).isEqualTo(10);
        assertThat(log.resultOf(request(3))).isEqualTo(new PgLog.LoggedResult(v(1, 3), 1003, 0, List.of()));
        log.trim(v(1, 6));
        assertThat(log.dupCount()).isEqualTo(4);
        assertThat(log.resultOf(request(2))).isNull();
    }

    @Test
    void anObjectIsMissingUnlessAllItsDivergentWritesAreUndone() {
        List<String> names = List.of("undone", "recovered", "backfilled");
        for (int i = 0; i < 9; i++) {
            write(1, i + 1, names.get(i % 3));
        }
        for (int version : List.of(4, 5, 7, 9)) {
            log.rollbacks().add(v(1, version), List.of(new ObjectChange.Touch(object(names.get((version - 1) % 3)))));
        }
        PgLogMerge.MergeEffectHandler objects = new PgLogMerge.MergeEffectHandler() {
            @Override
            public void remove(ObjectId object) {}

            @Override
            public Predicate<PgLogEntry> rollBack(EVersion to) {
                return log.rollbacks().rollBack(to, new Transaction());
            }
        };
        new PgLogMerge(log, missing, ObjectId.MAX, objects).rewind(v(1, 3));
        assertThat(missing.byNeed()).isEqualTo(Map.of(v(1, 2), object("recovered"), v(1, 3), object("backfilled")));
    }

    @Test
    void aLogThatIsNeverSearchedKeepsTheSameResults() {
        limits = ROOMY;
        PgLog replica = new PgLog(new PgMetaObject(PG), () -> limits);
        for (int i = 1; i <= 30; i++) {
            PgLogEntry entry =
                    i == 20 ? lost("o1", v(1, i), v(1, 19), v(1, 13)) : entry("o" + i % 3, v(1, i), EVersion.ZERO);
            assertThat(log.resultOf(request(i))).isNull();
            for (PgLog one : List.of(log, replica)) {
                one.append(entry);
                one.trim(one.trimTarget(one.head()));
            }
        }
        assertThat(replica.copyAfter(EVersion.ZERO)).isEqualTo(log.copyAfter(EVersion.ZERO));
        for (int i = 1; i <= 30; i++) {
            assertThat(replica.resultOf(request(i)) == null).isEqualTo(i == 16 || i == 19 || i == 20);
        }
        assertThat(replica.versionOf(object("o1"))).isEqualTo(v(1, 28));
    }

    private static PgLogEntry lost(String name, EVersion version, EVersion prior, EVersion to) {
        PgLogEntry.Op op = to.equals(EVersion.ZERO) ? PgLogEntry.Op.LOST_DELETE : PgLogEntry.Op.LOST_REVERT;
        return entryOf(op, entry(object(name), version, prior, ReqId.NONE), to);
    }

    private static PgLogEntry entryOf(PgLogEntry.Op op, PgLogEntry e, EVersion to) {
        return new PgLogEntry(
                op,
                e.object(),
                e.version(),
                e.priorVersion(),
                to,
                e.reqId(),
                e.mtime(),
                e.snaps(),
                0,
                e.rollback(),
                List.of(),
                e.cleanRegions(),
                0,
                List.of());
    }

    @Test
    void aLostObjectKeepsTheRequestsUpToItsLastDeletion() {
        write(1, 1, "o");
        log.append(entryOf(PgLogEntry.Op.DELETE, entry(object("o"), v(1, 2), v(1, 1), request(2)), EVersion.ZERO));
        write(1, 3, "o");
        log.append(lost("o", v(2, 4), v(1, 3), EVersion.ZERO));

        assertThat(log.resultOf(request(1))).isNotNull();
        assertThat(log.resultOf(request(2))).isNotNull();
        assertThat(log.resultOf(request(3))).isNull();
    }

    @Test
    void aRequestThatWasGivenUpIsNotKnownByItsEntryNorByADupButByWhereItWasCarriedOutAgain() {
        write(1, 1, "o");
        write(1, 2, "o");
        write(1, 3, "other");
        log.append(lost("o", v(2, 4), v(1, 2), v(1, 1)));
        assertThat(log.resultOf(request(1))).isNotNull();
        assertThat(log.resultOf(request(2))).isNull();
        assertThat(log.resultOf(request(3))).isNotNull();
        log.append(entry(object("o"), v(2, 5), v(2, 4), request(2)));
        PgLog.LoggedResult again = new PgLog.LoggedResult(v(2, 5), 1005, 0, List.of());
        assertThat(log.resultOf(request(2))).isEqualTo(again);
        log.trim(v(1, 2));
        assertThat(log.copyAfter(log.tail()).dups()).hasSize(1);
        assertThat(log.resultOf(request(2))).isEqualTo(again);
        log.trim(v(2, 5));
        assertThat(log.resultOf(request(2))).isEqualTo(again);
        PgLog loaded = stored(v(2, 5));
        assertThat(loaded.resultOf(request(2))).isEqualTo(again);
    }

    @Test
    void aLostEntrysMeaningForWhoHasTheVersionGivenUpAndForWhoHasNot() {
        MissingSet behind = new MissingSet(null);
        behind.add(object("o"), v(1, 2), v(1, 1));
        MissingSet whole = new MissingSet(null);
        PgLogEntry revert = lost("o", v(2, 3), v(1, 2), v(1, 1));
        behind.happened(revert, ObjectId.MAX);
        whole.happened(revert, ObjectId.MAX);
        assertThat(behind.find(object("o"))).extracting("need", "have").containsExactly(v(2, 3), v(1, 1));
        assertThat(whole.find(object("o"))).extracting("need", "have").containsExactly(v(2, 3), v(1, 2));
        behind.happened(lost("o", v(2, 4), v(2, 3), EVersion.ZERO), ObjectId.MAX);
        assertThat(behind.isEmpty()).isTrue();
    }

    private PgLog stored(EVersion head) {
        MemoryStore store = new MemoryStore(new MemoryStore.CommittedContents(), Runnable::run);
        Transaction transaction = new Transaction().add(new Transaction.CreateCollection(meta.collection()));
        meta.writeTo(transaction);
        store.submit(transaction, () -> {});
        PgLog loaded = new PgLog(new PgMetaObject(PG), () -> new PgLog.Limits(10, 2, 100, 4));
        loaded.load(store, head, new MissingSet(new PgMetaObject(PG)));
        return loaded;
    }

    @Test
    void anOldDupDoesNotKeepTheLaterEntriesWithoutRequestsStored() {
        MemoryStore store = new MemoryStore(new MemoryStore.CommittedContents(), Runnable::run);
        store.submit(new Transaction().add(new Transaction.CreateCollection(meta.collection())), () -> {});
        for (int i = 1; i <= 5000; i++) {
            log.append(entry(object("o" + i), v(1, i), EVersion.ZERO, i % 2500 == 1 ? request(i) : ReqId.NONE));
            log.trim(log.trimTarget(log.head()));
            Transaction transaction = new Transaction();
            meta.writeTo(transaction);
            store.submit(transaction, () -> {});
        }

        assertThat(store.omap(meta.collection(), meta.object(), null, 5000)).hasSizeLessThan(1100);
        PgLog again = reread(store, PG, log.head(), new MissingSet(null));
        assertThat(again.entries()).isEqualTo(log.entries());
        assertThat(again.dupCount()).isEqualTo(2);
        assertThat(again.resultOf(request(1))).isNotNull().isEqualTo(log.resultOf(request(1)));
    }

    @Test
    void limitsThatChangeCountFromTheNextTrimOn() {
        for (int i = 1; i <= 14; i++) {
            write(1, i, "o" + i);
        }
        limits = new PgLog.Limits(3, 2, 100, 2);
        assertThat(log.trimTarget(v(1, 14))).isEqualTo(v(1, 11));
        assertThat(log.trimTarget(v(1, 8))).isEqualTo(v(1, 8)); // later entries are still needed
        limits = new PgLog.Limits(3, 2, 5, 2);
        assertThat(log.trimTarget(v(1, 14))).isEqualTo(v(1, 5));
        log.trim(v(1, 5));
        assertThat(log.dupCount()).isEqualTo(2);
        limits = new PgLog.Limits(3, 7, 6, 2);
        assertThat(log.trimTarget(v(1, 14))).isEqualTo(v(1, 11)); // trimMin does not apply if it is above trimMax
        limits = new PgLog.Limits(3, 7, 100, 2);
        assertThat(log.trimTarget(v(1, 14))).isEqualTo(v(1, 5));
        limits = new PgLog.Limits(20, 7, 100, 2);
        assertThat(log.trimTarget(v(1, 14))).isEqualTo(v(1, 5));
    }

    @ParameterizedTest
    @CsvSource({
        // total, minimum, maximum; PGs; entries for each
        "300000, 250, 10000,    8, 10000",
        "300000, 250, 10000,  100,  3000",
        "300000, 250, 10000, 4000,   250",
        "300000, 250, 10000,    0,   250",
        "0,      250, 10000,   10,   250",
        "20,      20,    30,    1,    20",
        "300000, 250,    16,   10,    16",
    })
    void anOsdsEntriesAreSharedOutAmongItsPgs(int all, int min, int max, int pgCount, int each) {
        assertThat(new PgLogBudget(all, min, max, 10, 100, 5).limitsPerPg(pgCount))
                .isEqualTo(new PgLog.Limits(each, 10, 100, 5));
    }

    @Test
    void aLogIsReadBackAsItWasWritten() {
        for (int i = 1; i <= 15; i++) {
            write(1, i, "o" + i % 4);
        }
        log.trim(v(1, 5));
        missing.add(object("m"), v(1, 2), v(1, 1));
        MemoryStore store = new MemoryStore(new MemoryStore.CommittedContents(), Runnable::run);
        Transaction transaction = new Transaction().add(new Transaction.CreateCollection(meta.collection()));
        meta.writeTo(transaction);
        store.submit(transaction, () -> {});
        PgLog loaded = new PgLog(new PgMetaObject(PG), () -> limits);
        MissingSet loadedMissing = new MissingSet(new PgMetaObject(PG));
        loaded.load(store, v(1, 15), loadedMissing);
        assertThat(loaded.entries()).isEqualTo(log.entries());
        assertThat(loaded.tail()).isEqualTo(v(1, 5));
        assertThat(loaded.resultOf(request(3))).isEqualTo(log.resultOf(request(3)));
        assertThat(loadedMissing.items()).isEqualTo(missing.items());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20})
    void whateverHappensToALogItIsReadBackAsItWas(int seed) {
        Random random = new Random(seed);
        MemoryStore store = new MemoryStore(new MemoryStore.CommittedContents(), Runnable::run);
        store.submit(new Transaction().add(new Transaction.CreateCollection(meta.collection())), () -> {});
        for (int step = 0; step < 300; step++) {
            happen(random);
            Transaction transaction = new Transaction();
            meta.writeTo(transaction);
            store.submit(transaction, () -> {});
            PgLog again = reread(store, PG, log.head(), new MissingSet(null));
            assertThat(again.entries()).isEqualTo(log.entries());
            assertThat(again.tail()).isEqualTo(log.tail());
            for (long tid = 1; tid <= lastTid; tid++) {
                PgLog.LoggedResult answer = again.resultOf(request(tid));
                PgLog.LoggedResult known = log.resultOf(request(tid));
                if (known == null && answer != null) { // forgotten, but its record is still needed
                    assertThat(answer.version()).isLessThanOrEqualTo(log.tail());
                    assertThat(written.get(answer.version().version())).isEqualTo(tid);
                } else {
                    assertThat(answer).as("step %d, request %d", step, tid).isEqualTo(known);
                }
            }
            int keys = store.omap(meta.collection(), meta.object(), null, 1000).size();
            assertThat(keys).isLessThanOrEqualTo(log.size() + log.dupCount() + 12);
        }
    }

    private PgLogEntry next(long version) {
        written.put(version, ++lastTid);
        return entry(object("o" + version), v(1, version), EVersion.ZERO, request(lastTid));
    }

    /** An entry that this log has trimmed, or does not have yet. */
    private PgLogEntry older(long version) {
        Long tid = version <= log.tail().version() ? written.get(version) : null;
        return tid == null ? next(version) : entry(object("o" + version), v(1, version), EVersion.ZERO, request(tid));
    }

    private void happen(Random random) {
        long next = log.head().version() + 1;
        switch (random.nextInt(13)) {
            case 12 -> log.storeAsLists();
            case 0 -> log.trim(v(1, log.tail().version() + random.nextInt(log.size() + 1)));
            case 1 -> log.rewind(log.newestUpTo(v(1, Math.max(log.tail().version(), next - 1 - random.nextInt(3)))));
            case 2 -> log.append(entry(object("none"), v(1, next), EVersion.ZERO, ReqId.NONE));
            case 3 -> { // another OSD's log: longer, shorter, or with an older tail
                PgLog other = new PgLog(new PgMetaObject(PG), () -> limits);
                long tail = Math.max(0, log.tail().version() - random.nextInt(4));
                for (long i = tail + 1; i < next + random.nextInt(4); i++) {
                    PgLogEntry mine = log.latest(object("o" + i));
                    other.append(mine != null ? mine : older(i));
                }
                PgLogSlice theirs = other.copyAfter(EVersion.ZERO);
                PgLogSlice record = new PgLogSlice(
                        theirs.head(), v(1, tail), theirs.entries(), theirs.head(), v(1, tail), List.of());
                PgLogMerge merge = new PgLogMerge(log, new MissingSet(null), ObjectId.MAX, o -> {});
                if (random.nextInt(4) == 0) {
                    merge.replace(record);
                } else if (!theirs.entries().isEmpty()) {
                    merge.merge(record);
                }
            }
            default -> {
                log.append(next(next));
                log.trim(log.trimTarget(log.head()));
            }
        }
    }

    @Test
    void divergentWritesAreRemovedAndFetchedAgainInTheAgreedVersion() {
        write(1, 1, "old");
        write(1, 2, "both");
        PgLog agreed = PgLog.of(log.copyAfter(EVersion.ZERO));
        write(1, 3, "old");
        write(1, 4, "new");
        write(1, 5, "both");
        agreed.append(entry("both", v(2, 3), v(1, 2)));
        TreeSet<ObjectId> removed = new TreeSet<>();
        new PgLogMerge(log, missing, ObjectId.MAX, removed::add).merge(agreed.copyAfter(EVersion.ZERO));
        assertThat(log.head()).isEqualTo(v(2, 3));
        assertThat(removed).containsExactlyInAnyOrder(object("old"), object("new"), object("both"));
        assertThat(missing.byNeed().keySet()).containsExactly(v(1, 1), v(2, 3));
    }

    @Test
    void aLogIsRewoundToWhereItPartedAlsoWhenItAsksFromItsOwnHead() {
        write(1, 1, "mine");
        write(1, 2, "mine");
        PgLog agreed = PgLog.of(log.copyAfter(EVersion.ZERO));
        write(1, 3, "mine");
        agreed.append(entry("other", v(2, 3), EVersion.ZERO));
        TreeSet<ObjectId> removed = new TreeSet<>();
        new PgLogMerge(log, missing, ObjectId.MAX, removed::add).merge(agreed.copyAfter(log.head()));
        assertThat(log.entries()).isEqualTo(agreed.entries());
        assertThat(removed).containsExactly(object("mine"));
        assertThat(missing.byNeed().keySet()).containsExactly(v(1, 2), v(2, 3));
    }

    private static ObjectId placed(String name, int hash) {
        return ObjectId.head(1, Bytes.EMPTY, Bytes.EMPTY, Bytes.of(name), hash);
    }

    private static PgLogEntry entry(ObjectId object, long version) {
        return entry(object, v(1, version), EVersion.ZERO, request(version));
    }

    private static PgLog reread(MemoryStore store, ShardPgId pg, EVersion lastUpdate, MissingSet missing) {
        PgLog read = new PgLog(new PgMetaObject(pg), () -> ROOMY);
        read.load(store, lastUpdate, missing);
        return read;
    }

    @Test
    void aSplitLogGoesOnFromOneHeadOnBothSidesAndEachKnowsAllOldRequests() {
        ShardPgId childId = ShardPgId.replica(new PgId(1, 1));
        PgMetaObject childMeta = new PgMetaObject(childId);
        PgLog child = new PgLog(childMeta, () -> ROOMY);
        MissingSet childMissing = new MissingSet(childMeta);
        for (int i = 1; i <= 8; i++) {
            log.append(entry(placed("o" + i, i), i));
        }
        missing.add(placed("o6", 6), v(1, 6), EVersion.ZERO);
        missing.add(placed("o7", 7), v(1, 7), EVersion.ZERO);
        log.trim(v(1, 2));

        log.splitInto(child, o -> (o.hash() & 1) == 1);
        child.storeAsLists();
        log.storeAsLists();
        missing.splitInto(childMissing, o -> (o.hash() & 1) == 1);

        MemoryStore store = new MemoryStore(new MemoryStore.CommittedContents(), Runnable::run);
        Transaction transaction = new Transaction()
                .add(new Transaction.CreateCollection(meta.collection()))
                .add(new Transaction.SplitCollection(meta.collection(), childMeta.collection()));
        meta.writeTo(transaction);
        childMeta.writeTo(transaction);
        store.submit(transaction, () -> {});
        MissingSet parentAgain = new MissingSet(meta);
        MissingSet childAgain = new MissingSet(childMeta);
        for (PgLog parent : List.of(log, reread(store, PG, v(1, 8), parentAgain))) {
            assertThat(parent.entries()).extracting(e -> e.object().hash()).containsExactly(4, 6, 8);
            assertThat(parent.head()).isEqualTo(v(1, 8));
            assertThat(parent.tail()).isEqualTo(v(1, 2));
            assertThat(parent.resultOf(request(7))).isNull();
            assertThat(parent.resultOf(request(1))).isNotNull();
        }
        for (PgLog born : List.of(child, reread(store, childId, v(1, 8), childAgain))) {
            assertThat(born.entries()).extracting(e -> e.object().hash()).containsExactly(3, 5, 7);
            assertThat(born.head()).isEqualTo(v(1, 8));
            assertThat(born.tail()).isEqualTo(v(1, 2));
            assertThat(born.resultOf(request(7))).isNotNull();
            assertThat(born.resultOf(request(2))).isNotNull();
        }
        assertThat(parentAgain.items().keySet()).containsExactly(placed("o6", 6));
        assertThat(childAgain.items().keySet()).containsExactly(placed("o7", 7));
    }

    @Test
    void aSplitLogIsReadBackWhereNoOldRequestsAreToBeRemembered() {
        limits = new PgLog.Limits(1, 1, 100, -1);
        log.append(entry(placed("o", 2), 1));
        log.append(entry(placed("p", 2), 2));
        log.storeAsLists();
        log.trim(v(1, 1));
        MemoryStore store = new MemoryStore(new MemoryStore.CommittedContents(), Runnable::run);
        Transaction transaction = new Transaction().add(new Transaction.CreateCollection(meta.collection()));
        meta.writeTo(transaction);
        store.submit(transaction, () -> {});
        PgLog again = new PgLog(new PgMetaObject(PG), () -> limits);
        again.load(store, log.head(), new MissingSet(null));
        assertThat(again.entries()).isEqualTo(log.entries());
        assertThat(again.dupCount()).isZero();
    }

    @Test
    void aPgThatSplitOffForgetsItsParentsOldRequestsOneByOne() {
        limits = new PgLog.Limits(1, 1, 100, 4);
        for (int i = 1; i <= 5; i++) {
            log.append(entry(placed("o" + i, i), i));
        }
        log.trim(v(1, 4));
        ShardPgId childId = ShardPgId.replica(new PgId(1, 1));
        PgMetaObject childMeta = new PgMetaObject(childId);
        PgLog child = new PgLog(childMeta, () -> limits);
        log.splitInto(child, o -> (o.hash() & 1) == 1);
        child.storeAsLists();
        MemoryStore store = new MemoryStore(new MemoryStore.CommittedContents(), Runnable::run);
        Transaction transaction = new Transaction()
                .add(new Transaction.CreateCollection(meta.collection()))
                .add(new Transaction.SplitCollection(meta.collection(), childMeta.collection()));
        childMeta.writeTo(transaction);
        store.submit(transaction, () -> {});
        int stored = store.omap(childMeta.collection(), childMeta.object(), null, 100)
                .size();
        for (int i = 5; i <= 9; i++) {
            Transaction next = new Transaction();
            child.trim(v(1, i));
            child.append(entry(placed("p" + i, 1), i + 1));
            childMeta.writeTo(next);
            store.submit(next, () -> {});
            PgLog again = new PgLog(new PgMetaObject(childId), () -> limits);
            again.load(store, child.head(), new MissingSet(null));
            for (PgLog one : List.of(child, again)) {
                assertThat(one.dupCount()).isEqualTo(4);
                assertThat(one.resultOf(request(i - 4))).isNull();
                assertThat(one.resultOf(request(i - 3))).isNotNull();
            }
        }
        assertThat(store.omap(childMeta.collection(), childMeta.object(), null, 100))
                .hasSize(stored + 3); // four requests by themselves, instead of one value with those of the parent
    }

    @Test
    void aMergedLogIsEmptyAndKnowsTheRequestsOfAllEvenOfOneVersion() {
        PgMetaObject otherMeta = new PgMetaObject(ShardPgId.replica(new PgId(1, 1)));
        PgLog other = new PgLog(otherMeta, () -> ROOMY);
        PgLog target = new PgLog(meta, () -> ROOMY);
        target.append(entry(placed("a", 2), 1));
        target.append(entry(placed("b", 4), 2));
        other.append(entry(placed("c", 1), v(1, 2), EVersion.ZERO, request(99)));

        target.mergeFrom(List.of(other), v(1, 2));

        MemoryStore store = new MemoryStore(new MemoryStore.CommittedContents(), Runnable::run);
        Transaction transaction = new Transaction().add(new Transaction.CreateCollection(meta.collection()));
        meta.writeTo(transaction);
        store.submit(transaction, () -> {});
        for (PgLog merged : List.of(target, reread(store, PG, v(1, 2), new MissingSet(null)))) {
            assertThat(merged.size()).isZero();
            assertThat(merged.head()).isEqualTo(v(1, 2));
            assertThat(merged.tail()).isEqualTo(v(1, 2));
            assertThat(merged.resultOf(request(1))).isNotNull();
            assertThat(merged.resultOf(request(2))).isNotNull();
            assertThat(merged.resultOf(request(99))).isNotNull();
        }
        target.append(entry(placed("d", 6), 3));
        assertThat(target.head()).isEqualTo(v(1, 3));
    }

    /**
     * Seed 202809 of the simulator: one object's place was given to the next, so that nobody missed the first any more.
     */
    @Test
    void whatAPgMissesIsSplitWithNothingLost() {
        List<ObjectId> objects =
                Stream.of("o1", "o2", "o3", "o4", "o5").map(PgLogTest::object).toList();
        for (int subset = 0; subset < 1 << objects.size(); subset++) {
            MissingSet parent = new MissingSet(null);
            Set<ObjectId> moved = new TreeSet<>();
            for (int i = 0; i < objects.size(); i++) {
                parent.add(objects.get(i), v(2, i + 1), v(1, i + 1));
                if ((subset & 1 << i) != 0) {
                    moved.add(objects.get(i));
                }
            }
            SortedMap<ObjectId, PgMissing.Item> before = new TreeMap<>(parent.items());
            MissingSet child = new MissingSet(null);
            parent.splitInto(child, moved::contains);
            assertThat(child.items().keySet()).isEqualTo(moved);
            SortedMap<ObjectId, PgMissing.Item> after = new TreeMap<>(parent.items());
            after.putAll(child.items());
            assertThat(after).isEqualTo(before);
            assertThat(child.byNeed()).hasSize(moved.size());
        }
    }

    @Test
    void aLogWithLongNamesIsShorter() {
        limits = PgLog.Limits.DEFAULT;
        for (int i = 1; i <= 1000; i++) {
            log.append(entry("n".repeat(2000), v(1, i), EVersion.ZERO));
            log.trim(log.trimTarget(log.head()));
        }
        assertThat(log.size()).isBetween(100, 250);
        assertThat(log.resultOf(request(1))).isNotNull();
    }

    @Test
    void loadingNeverHoldsTheLongResultsOfTrimmedEntries() {
        List<OpReturn> results = Collections.nCopies(100, new OpReturn(0, Bytes.EMPTY));
        for (int i = 1; i <= 4; i++) {
            log.append(entry("o" + i, v(1, i), EVersion.ZERO).withResults(7, results));
        }
        log.trim(v(1, 3));
        MemoryStore store = new MemoryStore(new MemoryStore.CommittedContents(), Runnable::run);
        Transaction transaction = new Transaction().add(new Transaction.CreateCollection(meta.collection()));
        meta.writeTo(transaction);
        store.submit(transaction, () -> {});
        PgLog loaded = new PgLog(new PgMetaObject(PG), () -> limits);
        InvocationHandler checking = (_, method, args) -> {
            assertThat(loaded.entries().stream()
                            .filter(e -> !e.opReturns().isEmpty())
                            .count())
                    .isLessThan(2);
            return method.invoke(store, args);
        };

        loaded.load(
                (ObjectStore) Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {ObjectStore.class}, checking),
                v(1, 4),
                missing);

        assertThat(loaded.resultOf(request(2))).isEqualTo(log.resultOf(request(2)));
        assertThat(loaded.entries()).isEqualTo(log.entries());
    }

    @Test
    void aDupKeepsOnlyShortResults() {
        OpReturn longest = new OpReturn(0, Bytes.zeros(64));
        List<OpReturn> usual = List.of(new OpReturn(0, Bytes.EMPTY), new OpReturn(0, Bytes.EMPTY), longest);
        log.append(entry("o", v(1, 1), EVersion.ZERO).withResults(7, usual));
        log.append(entry("p", v(1, 2), EVersion.ZERO).withResults(7, Collections.nCopies(8, longest)));
        log.trim(v(1, 2));
        assertThat(log.resultOf(request(1)))
                .extracting(PgLog.LoggedResult::opReturns)
                .isEqualTo(usual);
        assertThat(log.resultOf(request(2)))
                .extracting(PgLog.LoggedResult::opReturns)
                .isEqualTo(List.of());
    }
}
