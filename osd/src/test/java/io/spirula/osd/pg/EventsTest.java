package io.spirula.osd.pg;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.event.ObjectEvent;
import io.spirula.common.event.WriteEventObjectNames;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.maps.pool.PoolSnap;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.message.pg.OsdPgCreate2;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.it.support.Tier;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.memory.MemoryStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each write of a client adds an event on all members of its placement group. */
class EventsTest {
    private final ThreeOsdCluster cluster = new ThreeOsdCluster();
    private final ThreeOsdCluster.Client client = new ThreeOsdCluster.Client();
    private final ShardPgId pg = ShardPgId.replica(new PgId(cluster.map.pools().firstKey(), 0));
    private final List<String> written = new ArrayList<>();
    private long tid;

    @BeforeEach
    void thePoolHasEvents() {
        cluster.applicationSettings(Map.of("events", "100000"));
        cluster.primary(pg)
                .pgs
                .create(new OsdPgCreate2(2, Map.of(pg, new OsdPgCreate2.CreationStamp(2, Instant.EPOCH)), Map.of()));
        cluster.settle();
    }

    private void send(ObjectId object, OsdOpCode code, String data) {
        cluster.ask(client, cluster.map.epoch(), pg, object, ++tid, 0, ThreeOsdCluster.op(code, Bytes.of(data)));
    }

    private ObjectId object(int number) {
        return ObjectId.head(pg.pg().pool(), Bytes.EMPTY, Bytes.EMPTY, Bytes.of("object-" + number), 0x10 * number);
    }

    private void write(int number, String data) {
        client.answers.clear();
        send(object(number), OsdOpCode.WRITEFULL, data);
        cluster.settle();
        assertThat(((OsdOpReply) client.answers.getLast()).result()).isZero();
        written.add("object-" + number + " " + data.length());
    }

    private List<ObjectId> eventObjects(int osd) {
        return cluster.hosts.get(osd).store().list(CollectionId.of(pg), ObjectId.MIN, ObjectId.MAX, 1000).stream()
                .filter(o -> o.namespace().equals(WriteEventObjectNames.NAMESPACE))
                .toList();
    }

    private List<String> events(int osd) {
        ObjectStore store = cluster.hosts.get(osd).store();
        List<String> all = new ArrayList<>();
        for (ObjectId object : eventObjects(osd)) {
            store.omap(CollectionId.of(pg), object, null, 10_000).values().stream()
                    .map(ObjectEvent.CODEC::fromBytes)
                    .forEach(e -> all.add(e.object() + " " + e.size()));
        }
        return all;
    }

    private void assertEventsEverywhere() {
        for (int osd = 0; osd < 3; osd++) {
            assertThat(events(osd)).as("osd." + osd).isEqualTo(written);
        }
    }

    @Test
    void theyAreInTheOrderOfTheWrites() {
        for (int i = 0; i < 10; i++) {
            write(i % 3, "x".repeat(i));
        }
        assertEventsEverywhere();
        assertThat(eventObjects(0)).hasSize(1);
    }

    @Test
    void aWriteDoesNotWaitForAReaderWhoSeesOnlyDurableEvents() {
        write(1, "a");
        ObjectId first = eventObjects(0).getFirst();
        client.answers.clear();
        send(object(1), OsdOpCode.WRITEFULL, "bb");
        cluster.deliver();
        send(first, OsdOpCode.STAT, "");
        cluster.deliver();
        assertThat(client.answers).isEmpty(); // the reader waits for the event that is not durable yet
        send(object(2), OsdOpCode.WRITEFULL, "ccc");
        cluster.settle();
        assertThat(client.answers).hasSize(3);
        written.addAll(List.of("object-1 2", "object-2 3"));
        assertEventsEverywhere();
        assertThat(eventObjects(0)).hasSize(2);
    }

