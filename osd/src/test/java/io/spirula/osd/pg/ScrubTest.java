package io.spirula.osd.pg;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.ObjectOpArgs;
import io.spirula.common.message.op.OsdBackoff;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.message.pg.OsdPgCreate2;
import io.spirula.common.message.pg.OsdRepScrubMap;
import io.spirula.common.message.pg.OsdScrub2;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.pg.dump.PgDump;
import io.spirula.common.pg.scrub.InconsistentObject;
import io.spirula.common.pg.scrub.InconsistentObject.Shard;
import io.spirula.common.pg.scrub.ScrubResultPage;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.common.types.Uuid;
import io.spirula.osd.scrub.OsdScrubResources;
import io.spirula.osd.scrub.ScrubFlags;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.rocks.ObjectContents;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ScrubTest {
    private final ThreeOsdCluster cluster = new ThreeOsdCluster();
    private final ThreeOsdCluster.Client client = new ThreeOsdCluster.Client();
    private final ShardPgId id = ShardPgId.replica(new PgId(cluster.map.pools().firstKey(), 0));
    private final CollectionId collection = CollectionId.of(id);
    private long tid;

    @BeforeEach
    void aPgWithObjectsIsMade() {
        cluster.config.set("osd_scrub_auto_repair", "false");
        primary()
                .pgs
                .create(new OsdPgCreate2(2, Map.of(id, new OsdPgCreate2.CreationStamp(2, Instant.EPOCH)), Map.of()));
        cluster.settle();
        for (int i = 0; i < 60; i++) {
            write(object(i), "contents of " + i);
        }
        cluster.settle();
        client.answers.clear();
    }

    private ObjectId object(int number) {
        return ObjectId.head(id.pg().pool(), Bytes.EMPTY, Bytes.EMPTY, Bytes.of("object" + number), number << 8);
    }

    private ThreeOsdCluster.Host primary() {
        return cluster.hosts.get(primaryOsd());
    }

    private int primaryOsd() {
        return cluster.map.pgToUpActing(id.pg()).actingPrimary();
    }

    private ThreeOsdCluster.Host replica() {
        return cluster.hosts.get((primaryOsd() + 1) % 3);
    }

    private PlacementGroup pg() {
        return pgOn(primary());
    }

    private PlacementGroup pgOn(ThreeOsdCluster.Host host) {
        return requireNonNull(host.pgs.byId().get(id));
    }

    private void write(ObjectId object, String data) {
        send(object, OsdOpCode.WRITEFULL, new ObjectOpArgs.Extent(0, data.length(), 0, 0), Bytes.of(data));
    }

    private void send(ObjectId object, OsdOpCode code, ObjectOpArgs args, Bytes data) {
        cluster.ask(client, 2, id, object, ++tid, 0, new ObjectOp(code, args, data));
    }

    private OsdOpReply answer() {
        return (OsdOpReply) client.answers.removeFirst();
    }

    private String read(ObjectId object) {
        send(object, OsdOpCode.READ, new ObjectOpArgs.Extent(0, 0, 0, 0), Bytes.EMPTY);
        cluster.settle();
        return answer().ops().getFirst().output().utf8();
    }

    private void damage(ThreeOsdCluster.Host host, Transaction.Op op) {
        host.store().submit(new Transaction().add(op), () -> {});
        cluster.settle();
    }

    private void order(boolean repair, boolean deep) {
        primary().scrubScheduler.request(new OsdScrub2(Uuid.ZERO, 2, List.of(id), repair, deep));
    }

    private void deepScrub() {
        order(false, true);
        cluster.settle();
    }

    private long errors() {
        return pg().stats().stats().get(Counter.SCRUB_ERRORS);
    }

    private List<InconsistentObject> inconsistent() {
        ScrubResultPage.Request request = new ScrubResultPage.Request(0, false, Bytes.EMPTY, Bytes.EMPTY, 0, 100);
        send(
                ObjectId.head(id.pg().pool(), Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY, 0),
                OsdOpCode.SCRUBLS,
                new ObjectOpArgs.UndecodedArgs(Bytes.zeros(28)),
                ScrubResultPage.Request.CODEC.toBytes(request));
        OsdOpReply reply = answer();
        assertThat(reply.result()).isZero();
        List<InconsistentObject> found = new ArrayList<>();
        ScrubResultPage.CODEC
                .fromBytes(reply.ops().getFirst().output())
                .found()
                .forEach(one -> found.add(InconsistentObject.CODEC.fromBytes(one)));
        return found;
    }

    private void assertAllCopiesAreAlike() {
        List<ObjectId> objects = primary().store().list(collection, ObjectId.MIN, ObjectId.MAX, 1000);
        for (ThreeOsdCluster.Host host : cluster.hosts) {
            assertThat(host.store().list(collection, ObjectId.MIN, ObjectId.MAX, 1000))
                    .isEqualTo(objects);
            for (ObjectId object : objects) {
                if (!object.name().isEmpty()) {
                    assertThat(contents(host, object)).isEqualTo(contents(primary(), object));
                    assertThat(host.store().attributes(collection, object))
                            .isEqualTo(primary().store().attributes(collection, object));
                }
            }
        }
    }

    private Bytes contents(ThreeOsdCluster.Host host, ObjectId object) {
        return ObjectContents.of(host.store(), collection, object);
    }

    private String reported() {
        return Json.render(PgDump.stats(PgStats.CODEC.fromBytes(PgStats.CODEC.toBytes(pg().stats()))), "json")
                .utf8();
    }

    @Test
    void theReportTellsTheNextScrubAndTheWorkOfTheLastOne() {
        assertThat(reported())
                .containsPattern("periodic (deep )?scrub scheduled @ [1-9]")
                .contains("\"objects_scrubbed\":0,");
        pg().scrubs().request(ScrubFlags.requested(true, false));
        assertThat(reported()).contains("queued for deep scrub");

        deepScrub();

        assertThat(reported()).contains("scheduled @", "\"objects_scrubbed\":60,");
    }

    @Test
    void copiesThatAreAlikeAreFoundToBe() {
        order(false, false);
        cluster.settle();
        assertThat(errors()).isZero();
        assertThat(cluster.clusterLog).containsExactly("[DBG] " + id + " scrub starts", "[DBG] " + id + " scrub ok");
        assertThat(pg().stats().scrub().lastScrub())
                .isEqualTo(pg().members().info().lastUpdate());
        assertThat(inconsistent()).isEmpty();
        for (ThreeOsdCluster.Host host : cluster.hosts) {
            assertThat(host.scrubs.canReserve()).isTrue();
            assertThat(pgOn(host).scrubs().history()).isEqualTo(pg().stats().scrub());
        }
    }

    @Test
    void aCopyWithOtherDataIsFoundByADeepScrubOnlyAndRepaired() {
        damage(replica(), new Transaction.Change(collection, new ObjectChange.Write(object(5), 0, Bytes.of("C"))));
        order(false, false);
        cluster.settle();
        assertThat(errors()).isZero();
        deepScrub();
        assertThat(pg().stats().state() & PgState.INCONSISTENT).isNotZero();
        assertThat(errors()).isEqualTo(2);
        InconsistentObject found = inconsistent().getFirst();
        assertThat(found.object().name()).isEqualTo(Bytes.of("object5"));
        assertThat(found.errors()).isEqualTo(InconsistentObject.DATA_DIGEST_DIFFERS);
        assertThat(requireNonNull(found.shards().get(PgShard.replica(replica().whoami())))
                        .errors())
                .isEqualTo(Shard.DATA_DIGEST_NOT_INFOS);
        order(true, true);
        cluster.settle();
        assertAllCopiesAreAlike();
        primary().scrubScheduler.tick(); // to count what is left
        cluster.settle();
        assertThat(errors()).isZero();
        assertThat(pg().stats().state() & (PgState.INCONSISTENT | PgState.REPAIR | PgState.SCRUBBING))
                .isZero();
    }

    /** Requests a scrub with automatic repairs, and runs those that follow from it. */
    private void scrubAndRepair(boolean deep) {
        cluster.config.set("osd_scrub_auto_repair", "true");
        order(false, deep);
        for (int i = 0; i < 5; i++) {
            cluster.settle();
            primary().scrubScheduler.tick();
        }
        assertThat(pg().scrubs().wanted()).isNull();
    }

    @Test
    void aDeepScrubRepairsAnyNumberOfObjectsByItself() {
        for (int i = 0; i < 60; i++) {
            var write = new ObjectChange.Write(object(i), 0, Bytes.of("C"));
            damage(cluster.hosts.get(i % 3), new Transaction.Change(collection, write));
        }

        scrubAndRepair(true);

        assertAllCopiesAreAlike();
        assertThat(contents(primary(), object(30))).isEqualTo(Bytes.of("contents of 30"));
        assertThat(errors()).isZero();
        assertThat(inconsistent()).isEmpty();
        assertThat(cluster.clusterLog).contains("[WRN] " + id + " deep-scrub repairs 60 objects automatically");
    }

    @Test
    void aShallowScrubHasADeepOneChooseTheGoodCopy() {
        damage(replica(), new Transaction.Change(collection, new ObjectChange.Remove(object(0))));
        damage(primary(), new Transaction.Change(collection, new ObjectChange.Write(object(0), 0, Bytes.of("C"))));

        scrubAndRepair(false);

        assertAllCopiesAreAlike();
        assertThat(contents(replica(), object(0))).isEqualTo(Bytes.of("contents of 0"));
        assertThat(errors()).isZero();
        assertThat(cluster.clusterLog)
                .filteredOn(line -> line.endsWith(" starts"))
                .hasSize(2);
    }

    @Test
    void damageThatNeedsAGuessStaysWhileTheRestIsRepaired() {
        var attribute = new ObjectChange.SetAttributes(object(8), Bytes.of("_color"), Bytes.of("red"));
        damage(replica(), new Transaction.Change(collection, attribute));
        damage(replica(), new Transaction.Change(collection, new ObjectChange.Remove(object(9))));

        scrubAndRepair(true);

        assertThat(inconsistent()).map(one -> one.object().name().utf8()).containsExactly("object8");
        assertThat(errors()).isOne();
        assertThat(pg().stats().state() & PgState.FAILED_REPAIR).isZero();
        assertThat(cluster.clusterLog).anyMatch(line -> line.endsWith("and leaves 1 errors to an operator"));
    }

    @Test
    void anOperatorsLimitStopsAutomaticRepairs() {
        cluster.config.set("osd_scrub_auto_repair_num_errors", "1");
        damage(replica(), new Transaction.Change(collection, new ObjectChange.Remove(object(8))));
        damage(replica(), new Transaction.Change(collection, new ObjectChange.Remove(object(9))));

        scrubAndRepair(false);

        assertThat(errors()).isEqualTo(2);
    }

    @Test
    void anObjectThatAClientHasMarkedAsCleanIsNoError() {
        send(object(1), OsdOpCode.UNDIRTY, ObjectOpArgs.UndecodedArgs.NONE, Bytes.EMPTY);
        cluster.settle();

        deepScrub();

        assertThat(errors()).isZero();
    }

    @Test
    void thePrimarysOwnBadCopyIsReplaced() {
        damage(primary(), new Transaction.Change(collection, new ObjectChange.Write(object(5), 0, Bytes.of("C"))));
        order(true, true);
        cluster.settle();
        assertAllCopiesAreAlike();
        assertThat(read(object(5))).isEqualTo("contents of 5");
    }

    @Test
    void anObjectThatIsGoneSomewhereComesBack() {
        damage(replica(), new Transaction.Change(collection, new ObjectChange.Remove(object(9))));
        damage(primary(), new Transaction.Change(collection, new ObjectChange.Remove(object(31))));
        order(false, false);
        cluster.settle();
        assertThat(errors()).isEqualTo(2);
        assertThat(inconsistent()).hasSize(2);
        order(true, true);
        cluster.settle();
        assertAllCopiesAreAlike();
        assertThat(cluster.clusterLog).contains("[ERR] " + id + " repair 2 errors, 2 fixed");
        assertThat(errors()).isZero();
        assertThat(read(object(31))).isEqualTo("contents of 31");
    }

    /** Overwrites an object after a snapshot, and returns the clone that keeps its data. */
    private ObjectId overwriteAfterSnapshot(ObjectId object) {
        ObjectOp op = ThreeOsdCluster.op(OsdOpCode.WRITEFULL, Bytes.of("newer"));
        cluster.ask(client, 2, id, object, ++tid, 0, op, new SnapContext(2, List.of(2L)));
        cluster.settle();
        assertThat(answer().result()).isZero();
        return object.withSnap(2);
    }

    @Test
    void clonesThatAreGoneOrDamagedSomewhereAreReplaced() {
        ObjectId gone = overwriteAfterSnapshot(object(5));
        ObjectId changed = overwriteAfterSnapshot(object(6));
        ObjectId changedOnPrimary = overwriteAfterSnapshot(object(7));
        deepScrub();
        assertThat(errors()).isZero();
        damage(replica(), new Transaction.Change(collection, new ObjectChange.Remove(gone)));
        damage(replica(), new Transaction.Change(collection, new ObjectChange.Write(changed, 0, Bytes.of("C"))));
        damage(
                primary(),
                new Transaction.Change(collection, new ObjectChange.Write(changedOnPrimary, 0, Bytes.of("C"))));
        deepScrub();
        assertThat(inconsistent())
                .map(one -> one.object().name().utf8() + " " + one.object().snap())
                .containsExactly("object5 2", "object6 2", "object7 2");
        assertThat(cluster.clusterLog).noneMatch(line -> line.contains("expected clone"));
        order(true, true);
        cluster.settle();
        assertAllCopiesAreAlike();
        assertThat(contents(primary(), changedOnPrimary)).isEqualTo(Bytes.of("contents of 7"));
        deepScrub();
        assertThat(errors()).isZero();
    }

    @Test
    void aCloneThatIsGoneEverywhereIsReported() {
        ObjectId clone = overwriteAfterSnapshot(object(5));
        cluster.hosts.forEach(host -> damage(host, new Transaction.Change(collection, new ObjectChange.Remove(clone))));
        for (boolean repair : List.of(false, true)) {
            order(repair, true);
            cluster.settle();
            assertThat(inconsistent()).isEmpty();
            assertThat(errors()).isPositive();
        }
        assertThat(cluster.clusterLog)
                .contains(
                        "[ERR] deep-scrub " + id + " " + object(5) + " : expected clone " + clone + " {} missing",
                        "[INF] deep-scrub " + id + " " + object(5) + " : 1 missing clone(s)",
                        "[ERR] " + id + " deep-scrub 2 errors", // the other is that of the statistics
                        "[ERR] " + id + " repair 2 errors, 1 fixed");
        assertThat(pg().stats().state() & PgState.FAILED_REPAIR).isNotZero();
    }

    @Test
    void anObjectThatNobodyWroteGoes() {
        for (ThreeOsdCluster.Host host : List.of(replica(), primary())) {
            damage(
                    host,
                    new Transaction.Change(collection, new ObjectChange.Write(object(1000), 0, Bytes.of("rubbish"))));
            order(false, false);
            cluster.settle();
            assertThat(errors()).isPositive();
            order(true, true);
            cluster.settle();
            assertAllCopiesAreAlike();
            assertThat(host.store().exists(collection, object(1000))).isFalse();
            deepScrub();
            assertThat(errors()).isZero();
        }
    }

    @Test
    void anObjectThatWasDeletedAndIsStillThereSomewhereGoes() {
        send(object(3), OsdOpCode.DELETE, new ObjectOpArgs.UndecodedArgs(Bytes.zeros(28)), Bytes.EMPTY);
        cluster.settle();
        damage(replica(), new Transaction.Change(collection, new ObjectChange.Clone(object(4), object(3))));
        order(true, true);
        cluster.settle();
        assertAllCopiesAreAlike();
        assertThat(primary().store().exists(collection, object(3))).isFalse();
    }

    @Test
    void statisticsThatAreWrongAreAnErrorUntilARepair() {
        setPair(object(9));
        setPair(object(10));
        cluster.settle();
        deepScrub();
        assertThat(errors()).isZero();
        cluster.hosts.forEach(
                host -> damage(host, new Transaction.Change(collection, new ObjectChange.Remove(object(9)))));
        order(false, false);
        cluster.settle();
        String mismatch = " : stat mismatch, got 59/60 objects, 0/0 clones, 59/60 dirty, 1/2 omap, 0/0 pinned, 0/0"
                + " hit_set_archive, 0/0 whiteouts, 817/830 bytes, 0/0 manifest objects, 0/0 hit_set_archive bytes.";
        assertThat(cluster.clusterLog).contains("[ERR] " + id + " scrub" + mismatch, "[ERR] " + id + " scrub 1 errors");
        assertThat(errors()).isEqualTo(1);
        order(true, true);
        cluster.settle();
        assertThat(cluster.clusterLog)
                .contains("[ERR] " + id + " repair" + mismatch, "[ERR] " + id + " repair 1 errors, 1 fixed");
        assertThat(errors()).isZero();
        assertThat(pg().stats().stats().get(Counter.OBJECTS)).isEqualTo(59);
        assertThat(pg().stats().stats().get(Counter.OBJECTS_OMAP)).isEqualTo(1);
        assertThat(pg().stats().stats().get(Counter.BYTES)).isEqualTo(817);
        write(object(9), "here again");
        deepScrub();
        assertThat(errors()).isZero();
    }

    private void setPair(ObjectId object) {
        TreeMap<Bytes, Bytes> pair = new TreeMap<>(Map.of(Bytes.of("key"), Bytes.of("value")));
        Bytes input = new Encoder()
                .map(pair, (k, m) -> m.bytes(k), (v, m) -> m.bytes(v))
                .toBytes();
        send(object, OsdOpCode.OMAPSETVALS, new ObjectOpArgs.UndecodedArgs(Bytes.zeros(28)), input);
    }

    @Test
    void anAttributeThatDiffersIsFoundByAShallowScrub() {
        TreeMap<Bytes, Bytes> attribute = new TreeMap<>(Map.of(Bytes.of("_color"), Bytes.of("red")));
        damage(replica(), new Transaction.Change(collection, new ObjectChange.SetAttributes(object(8), attribute)));
        order(false, false);
        cluster.settle();
        assertThat(inconsistent().getFirst().errors()).isEqualTo(InconsistentObject.ATTRIBUTE_NAME_DIFFERS);
        order(true, true);
        cluster.settle();
        assertAllCopiesAreAlike();
    }

    @Test
    void writesGoOnWhileAScrubRuns() {
        order(false, true);
        for (int round = 0; round < 400 && (!cluster.events.isEmpty() || !cluster.syncs.isEmpty()); round++) {
            if (round % 3 == 0) {
                write(object(round % 60), "round " + round);
            } else if (round % 7 == 0) {
                send(
                        object(round % 50),
                        OsdOpCode.DELETE,
                        new ObjectOpArgs.UndecodedArgs(Bytes.zeros(28)),
                        Bytes.EMPTY);
            } else if (round % 5 == 0) {
                setPair(object(round % 70));
            }
            for (int i = 0; i < 5 && !cluster.events.isEmpty(); i++) {
                cluster.events.remove().run();
            }
            if (!cluster.syncs.isEmpty()) {
                cluster.syncs.remove().run();
            }
        }
        cluster.settle();
        assertThat(client.answers).hasSize((int) (tid - 60));
        assertThat(errors()).isZero();
        assertThat(cluster.clusterLog).contains("[DBG] " + id + " deep-scrub ok");
        assertAllCopiesAreAlike();
    }

    @Test
    void aRunningScrubIsSeenInThePgsStateAndItsQuery() {
        order(false, true);
        while ((pg().stats().state() & PgState.SCRUBBING) == 0) {
            cluster.events.remove().run();
        }
        assertThat(pg().stats().state() & PgState.DEEP_SCRUB).isNotZero();
        assertThat(Json.render(pg().query(), "json").utf8()).contains("\"active\":true", "\"deep\":true");
        cluster.settle();
        assertThat(pg().stats().state() & (PgState.SCRUBBING | PgState.DEEP_SCRUB))
                .isZero();
    }

    @Test
    void aReplicaWithoutAPlaceIsAskedAgain() {
        assertThat(replica().scrubs.reserve(OsdScrubResources.Role.REPLICA)).isTrue();
        deepScrub();
        assertThat(cluster.clusterLog).isEmpty();
        replica().scrubs.release(OsdScrubResources.Role.REPLICA);
        assertThat(pg().scrubs().wanted()).isNotNull();
        order(false, true);
        cluster.settle();
        assertThat(cluster.clusterLog).contains("[DBG] " + id + " deep-scrub ok");
    }

    @Test
    void aDeepScrubNotesDigestsOfWhatHasBeenLeftAloneForLong() {
        send(object(2), OsdOpCode.WRITE, new ObjectOpArgs.Extent(3, 1, 0, 0), Bytes.of("?"));
        cluster.settle();
        client.answers.clear();
        cluster.hosts.forEach(host -> assertThat(infoOf(host, object(2)).hasFlag(ObjectInfo.FLAG_DATA_DIGEST))
                .isFalse());
        cluster.now = Instant.EPOCH.plus(Duration.ofHours(3));
        deepScrub();
        assertThat(errors()).isZero();
        cluster.hosts.forEach(host -> assertThat(infoOf(host, object(2)).dataDigest())
                .isEqualTo(Bytes.of("con?ents of 2").crc32c(-1)));
        assertAllCopiesAreAlike();
        damage(replica(), new Transaction.Change(collection, new ObjectChange.Write(object(2), 0, Bytes.of("C"))));
        deepScrub();
        assertThat(errors()).isEqualTo(2);
        assertThat(read(object(2))).isEqualTo("con?ents of 2");
    }

    private ObjectInfo infoOf(ThreeOsdCluster.Host host, ObjectId object) {
        Bytes info = host.store().attribute(collection, object, Bytes.of("_"));
        return ObjectInfo.CODEC.fromBytes(requireNonNull(info));
    }

    @Test
    void aReadThatFindsBadDataIsAnsweredRightAndRepairsTheCopy() {
        damage(primary(), new Transaction.Change(collection, new ObjectChange.Write(object(7), 0, Bytes.of("C"))));
        assertThat(read(object(7))).isEqualTo("contents of 7");
        assertAllCopiesAreAlike();
        assertThat(cluster.clusterLog.getFirst())
                .startsWith("[ERR] " + id + " missing primary copy of " + object(7) + ", will try copies on ");
        assertThat(cluster.clusterLog.getLast()).isEqualTo("[WRN] " + id + " repaired 1 damaged copies or shards");
        assertThat(primary().scrubs.shardsRepaired()).isEqualTo(1);
        assertThat(pg().stats().stats().get(Counter.OBJECTS_REPAIRED)).isEqualTo(1);
    }

    @Test
    void aReadOfACopyThatIsTooShortIsAnsweredRight() {
        damage(primary(), new Transaction.Change(collection, new ObjectChange.Truncate(object(7), 4)));
        damage(replica(), new Transaction.Change(collection, new ObjectChange.Truncate(object(7), 4)));
        assertThat(read(object(7))).isEqualTo("contents of 7");
        replica().store().submit(new Transaction().add(collection, new ObjectChange.Truncate(object(7), 4)), () -> {});
        order(true, true);
        cluster.settle();
        assertAllCopiesAreAlike();
    }

    @Test
    void aReadOfWhatIsBadEverywhereFails() {
        for (ThreeOsdCluster.Host host : cluster.hosts) {
            damage(host, new Transaction.Change(collection, new ObjectChange.Write(object(7), 0, Bytes.of("C"))));
        }
        aReadFails();
    }

    @Test
    void aReadWaitsForAnAbsentMemberThatMayHaveAGoodCopy() {
        for (ThreeOsdCluster.Host host : List.of(primary(), replica())) {
            damage(host, new Transaction.Change(collection, new ObjectChange.Write(object(7), 0, Bytes.of("C"))));
        }
        List<Integer> absent = List.of((primaryOsd() + 2) % 3);
        var read = new ObjectOp(OsdOpCode.READ, new ObjectOpArgs.Extent(0, 0, 0, 0), Bytes.EMPTY);
        cluster.setUp(false, absent);
        cluster.pass(Duration.ofSeconds(20));
        cluster.ask(client, cluster.map.epoch(), id, object(7), ++tid, 0, read);
        cluster.pass(Duration.ofSeconds(20));
        assertThat(pg().members().isMissing(object(7)))
                .as("the read has found the damage")
                .isTrue();
        var block = (OsdBackoff) client.answers.removeFirst();
        assertThat(block.op()).isEqualTo(OsdBackoff.Op.BLOCK);
        assertThat(client.answers).isEmpty();
        primary()
                .pgs
                .handle(
                        client,
                        new OsdBackoff(
                                block.pg(),
                                block.epoch(),
                                OsdBackoff.Op.ACK_BLOCK,
                                block.id(),
                                block.begin(),
                                block.end()));

        cluster.setUp(true, absent);
        cluster.pass(Duration.ofSeconds(20));
        assertThat(((OsdBackoff) client.answers.removeFirst()).op()).isEqualTo(OsdBackoff.Op.UNBLOCK);
        cluster.ask(client, cluster.map.epoch(), id, object(7), tid, 1, read);
        cluster.settle();
        assertThat(answer().ops().getFirst().output().utf8()).isEqualTo("contents of 7");
    }

    @Test
    void aReadOfWhatIsTooShortEverywhereFails() {
        for (ThreeOsdCluster.Host host : cluster.hosts) {
            damage(host, new Transaction.Change(collection, new ObjectChange.Truncate(object(7), 4)));
        }
        aReadFails();
    }

    private void aReadFails() {
        send(object(7), OsdOpCode.READ, new ObjectOpArgs.Extent(0, 0, 0, 0), Bytes.EMPTY);
        cluster.settle();
        assertThat(answer().result()).isEqualTo(-Errno.EIO);
    }

    @Test
    void largeAttributesAreComparedByADigest() {
        Bytes input = Bytes.of("a" + "v".repeat(200_000));
        send(object(1), OsdOpCode.SETXATTR, new ObjectOpArgs.Xattr(1, 200_000, 0, 0), input);
        cluster.settle();
        List<Integer> sizes = new ArrayList<>();
        cluster.watched = message -> {
            if (message instanceof OsdRepScrubMap map) {
                sizes.add(map.scrubMap().size());
            }
        };
        deepScrub();
        assertThat(errors()).isZero();
        assertThat(sizes).isNotEmpty().allMatch(size -> size < 100_000);

        var change = new ObjectChange.SetAttributes(object(1), Bytes.of("_a"), Bytes.zeros(200_000));
        replica().store().submit(new Transaction().add(collection, change), () -> {});
        deepScrub();
        assertThat(errors()).isOne();
        order(true, true);
        cluster.settle();
        assertAllCopiesAreAlike();
    }

    @Test
    void anObjectThatADeepScrubFindsIntactNoLongerCountsAsDamaged() {
        pg().damaged().add(object(7));
        order(false, false);
        cluster.settle();
        assertThat(pg().damaged().all()).containsExactly(object(7));

        deepScrub();
        assertThat(pg().damaged().all()).isEmpty();
    }

    @Test
    void aDeepScrubCountsOmapsAndReportsLargeOnesUntilTheyAreGone() {
        cluster.config.set("osd_deep_scrub_large_omap_object_value_sum_threshold", "0");
        setPair(object(7));
        cluster.settle();
        deepScrub();
        assertThat(pg().stats().stats().get(Counter.OMAP_KEYS)).isEqualTo(1);
        assertThat(pg().stats().stats().get(Counter.OMAP_BYTES)).isPositive();
        assertThat(cluster.clusterLog)
                .anyMatch(line -> line.startsWith("[WRN] Large omap object found. Object: " + object(7)));

        write(object(8), "a later write");
        cluster.settle();
        order(false, false);
        cluster.settle();
        assertThat(pg().stats().stats().get(Counter.LARGE_OMAP_OBJECTS)).isEqualTo(1);

        send(object(7), OsdOpCode.DELETE, new ObjectOpArgs.UndecodedArgs(Bytes.zeros(28)), Bytes.EMPTY);
        cluster.settle();
        deepScrub();
        assertThat(pg().stats().stats().get(Counter.LARGE_OMAP_OBJECTS)).isZero();
    }
}
