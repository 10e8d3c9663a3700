package io.spirula.osd.pg;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.auth.caps.OsdCaps;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.maps.ObjectLocator;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.message.Message;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.ObjectOpArgs;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.message.osd.OsdSpace;
import io.spirula.common.message.pg.OsdPgCreate2;
import io.spirula.common.message.pg.OsdRepOp;
import io.spirula.common.msgr.RequestCostAccount;
import io.spirula.common.pg.ReqId;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.client.ClientOp;
import io.spirula.osd.op.OpLimits;
import io.spirula.osd.pgcore.OsdFullState;
import io.spirula.osd.pgcore.SpaceRequirement;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectChangeCodec;
import io.spirula.osd.store.OmapPairs;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what a client's request may access and use. */
class ClientAccessTest {
    private final ThreeOsdCluster cluster = new ThreeOsdCluster();
    private final ThreeOsdCluster.Client client = new ThreeOsdCluster.Client();
    private final long pool = cluster.map.pools().firstKey();
    private final ShardPgId pg = ShardPgId.replica(new PgId(pool, 0));
    private final ObjectId object = ObjectId.head(pool, Bytes.of("own"), Bytes.EMPTY, Bytes.of("my.object"), 0);

    @BeforeEach
    void createThePgAndASecondPool() {
        cluster.primary(pg)
                .pgs
                .create(new OsdPgCreate2(2, Map.of(pg, new OsdPgCreate2.CreationStamp(2, Instant.EPOCH)), Map.of()));
        cluster.settle();
        var pools = new TreeMap<>(cluster.map.pools());
        pools.put(pool + 1, pools.firstEntry().getValue());
        cluster.next(cluster.map.toBuilder().pools(pools).poolNames(new TreeMap<>(Map.of(pool, "a", pool + 1, "b"))));
    }

    private int result(ObjectOp... ops) {
        return result(object, 0, SnapContext.EMPTY, ops);
    }

    private int result(ObjectId target, int flags, SnapContext snaps, ObjectOp... ops) {
        long tid = client.answers.size() + 1L;
        cluster.primary(pg)
                .pgs
                .handle(
                        client,
                        new OsdOp(
                                tid,
                                pg,
                                cluster.map.epoch(),
                                flags,
                                ReqId.NONE,
                                0,
                                Instant.EPOCH,
                                target,
                                List.of(ops),
                                snaps,
                                0,
                                0));
        cluster.settle();
        return ((OsdOpReply) client.answers.getLast()).result();
    }