    @Test
    void theyOutliveOsdsThatComeAndGo() {
        for (int absent = 0; absent < 3; absent++) {
            write(absent, "all are there");
            cluster.setUp(false, List.of(absent));
            cluster.pass(Duration.ofSeconds(20)); // until the primary's lease has expired
            write(absent, "one is down");
            write(absent + 1, "one is down");
            cluster.setUp(true, List.of(absent));
            cluster.pass(Duration.ofSeconds(20));
        }
        cluster.restart();
        write(1, "after a restart of all");
        assertEventsEverywhere();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDamagedEventObjectIsRepairedAndHoldsUpNoWrite(boolean atThePrimary) {
        write(1, "a");
        List<Integer> acting = cluster.map.pgToUpActing(pg.pg()).acting();
        int osd = atThePrimary ? acting.getFirst() : acting.getLast();
        assertThat(cluster.hosts
                        .get(osd)
                        .memory
                        .damage(
                                CollectionId.of(pg),
                                eventObjects(osd).getFirst(),
                                MemoryStore.DamagedObjectPart.RECORD))
                .isTrue();
        write(1, "bb");
        write(2, "ccc");
        assertEventsEverywhere();
    }

    @Test
    void aReplicaThatCannotApplyAWriteTakesNoFurtherEventsUntilItHasTheirObject() {
        write(1, "a");
        int replica = cluster.map.pgToUpActing(pg.pg()).acting().getLast();
        assertThat(cluster.hosts
                        .get(replica)
                        .memory
                        .damage(CollectionId.of(pg), object(1), MemoryStore.DamagedObjectPart.RECORD))
                .isTrue();
        client.answers.clear();
        send(object(1), OsdOpCode.WRITEFULL, "bb");
        send(object(2), OsdOpCode.WRITEFULL, "ccc");
        cluster.settle();

        assertThat(client.answers).hasSize(2);
        written.addAll(List.of("object-1 2", "object-2 3"));
        assertEventsEverywhere();
    }

    @Test
    void theOldestAreDroppedIfThereAreTooMany() {
        cluster.applicationSettings(Map.of("events", "4"));
        int replica = cluster.map.pgToUpActing(pg.pg()).acting().getLast();
        for (int i = 0; i < 6; i++) {
            cluster.setUp(i % 2 == 1, List.of(replica)); // each interval has an event object of its own
            cluster.pass(Duration.ofSeconds(20));
            write(i, "a");
            write(i, "bb");
        }
        List<String> dropped = new ArrayList<>(written.subList(0, 6));
        written.removeAll(dropped);
        assertEventsEverywhere();
        CollectionId collection = CollectionId.of(pg);
        ObjectId oldest = eventObjects(0).getFirst();
        Bytes header = cluster.hosts.get(0).store().omapHeader(collection, oldest);
        Bytes first =
                cluster.hosts.get(0).store().omap(collection, oldest, null, 1).firstKey();
        assertThat(header).isGreaterThan(Bytes.EMPTY).isLessThan(first);
    }

    /** Writes once in each of several intervals, so that each event has an event object of its own. */
    private void writeInIntervals(int intervals, Runnable afterEach) {
        int replica = cluster.map.pgToUpActing(pg.pg()).acting().getLast();
        cluster.next(cluster.map.toBuilder()
                .osds(cluster.map.osds().stream()
                        .map(row -> row.withInfo(row.info().withUpThru(1000)))
                        .toList()));
        for (int i = 0; i < intervals; i++) {
            cluster.setUp(false, List.of(replica));
            cluster.setUp(true, List.of(replica));
            cluster.pass(Duration.ofSeconds(20));
            write(i, "a");
            afterEach.run();
        }
    }

    private void acknowledge(ObjectId eventObject) {
        send(eventObject, OsdOpCode.DELETE, "");
        cluster.settle();
        assertThat(((OsdOpReply) client.answers.getLast()).result()).isZero();
    }

    @Test
    void aPoolSnapshotKeepsNeitherAcknowledgedNorSurplusEvents() {
        cluster.applicationSettings(Map.of("events", "2"));
        TreeMap<Long, PgPool> pools = new TreeMap<>(cluster.map.pools());
        pools.replaceAll((id, pool) -> pool.toBuilder()
                .flag(PoolFlag.POOL_SNAPS, true)
                .snapSeq(1)
                .snaps(new TreeMap<>(Map.of(1L, new PoolSnap(1, Instant.EPOCH, "before"))))
                .build());
        cluster.next(cluster.map.toBuilder().pools(pools));
        writeInIntervals(2, () -> {});
        List<ObjectId> before = eventObjects(0);

        acknowledge(before.getFirst());
        assertThat(eventObjects(0)).containsExactly(before.getLast());

        writeInIntervals(5, () -> {});
        written.subList(0, 4).clear();
        assertEventsEverywhere();
    }

    @Test
    void failedWritesDoNotCountAsEvents() {
        cluster.applicationSettings(Map.of("events", "20"));
        Runnable failures = () -> {
            for (int i = 0; i < 20; i++) {
                send(object(99), OsdOpCode.DELETE, "");
            }
            cluster.settle();
            assertThat(((OsdOpReply) client.answers.getLast()).result()).isEqualTo(-Errno.ENOENT);
        };
        writeInIntervals(21, failures);
        assertEventsEverywhere();

        writeInIntervals(3, failures);
        written.subList(0, 3).clear();
        assertEventsEverywhere();
    }

    @Test
    @Tag(Tier.CI)
    void acknowledgedEventsDoNotCount() {
        cluster.applicationSettings(Map.of("events", "2500"));
        Runnable anEventObject = () -> {
            for (int i = 0; i < 1000; i++) {
                write(1, "a");
            }
        };
        for (int i = 0; i < 5; i++) {
            anEventObject.run();
        }
        assertThat(events(0)).hasSize(4000); // the newest object is not counted yet
        List<ObjectId> before = eventObjects(0);

        acknowledge(before.get(1));
        anEventObject.run();
        assertThat(eventObjects(0)).hasSize(4).startsWith(before.getFirst());
    }

    @Test
    void clientsCannotChangeThem() {
        write(1, "a");
        send(eventObjects(0).getFirst(), OsdOpCode.WRITEFULL, "b");
        cluster.settle();
        assertThat(((OsdOpReply) client.answers.getLast()).result()).isEqualTo(-Errno.EPERM);
    }

    @Test
    void aMemberThatIsRecoveredLaterGetsTheEventsOfObjectsThatItLacks() {
        cluster.config.set("osd_async_recovery_min_cost", "3");
        cluster.config.set("osd_force_auth_primary_missing_objects", "3");
        for (int i = 0; i < 5; i++) {
            write(i, "old");
        }
        int late = cluster.map.pgToUpActing(pg.pg()).acting().getLast();
        cluster.setUp(false, List.of(late));
        cluster.pass(Duration.ofSeconds(20));
        for (int i = 0; i < 5; i++) {
            write(i, "newer");
        }
        ShardPgId other = ShardPgId.replica(new PgId(pg.pg().pool(), 1));
        cluster.hosts.forEach(h -> h.recovery().local().request(other, 255, () -> {}, null));
        cluster.setUp(true, List.of(late));
        cluster.pass(Duration.ofSeconds(20));
        assertThat(cluster.grantActing()).isTrue();
        int before = events(late).size();
        write(3, "while it lacks the object");
        assertThat(events(late)).hasSize(before + 1);
        cluster.hosts.forEach(h -> h.recovery().local().cancel(other));
        cluster.settle();
        cluster.pass(Duration.ofSeconds(20));
        cluster.grantActing();
        assertEventsEverywhere();
    }

    @Test
    void aClientMayAskForAnEventObjectBeforeItExists() {
        PlacementGroup placementGroup = cluster.primary(pg).pgs.all().iterator().next();
        PgPool pool = Objects.requireNonNull(placementGroup.pool());
        Bytes locator = WriteEventObjectNames.locator(pool, 0);
        send(
                WriteEventObjectNames.object(pool, pg.pg().pool(), locator, placementGroup.nextVersion(), 1),
                OsdOpCode.STAT,
                "");
        cluster.settle();
        write(1, "a");
        assertEventsEverywhere();
    }
}
