package io.spirula.mon.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.auth.caps.MonCaps;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.env.ManualReactor;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.message.mon.LogMessage;
import io.spirula.common.message.mon.MonGetOsdMap;
import io.spirula.common.message.mon.MonGetVersion;
import io.spirula.common.message.mon.MonSubscribe;
import io.spirula.common.message.mon.OsdMapMessage;
import io.spirula.common.message.mon.PoolOp;
import io.spirula.common.message.mon.PoolOpReply;
import io.spirula.common.message.osd.OsdAlive;
import io.spirula.common.message.osd.OsdFull;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Errno;
import io.spirula.common.types.IntervalSet;
import io.spirula.it.support.Tier;
import io.spirula.mon.osdmap.OsdMessageHandler;
import io.spirula.mon.paxos.PaxosDriver;
import io.spirula.mon.service.PaxosProposalQueue;
import io.spirula.mon.session.ForwardedConnection;
import io.spirula.mon.session.MonSession;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that one key can harm neither the monitor nor the holders of other keys. */
@Tag(Tier.CI)
class TenantsTest extends MonitorFixture<TestMonitor> {
    TenantsTest() {
        super(new TestMonitor());
    }

    private int snapshot(FakeConnection who, int op, long id, String namespace) {
        mon.monitor.dispatch(who, new PoolOp(1, 0, TestMonitor.FSID, 1, op, 0, id, namespace, 0));
        mon.pass(Duration.ofSeconds(2));
        return who.last(PoolOpReply.class).result();
    }

    private long create(FakeConnection who, String namespace) {
        assertThat(snapshot(who, PoolOp.CREATE_UNMANAGED_SNAP, 0, namespace)).isZero();
        return new Decoder(Objects.requireNonNull(who.last(PoolOpReply.class).response())).u64();
    }

    private int remove(FakeConnection who, long id, String namespace) {
        return snapshot(who, PoolOp.DELETE_UNMANAGED_SNAP, id, namespace);
    }