    private static ObjectOp copy(OsdOpCode code, ObjectLocator place, String name) {
        Bytes input = new Encoder().string(name).put(ObjectLocator.CODEC, place).toBytes();
        return new ObjectOp(code, new ObjectOpArgs.CopyFrom(ObjectId.HEAD, 0, 0, 0), input);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            allow rw pool=a                 | 0 | own   | x    | true
            allow w pool=a                  | 0 | own   | x    | false
            allow rw pool=a                 | 1 | own   | x    | false
            allow rw pool=a                 | 2 | own   | x    | false
            allow w pool=a, allow r pool=b  | 1 | own   | x    | true
            allow r pool=a, allow rw pool=b | 1 | own   | x    | false
            allow rw namespace=own          | 0 | own   | x    | true
            allow rw namespace=own          | 0 | other | x    | false
            allow rw object_prefix my.      | 0 | own   | my.x | true
            allow rw object_prefix my.      | 0 | own   | x    | false
            """)
    void aCopyNeedsTheRightToReadItsSource(
            String caps, int poolOffset, String namespace, String name, boolean allowed) {
        client.caps = OsdCaps.of(caps, null);
        ObjectLocator place = ObjectLocator.of(pool + poolOffset, Bytes.of(namespace), Bytes.EMPTY);

        for (OsdOpCode code : List.of(OsdOpCode.COPY_FROM, OsdOpCode.COPY_FROM2)) {
            assertThat(result(copy(code, place, name))).isEqualTo(allowed ? -Errno.ENOENT : -Errno.EPERM);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "allow r pool=a, true, true",
        "allow r namespace=own, true, false",
        "allow r object_prefix my., false, false"
    })
    void aListingNeedsTheRightToReadAllThatItCovers(String caps, boolean objects, boolean scrubErrors) {
        client.caps = OsdCaps.of(caps, null);
        var list = new ObjectOp(OsdOpCode.PGNLS, new ObjectOpArgs.PgList(1, 0), ObjectId.CODEC.toBytes(object));

        assertThat(result(list) != -Errno.EPERM).isEqualTo(objects);
        assertThat(result(new ObjectOp(OsdOpCode.SCRUBLS)) != -Errno.EPERM).isEqualTo(scrubErrors);
    }

    @Test
    void aRequestHasTheIdOfItsSenderWhicheverItStates() {
        ReqId stated = new ReqId(new EntityId(EntityType.CLIENT, 1), 2, 0);
        OsdOp request = new OsdOp(7, pg, 2, 0, stated, 0, Instant.EPOCH, object, List.of(), SnapContext.EMPTY, 0, 0);

        assertThat(new ClientOp(client, request, cluster.primary(pg).clock(), OpLimits.DEFAULT).reqid())
                .isEqualTo(new ReqId(client.peerId(), 7, 0));
    }

    @Test
    void dataThatTheOsdGeneratesCountsAsTheClientsMemory() {
        result(copy(OsdOpCode.COPY_FROM, ObjectLocator.of(pool, Bytes.EMPTY, Bytes.EMPTY), "source"));
        assertThat(client.lastReservedBytes).isEqualTo(4 << 20);

        result(new ObjectOp(OsdOpCode.WRITESAME, new ObjectOpArgs.WriteSame(0, 5000, 1), Bytes.of("x")));
        assertThat(client.lastReservedBytes).isEqualTo(5000);
        assertThat(client.held).isZero();
    }

    @Test
    void aLocatorKeyThatEqualsTheNameIsNoOtherObject() {
        assertThat(new ObjectId(pool, object.namespace(), object.name(), object.name(), ObjectId.HEAD, 0, false))
                .isEqualTo(object);
    }

    @Test
    void theIdsOfHeadAndSnapdirAreNoSnapshots() {
        assertThat(List.of(ObjectId.HEAD, ObjectId.SNAPDIR)).noneMatch(id -> new SnapContext(id, List.of()).isValid());
    }

    @Test
    void aRequestHasOneListingOrSomeThousandOtherOperations() {
        var list = new ObjectOp(OsdOpCode.PGNLS, new ObjectOpArgs.PgList(1, 0), ObjectId.CODEC.toBytes(object));
        assertThat(result(list, list)).isEqualTo(-Errno.EMSGSIZE);
        assertThat(result(
                        Collections.nCopies(4097, new ObjectOp(OsdOpCode.STAT)).toArray(ObjectOp[]::new)))
                .isEqualTo(-Errno.EMSGSIZE);
    }

    @Test
    void aDeniedRequestIsAudited() {
        client.caps = OsdCaps.of("allow r", null);
        result(new ObjectOp(OsdOpCode.CREATE));
        assertThat(cluster.clusterLog).anyMatch(line -> line.contains("access denied") && line.contains("my.object"));
    }

    @Test
    void theBlocklistJudgesTheSocketsAddressToo() {
        client.socket = EntityAddr.msgr2("192.0.2.1", 1234, 0);
        var listed = new TreeMap<>(cluster.map.blocklist());
        listed.put(client.socket.withKind(EntityAddr.Kind.ANY).withPort(0), Instant.EPOCH);
        cluster.next(cluster.map.toBuilder().blocklist(listed));
        assertThat(result(new ObjectOp(OsdOpCode.STAT))).isEqualTo(-Errno.ESHUTDOWN);
        assertThat(result(new ObjectOp(OsdOpCode.SCRUBLS))).isEqualTo(-Errno.ESHUTDOWN);
    }

    @ParameterizedTest
    @CsvSource({"'', rbd_info, true", "own, rbd_header.1, true", "other, rbd_header.1, false"})
    void theProfileRbdReadsNoMetadataOfOtherNamespaces(String namespace, String name, boolean allowed) {
        var needs = new OsdCaps.RequiredPermissions(
                false, false, List.of(new OsdCaps.ClassMethodCall("rbd", "metadata_list", true, false, true)));
        assertThat(OsdCaps.of("profile rbd pool=a namespace=own", null)
                        .allows(new OsdCaps.TargetObject("a", namespace, Map.of(), name), needs))
                .isEqualTo(allowed);
    }

    @Test
    void aWriteThatWaitsForItsTurnIsNotOvertaken() {
        List<Runnable> waiting = new ArrayList<>();
        client.cost = new RequestCostAccount() {
            @Override
            public boolean mayProceed(Runnable resume) {
                waiting.add(resume);
                return waiting.size() > 1;
            }
        };
        cluster.ask(client, cluster.map.epoch(), pg, object, 1, 0, new ObjectOp(OsdOpCode.OMAPSETHEADER));
        cluster.ask(client, cluster.map.epoch(), pg, object, 2, 0, new ObjectOp(OsdOpCode.CREATE));
        cluster.settle();
        assertThat(client.answers).isEmpty();
        waiting.getFirst().run();
        cluster.settle();
        assertThat(client.answers).map(Message::tid).containsExactly(1L, 2L);
    }

    @Test
    void aLookupOfManyKeysLetsOtherClientsRunBetweenItsSlicesAndSeesOneVersion() {
        Map<Bytes, Bytes> pairs = new TreeMap<>();
        LongStream.range(0, 2000).forEach(i -> pairs.put(Bytes.of("key" + i), Bytes.of("value" + i)));
        Bytes encoded = OmapPairs.of(pairs).encoded();
        ThreeOsdCluster.Client other = new ThreeOsdCluster.Client();
        cluster.ask(other, cluster.map.epoch(), pg, object, 1, 0, new ObjectOp(OsdOpCode.OMAPSETVALS, encoded));
        cluster.settle();
        List<Runnable> waiting = new ArrayList<>();
        int[] steps = {0};
        client.cost = new RequestCostAccount() {
            @Override
            public boolean mayProceed(Runnable resume) {
                return ++steps[0] != 5 || !waiting.add(resume);
            }
        };
        Bytes keys = new Encoder()
                .list(List.copyOf(pairs.keySet()).reversed(), (key, out) -> out.bytes(key))
                .toBytes();

        cluster.ask(client, cluster.map.epoch(), pg, object, 2, 0, new ObjectOp(OsdOpCode.OMAPGETVALSBYKEYS, keys));
        cluster.ask(other, cluster.map.epoch(), pg, object, 3, 0, new ObjectOp(OsdOpCode.OMAPCLEAR));
        cluster.settle();
        assertThat(client.answers).isEmpty();
        waiting.getFirst().run();
        cluster.settle();

        assertThat(((OsdOpReply) client.answers.getFirst()).ops().getFirst().output())
                .isEqualTo(encoded);
        assertThat(other.answers).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"40, true", "2000, false"})
    void anObjectWithALongNameHasFewerSnapshots(int nameBytes, boolean fits) {
        ObjectId named = ObjectId.head(pool, Bytes.EMPTY, Bytes.EMPTY, Bytes.of("n".repeat(nameBytes)), 0);
        assertThat(List.of(0L, 1500L, 3000L))
                .map(last -> new SnapContext(
                        last, LongStream.rangeClosed(1, last).boxed().toList().reversed()))
                .map(snaps -> result(named, 0, snaps, new ObjectOp(OsdOpCode.CREATE)))
                .containsExactly(0, 0, fits ? 0 : -Errno.EFBIG);
    }

    @ParameterizedTest
    @CsvSource({"allow rw, false", "allow *, true"})
    void onlyATrustedKeyForcesAWriteIntoAFullPool(String caps, boolean allowed) {
        setPoolFull(true);
        client.caps = OsdCaps.of(caps, null);
        int flags = OsdOp.FLAG_FULL_FORCE | OsdOp.FLAG_FULL_TRY;
        assertThat(result(object, flags, SnapContext.EMPTY, new ObjectOp(OsdOpCode.CREATE)))
                .isEqualTo(allowed ? 0 : -Errno.ENOSPC);
    }

    @Test
    void aForcedWriteThatAFullPoolRefusesIsAnsweredBecauseNoClientWouldRepeatIt() {
        setPoolFull(true);
        client.caps = OsdCaps.of("allow rw", null);
        assertThat(result(object, OsdOp.FLAG_FULL_FORCE, SnapContext.EMPTY, writeAt(0, 1)))
                .isEqualTo(-Errno.ENOSPC);
    }

    @Test
    void aRemovalDoesNotOvertakeAWriteThatWaitedForSpaceUntilThePoolWasFull() {
        assertThat(result(writeAt(0, 1))).isZero();
        client.answers.clear();
        SpaceRequirement inFlight = new SpaceRequirement(1L << 40, 0, 0);
        cluster.primary(pg).space.begin(inFlight);
        cluster.ask(client, cluster.map.epoch(), pg, object, 2, 0, writeAt(1, 1));
        cluster.ask(client, cluster.map.epoch(), pg, object, 3, 0, new ObjectOp(OsdOpCode.DELETE));
        cluster.settle();
        assertThat(client.answers).isEmpty();

        setPoolFull(true);
        cluster.primary(pg).space.end(inFlight);
        cluster.settle();

        assertThat(client.answers).as("the client repeats both, in order").isEmpty();
    }

    private void setPoolFull(boolean full) {
        var pools = new TreeMap<>(cluster.map.pools());
        pools.computeIfPresent(
                pool, (_, old) -> old.toBuilder().flag(PoolFlag.FULL, full).build());
        cluster.next(cluster.map.toBuilder().pools(pools));
    }

    private int tryWhileFull(ObjectOp op) {
        return result(object, OsdOp.FLAG_FULL_TRY, SnapContext.EMPTY, op);
    }

    private static ObjectOp setPair(int key, int valueBytes) {
        Bytes pairs = OmapPairs.of(Map.of(Bytes.of("k" + key), Bytes.zeros(valueBytes)))
                .encoded();
        return new ObjectOp(OsdOpCode.OMAPSETVALS, pairs);
    }

    private static ObjectOp writeAt(long offset, int length) {
        return new ObjectOp(OsdOpCode.WRITE, new ObjectOpArgs.Extent(offset, length, 0, 0), Bytes.zeros(length));
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true", "false, true"})
    void omapsAndHolesTakeOnlyAFewMegabytesWhileThereIsNoSpace(boolean omap, boolean failsafe) {
        client.caps = OsdCaps.of("allow rw", null);
        assertThat(result(writeAt(64 << 20, 1))).isZero();
        setPoolFull(!failsafe);
        cluster.fullness = failsafe ? OsdFullState.FAILSAFE : OsdFullState.NONE;
        assertThat(List.of(0, 1, 2))
                .map(i -> tryWhileFull(omap ? setPair(i, 1_500_000) : writeAt(i << 21, 1_500_000)))
                .containsExactly(0, 0, -Errno.ENOSPC);
        assertThat(tryWhileFull(new ObjectOp(OsdOpCode.DELETE))).isZero();
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true", "false, true"})
    void writesThatReplaceAsMuchAsTheyStoreHaveNoLimit(boolean omap, boolean failsafe) {
        ObjectOp write = omap ? setPair(0, 1_500_000) : writeAt(0, 1_500_000);
        assertThat(result(write)).isZero();
        setPoolFull(!failsafe);
        cluster.fullness = failsafe ? OsdFullState.FAILSAFE : OsdFullState.NONE;

        assertThat(List.of(0, 1, 2, 3)).map(_ -> tryWhileFull(write)).containsOnly(0);
    }

    /** Announces this space for the primary's peers. Returns how many writes the primary sends without waiting. */
    private int writesInFlight(OsdSpace space, ObjectOp write) {
        IntStream.range(0, 3).forEach(osd -> cluster.primary(pg).space.announced(osd, space));
        client.answers.clear();
        int[] sent = {0};
        cluster.watched = message -> sent[0] += message instanceof OsdRepOp ? 1 : 0;
        cluster.arrives = message -> !(message instanceof OsdRepOp);
        for (int tid = 100; tid < 120; tid++) {
            cluster.ask(client, cluster.map.epoch(), pg, object, tid, 0, write);
        }
        cluster.settle();
        return sent[0] / 2;
    }

    @ParameterizedTest
    @CsvSource({"true, 3", "false, 20"})
    void aSmallDatabaseDeviceOfAPeerLimitsTheOmapsInFlightButNotTheData(boolean omap, int expected) {
        OsdSpace space = new OsdSpace(1L << 40, 0, 0, 3, 10_000_000, false);

        assertThat(writesInFlight(space, omap ? setPair(0, 500_000) : writeAt(0, 500_000)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"true, 2", "false, 20"})
    void aByteForCompressedDataOfAPeerCountsAsItsWholeUnit(boolean hasCompressed, int expected) {
        assertThat(result(writeAt(1 << 20, 1))).isZero();
        OsdSpace space = new OsdSpace(1_000_000, 0, 0, 3, Long.MAX_VALUE, hasCompressed);

        assertThat(writesInFlight(space, writeAt(5, 1))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"true, 8000000, false", "true, 100, true", "false, 8000000, true"})
    void bytesThatCutCompressedDataAreLimitedWhileThereIsNoSpace(boolean isCompressed, int size, boolean allowed) {
        assertThat(result(writeAt(size - 1, 1))).isZero();
        cluster.hosts.forEach(host -> host.memory.reportCompressed(isCompressed ? 1 : 0));
        setPoolFull(true);
        int last = 0;

        for (int unit = 0; unit < 65; unit++) {
            last = tryWhileFull(writeAt((unit * 65_536L + 1) % size, 1));
        }

        assertThat(last).isEqualTo(allowed ? 0 : -Errno.ENOSPC);
    }

    @ParameterizedTest
    @CsvSource({"true, 4096, false", "true, 65536, true", "false, 4096, true"})
    void zerosThatCutCompressedDataAreLimitedWhileThereIsNoSpace(boolean isCompressed, int length, boolean allowed) {
        assertThat(result(writeAt(8 << 20, 1))).isZero();
        cluster.hosts.forEach(host -> host.memory.reportCompressed(isCompressed ? 1 : 0));
        setPoolFull(true);
        int last = 0;

        for (int unit = 0; unit < 65; unit++) {
            var range = new ObjectOpArgs.Extent(unit * 65_536L, length, 0, 0);
            last = tryWhileFull(new ObjectOp(OsdOpCode.ZERO, range, Bytes.EMPTY));
        }

        assertThat(last).isEqualTo(allowed ? 0 : -Errno.ENOSPC);
    }

    @Test
    void removedPairsPayForNewOnesOnce() {
        assertThat(result(setPair(0, 3 << 20))).isZero();
        setPoolFull(true);
        assertThat(tryWhileFull(setPair(1, 3 << 20))).isZero();
        Bytes keys =
                new Encoder().list(List.of("k0", "k0"), (k, o) -> o.string(k)).toBytes();
        ObjectOp removal = new ObjectOp(OsdOpCode.OMAPRMKEYS, keys);

        assertThat(result(object, OsdOp.FLAG_FULL_TRY, SnapContext.EMPTY, removal, removal, setPair(2, 5 << 20)))
                .isEqualTo(-Errno.ENOSPC);
        assertThat(result(object, OsdOp.FLAG_FULL_TRY, SnapContext.EMPTY, removal, setPair(2, 3 << 20)))
                .isZero();
    }

    @Test
    void aChangedAllocationHintIsSentToTheReplicas() {
        List<Integer> sent = new ArrayList<>();
        cluster.watched = message -> {
            if (message instanceof OsdRepOp write) {
                Decoder in = new Decoder(write.logEntries());
                in.list(Decoder::bytes);
                for (ObjectChange change : ObjectChangeCodec.decode(in, object, write.transaction())) {
                    if (change instanceof ObjectChange.SetAllocHint hint) {
                        sent.add(hint.flags());
                    }
                }
            }
        };
        for (int flags : List.of(256, 256, 512)) {
            var hint = new ObjectOpArgs.AllocHint(0, 0, flags);
            assertThat(result(new ObjectOp(OsdOpCode.SETALLOCHINT, hint, Bytes.EMPTY)))
                    .isZero();
        }
        assertThat(sent).containsExactly(256, 256, 512, 512);
    }

    @Test
    void aSnapshotDoesNotCopyALargeOmapInAFullPool() {
        client.caps = OsdCaps.of("allow rw", null);
        assertThat(result(setPair(0, 5 << 20))).isZero();
        setPoolFull(true);
        SnapContext snapshot = new SnapContext(1, List.of(1L));
        assertThat(result(object, OsdOp.FLAG_FULL_TRY, snapshot, setPair(1, 1))).isEqualTo(-Errno.ENOSPC);
        assertThat(result(object, OsdOp.FLAG_FULL_TRY, snapshot, new ObjectOp(OsdOpCode.DELETE)))
                .isZero();
    }

    @Test
    void aPoolThatIsFullAgainHasANewReserve() {
        client.caps = OsdCaps.of("allow rw", null);
        for (int i = 0; i < 2; i++) {
            assertThat(result(new ObjectOp(OsdOpCode.CREATE))).isZero();
            setPoolFull(true);
            assertThat(tryWhileFull(setPair(i, 3 << 20))).isZero();
            setPoolFull(false);
        }
    }

    @Test
    void anOsdAtItsFailsafeRatioCreatesNoObjectBeforeThePoolIsMarkedFull() {
        cluster.fullness = OsdFullState.FAILSAFE;
        assertThat(tryWhileFull(new ObjectOp(OsdOpCode.CREATE))).isEqualTo(-Errno.ENOSPC);
    }
}