    @Test
    void aKeyForANamespaceRemovesTheSnapshotsOfThatNamespaceOnly() {
        run(mon.admin, "{'prefix':'osd pool create','pool':'p'}");
        FakeConnection a = tenant("a", "profile rbd pool=p namespace=a");
        FakeConnection b = tenant("b", "profile rbd pool=p namespace=b");
        FakeConnection whole = tenant("whole", "profile rbd pool=p");
        FakeConnection manager = tenant("rbd-task", "profile rbd");
        assertThat(remove(b, create(a, "b"), "a")).isEqualTo(-Errno.EPERM);
        assertThat(remove(b, create(whole, ""), "")).isEqualTo(-Errno.EPERM);
        assertThat(remove(manager, create(a, ""), "b")).isEqualTo(-Errno.EPERM);
        assertThat(remove(tenant("far", "allow rw network 10.0.0.0/8"), create(a, ""), ""))
                .isEqualTo(-Errno.EPERM);

        long own = create(a, "");
        assertThat(remove(tenant("a2", "profile rbd pool=p namespace=a"), own, ""))
                .isZero();
        assertThat(remove(a, own, "")).isZero();
        assertThat(remove(a, create(manager, "a"), "")).isZero();
        assertThat(remove(whole, create(a, ""), "")).isZero();
        assertThat(remove(manager, create(a, ""), "a")).isZero();
        assertThat(remove(manager, create(whole, ""), "without-tenant")).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"'auth rm'", "'auth caps','caps':['osd','allow r']"})
    void theManagerDistrustsTheHeadersOfAFormerTenant(String revocation) {
        run(mon.admin, "{'prefix':'osd pool create','pool':'p'}");
        long foreign = create(tenant("a", "profile rbd pool=p namespace=a"), "");
        tenant("b", "profile rbd pool=p namespace=b");
        FakeConnection manager = tenant("rbd-task", "profile rbd");

        run(mon.admin, "{'entity':'client.b','prefix':" + revocation + "}");
        assertThat(remove(manager, foreign, "b")).isEqualTo(-Errno.EPERM);

        run(mon.admin, "{'prefix':'config-key rm','key':'mgr/rbd_support/revoked_caps/client.b/1'}");
        assertThat(remove(manager, foreign, "b")).isZero();
    }

    @Test
    void onlyMetadataServersManageTheSnapshotsOfAFileSystem() {
        run(mon.admin, "{'prefix':'osd pool create','pool':'p'}");
        run(mon.admin, "{'prefix':'osd pool create','pool':'m'}");
        run(mon.admin, "{'prefix':'fs new','fs_name':'f','metadata':'m','data':'p'}");
        assertThat(snapshot(tenant("a", "allow rw pool=p"), PoolOp.CREATE_UNMANAGED_SNAP, 0, ""))
                .isEqualTo(-Errno.EOPNOTSUPP);
    }

    @Test
    void aSessionEndsWhenItsKeyIsRemoved() {
        FakeConnection a = tenant("a", "allow r");
        a.login = mon.daemon.auth().find(EntityName.client("a"));
        run(a, "{'prefix':'fsid'}");
        mon.pass(Duration.ofSeconds(6));
        assertThat(a.isClosed()).isFalse();
        run(mon.admin, "{'prefix':'auth rm','entity':'client.a'}");
        mon.pass(Duration.ofSeconds(6));
        assertThat(a.isClosed()).isTrue();
    }

    @Test
    void aBlocklistEntryIsExtended() {
        for (String seconds : List.of("10.0", "100.0")) {
            run(
                    mon.admin,
                    "{'prefix':'osd blocklist','blocklistop':'add','addr':'192.0.2.1:0/1','expire':" + seconds + "}");
        }
        mon.pass(Duration.ofSeconds(60));
        assertThat(mon.daemon.osdmap().map().blocklist()).hasSize(1);
        mon.pass(Duration.ofSeconds(60));
        assertThat(mon.daemon.osdmap().map().blocklist()).isEmpty();
    }

    private FakeConnection subscribed(String what) {
        FakeConnection c = new FakeConnection(EntityName.client("a"), "allow r", 9100);
        mon.monitor.dispatch(c, new MonSubscribe(Map.of(what, new MonSubscribe.Item(0, false)), ""));
        return c;
    }

    @Test
    void subscriptionsAreBounded() {
        assertThat(subscribed("x".repeat(1000)).isClosed()).isTrue();
        assertThat(IntStream.range(0, 20)
                        .filter(i -> !subscribed("log-debug").isClosed())
                        .count())
                .isEqualTo(16);
    }

    @Test
    void deniedMessagesAndTheDenialsOfHandlersAreAudited() {
        run(mon.admin, "{'prefix':'osd pool create','pool':'p'}");
        FakeConnection a = tenant("a", "profile rbd pool=p namespace=a");
        remove(a, create(tenant("b", "profile rbd pool=p namespace=b"), ""), "");
        snapshot(a, PoolOp.CREATE_SNAP, 0, "s");
        run(a, "{'prefix':'osd blocklist','blocklistop':'add','addr':'192.0.2.1:6800/1'}");
        FakeConnection powerless = new FakeConnection(EntityName.client("c"), "allow command fsid", 9101);
        mon.monitor.dispatch(powerless, new MonGetVersion(1, "osdmap"));
        mon.monitor.dispatch(powerless, new MonSubscribe(Map.of("osdmap", new MonSubscribe.Item(0, false)), ""));
        mon.pass(Duration.ofSeconds(3));

        assertThat(mon.daemon.log().last(1000, 0, "audit", MonCaps.ALL).stream()
                        .map(LogEntry::text)
                        .filter(line -> line.endsWith(": access denied")))
                .satisfiesExactlyInAnyOrder(
                        line -> assertThat(line).contains("client.a", "pool_op=" + PoolOp.DELETE_UNMANAGED_SNAP),
                        line -> assertThat(line).contains("client.a", "pool_op=" + PoolOp.CREATE_SNAP),
                        line -> assertThat(line).contains("client.a", "osd blocklist"),
                        line -> assertThat(line).contains("client.c", "message="),
                        line -> assertThat(line).contains("client.c", "subscribe=osdmap"));
    }

    @Test
    void onlyAQueryThatMayReturnSecretsIsAudited() {
        for (String prefix : List.of("quorum_status", "osd dump", "config-key dump", "auth ls")) {
            run(mon.admin, "{'prefix':'" + prefix + "'}");
        }
        mon.pass(Duration.ofSeconds(3));
        assertThat(mon.daemon.log().last(1000, 0, "audit", MonCaps.ALL))
                .map(LogEntry::text)
                .satisfiesExactly(
                        line -> assertThat(line).contains("config-key dump"),
                        line -> assertThat(line).contains("auth ls"));
    }

    @Test
    void oneKeyDoesNotFloodTheAuditLog() {
        var a = new FakeConnection(EntityName.client("a"), "allow service config-key r", 9100);
        for (int i = 0; i < 100; i++) {
            run(a, "{'prefix':'config-key ls'}");
            run(a, "{'prefix':'auth ls'}");
        }
        mon.pass(Duration.ofSeconds(3));
        assertThat(mon.daemon.log().last(1000, 0, "audit", MonCaps.ALL)).hasSizeBetween(40, 50);
    }

    @Test
    void theLogNamesTheRealSenderAndIsBoundedInBytes() {
        FakeConnection writer = new FakeConnection(EntityName.client("a"), "allow rw", 9100);
        List<LogEntry> entries = IntStream.range(0, 1000)
                .mapToObj(i -> new LogEntry(
                        EntityName.parse("mon.a"),
                        EntityId.NONE,
                        EntityAddrs.NONE,
                        Instant.EPOCH,
                        i,
                        LogEntry.Level.INFO,
                        "x".repeat(8000),
                        "c"))
                .toList();
        mon.monitor.dispatch(writer, new LogMessage(0, TestMonitor.FSID, entries));
        mon.pass(Duration.ofSeconds(3));
        assertThat(mon.daemon.log().last(1000, 0, "c", MonCaps.ALL).stream()
                        .map(e -> e.name().toString()))
                .hasSizeLessThan(600)
                .containsOnly("client.a");
    }

    @Test
    void anEntryOfTheLogIsOneLine() {
        String text = "a\nb\r\033c\u0085d\u2028e";
        var entry = new LogEntry(
                EntityName.client("a"),
                EntityId.NONE,
                EntityAddrs.NONE,
                Instant.EPOCH,
                1,
                LogEntry.Level.INFO,
                text,
                "c\nd");
        mon.monitor.dispatch(
                new FakeConnection(EntityName.client("a"), "allow rw", 9100),
                new LogMessage(0, TestMonitor.FSID, List.of(entry)));
        run(mon.admin, "{'prefix':'log','logtext':['one\\ntwo']}");
        mon.pass(Duration.ofSeconds(3));
        assertThat(mon.daemon.log().last(1000, 0, "*", MonCaps.ALL))
                .map(e -> e.channel() + " " + e.text())
                .contains("c?d a?b??c?d?e", "cluster one?two");
    }

    @Test
    void readingTheAuditLogNeedsMoreThanTheRightToRead() {
        FakeConnection reader = subscribed("log-debug");
        run(mon.admin, "{'prefix':'osd pool create','pool':'marker'}");
        run(mon.admin, "{'prefix':'log','logtext':['public']}");
        mon.pass(Duration.ofSeconds(3));
        assertThat(reader.sent(LogMessage.class))
                .flatMap(LogMessage::entries)
                .map(LogEntry::channel)
                .containsOnly("cluster");
        String all = "{'prefix':'log last','channel':'*'}";
        assertThat(run(reader, all).output().utf8()).contains("public").doesNotContain("marker");
        assertThat(run(reader, all.replace("*", "audit")).result()).isEqualTo(-Errno.EACCES);
        var auditor = new FakeConnection(EntityName.client("b"), "allow r, allow service log rx", 9101);
        assertThat(run(auditor, all).output().utf8()).contains("marker");
    }

    @Test
    void aWatcherGetsTheEntriesOfEachLaterCommit() {
        FakeConnection reader = subscribed("log-info");
        for (String text : List.of("one", "two")) {
            run(mon.admin, "{'prefix':'log','logtext':['" + text + "']}");
            mon.pass(Duration.ofSeconds(3));
        }
        assertThat(reader.sent(LogMessage.class))
                .flatMap(LogMessage::entries)
                .map(LogEntry::text)
                .containsSubsequence("one", "two");
    }

    @Test
    void theOwnersOfSnapshotsAreRemovedWithTheirPool() {
        run(mon.admin, "{'prefix':'osd pool create','pool':'p'}");
        String key = "1_" + create(tenant("a", "profile rbd pool=p namespace=a"), "");
        run(mon.admin, "{'prefix':'config set','who':'mon','name':'mon_allow_pool_delete','value':'true'}");
        mon.pass(Duration.ofSeconds(11));
        assertThat(mon.store.get("osd_snap_owner", key)).isNotNull();
        run(mon.admin, "{'prefix':'osd pool rm','pool':'p','pool2':'p','yes_i_really_really_mean_it':true}");
        mon.pass(Duration.ofSeconds(11));
        assertThat(mon.store.get("osd_snap_owner", key)).isNull();
    }

    @Test
    void anInputThatCouldNotBeForwardedIsRefused() {
        assertThat(mon.command(mon.admin, "{\"prefix\":\"status\"}", Bytes.zeros(33 << 20))
                        .result())
                .isEqualTo(-Errno.EFBIG);
    }

    @Test
    void theSectionsOfANameDoNotCostTheSquareOfItsLength() {
        run(mon.admin, "{'prefix':'config set','who':'client.a','name':'rbd_default_pool','value':'marker'}");
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        assertThat(run(mon.admin, "{'prefix':'config get','who':'client" + ".a".repeat(10_000) + "'}")
                        .output()
                        .utf8())
                .contains("marker");
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(50 << 20);
        assertThat(run(mon.admin, "{'prefix':'config get','who':'client.ab'}")
                        .output()
                        .utf8())
                .doesNotContain("marker");
    }

    @Test
    void aSessionWithoutALoginManagesNoSnapshots() {
        run(mon.admin, "{'prefix':'osd pool create','pool':'p'}");
        long id = create(tenant("a", "profile rbd pool=p"), "");
        assertThat(remove(new FakeConnection(EntityName.client("a"), "", 9100), id, ""))
                .isEqualTo(-Errno.EPERM);
    }

    @Test
    void aKeyRemovesSomeSnapshotsAlthoughOthersHaveFilledTheQueue() {
        run(mon.admin, "{'prefix':'osd pool create','pool':'p'}");
        FakeConnection a = tenant("a", "profile rbd pool=p namespace=a");
        FakeConnection b = tenant("b", "profile rbd pool=p namespace=b");
        Encoder ranges = new Encoder().u32(10_000);
        IntStream.range(0, 10_000).forEach(i -> ranges.u64(100_000 + 2 * i).u64(1));
        IntervalSet queued = IntervalSet.CODEC.fromBytes(ranges.toBytes());
        List<Long> ids = IntStream.range(0, 201).mapToObj(i -> create(a, "")).toList();
        mon.daemon.osdmap().change(inc -> inc.putRemovedSnaps(1, queued));
        mon.reactor.settle();

        assertThat(ids.subList(0, 200)).allMatch(id -> remove(a, id, "") == 0);
        assertThat(remove(a, ids.getLast(), "")).isEqualTo(-Errno.EAGAIN);
        assertThat(remove(b, create(b, ""), "")).isZero();
    }

    @Test
    void slowReadsThatHaveWaitedForALeaseLeaveTurnsForTheLeaseAndForOtherKeys() {
        PaxosDriver paxos = mon.daemon.paxos();
        var time = new ManualReactor();
        var queue = new PaxosProposalQueue(paxos, time, List.of());
        List<Integer> reads = IntStream.range(0, 32).boxed().toList();
        List<Integer> answered = new ArrayList<>();
        paxos.restart();
        reads.forEach(read -> queue.whenReadable(EntityName.parse("client.a"), () -> {
            time.pass(Duration.ofMillis(300));
            answered.add(read);
        }));
        paxos.lead(100, 0, new TreeSet<>(List.of(0)), 1);
        mon.reactor.settle();

        queue.readable();
        queue.readable();
        assertThat(answered).containsExactly(0);

        List<Integer> answeredBeforeOther = new ArrayList<>();
        queue.whenReadable(EntityName.parse("client.b"), () -> answeredBeforeOther.addAll(answered));
        time.pass(Duration.ofSeconds(11));
        assertThat(answered).isEqualTo(reads);
        assertThat(answeredBeforeOther).containsExactly(0, 1);
    }

    @Test
    void aRequestForOldMapsTakesItsTurnAmongTheReadsAfterAnElection() {
        FakeConnection a = tenant("a", "allow r");
        mon.daemon.paxos().restart();
        mon.monitor.dispatch(a, new MonGetOsdMap(0, 1, 1, 0, 0));
        assertThat(a.sent(OsdMapMessage.class)).isEmpty();

        mon.daemon.paxos().lead(100, 0, new TreeSet<>(List.of(0)), 1);
        mon.reactor.settle();
        assertThat(a.last(OsdMapMessage.class).fulls()).containsOnlyKeys(1);
    }

    @Test
    void anOsdThatDoesNotReadGetsNoMoreMapsForItsRequests() {
        FakeConnection osd = mon.bootOsd(0);
        osd.sent.clear();
        osd.undeliveredBytesOfAMessage = 1 << 30;
        for (int i = 0; i < 3; i++) {
            mon.monitor.dispatch(osd, new OsdFull(1, 1, 0));
            mon.reactor.settle();
        }

        assertThat(osd.sent(OsdMapMessage.class)).hasSize(1);
        assertThat(osd.last(OsdMapMessage.class).incrementals().values())
                .isNotEmpty()
                .noneMatch(Bytes::isEmpty);
    }

    @Test
    void anUpThruRequestThatANewerOneReplacesInTheOverflowIsFinished() {
        var refusing = new PaxosProposalQueue(mon.daemon.paxos(), mon.reactor, List.of());
        var handler = new OsdMessageHandler(
                mon.daemon.osdmap(), refusing, mon.daemon.log(), mon.reactor.clock(), mon.managerConfig());
        FakeConnection osd = mon.bootOsd(0);
        AuthenticatedPeer peer = Objects.requireNonNull(osd.authenticated());
        List<Integer> finished = new ArrayList<>();
        for (int want : List.of(1, 2)) {
            var routed = new ForwardedConnection(
                    peer, osd.peerId(), osd.peerAddrs(), osd.socketAddr(), 0, _ -> finished.add(want));
            handler.dispatch(new MonSession(routed, peer, MonCaps.ALL), new OsdAlive(want, want), () -> {});
        }

        assertThat(finished).containsExactly(1);
    }

    @Test
    void aClientGetsALongHistoryOfMapsOnlyAsFastAsItReads() {
        for (int i = 0; i < 50; i++) {
            run(mon.admin, "{'prefix':'osd blocklist','blocklistop':'add','addr':'1.2.3.4:0/" + i + "'}");
        }
        int newest = mon.daemon.osdmap().map().epoch();
        FakeConnection a = tenant("a", "allow r");
        a.undeliveredBytesOfAMessage = 1 << 30;
        mon.monitor.dispatch(a, new MonSubscribe(Map.of("osdmap", new MonSubscribe.Item(1, true)), ""));
        mon.pass(Duration.ofSeconds(6));
        assertThat(a.sent(OsdMapMessage.class)).hasSize(1);

        a.undeliveredBytesOfAMessage = 0;
        mon.pass(Duration.ofSeconds(12));
        assertThat(a.sent(OsdMapMessage.class).stream().flatMap(m -> m.incrementals().keySet().stream()))
                .containsExactlyElementsOf(
                        IntStream.rangeClosed(1, newest).boxed().toList());
    }
}
