package io.spirula.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.support.Tier;
import io.spirula.librados.ReadOperation;
import io.spirula.librados.WriteOperation;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.format.OldGatewaysException;
import io.spirula.rgw.store.rados.GatewayPools;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens stores of earlier releases. The operator's client sends what a gateway of such a release would. */
@Tag(Tier.CI)
class StoreUpgradeTest extends GatewayStoreScenario {
    private static final String TABLE = "bucket.1";
    private static final String ROOT = GatewayMetadata.ROOT;
    private static final CellAddress CELL = new CellAddress(TableSection.CURRENT);
    private static final CellAddress SETTING = new CellAddress(TableSection.SETTING, Bytes.of("name"));
    private static final Bytes OLD = Bytes.of("setting.old");
    private static final Bytes RECORD = Bytes.of("format/0.3");
    private static final Bytes MARK_0_2 = Bytes.of("<format 0.2>");

    /** Makes the store one of release 0.1, with one entry in each table. */
    private void createOldStore() {
        createOldTable(GatewayPools.META, ROOT);
        createOldTable(GatewayPools.INDEX, TABLE);
        StoreUser loader = new StoreUser();
        get(loader.store.table(TABLE).commit(new RowCompareAndSet(OLD).put(CELL, Bytes.zeros(1000))));
        get(loader.store.table(ROOT).commit(new RowCompareAndSet(OLD).put(SETTING, OLD)));
        get(loader.store.metadataCopy().discard());
        loader.host.crash();
        createOldTable(GatewayPools.META, ROOT);
        createOldTable(GatewayPools.INDEX, TABLE);
        get(pool(CONTROL).operate(NOTICES, new WriteOperation().create(false).removeOmap(List.of(RECORD))));
    }

    /** Makes the store one of release 0.2, or one of 0.1 that was finalized, and written since. */
    private void createFinalizedStore() {
        createOldStore();
        get(pool(GatewayPools.META).setOmap(Bytes.of("table." + ROOT), finalizedShard(ROOT)));
        get(pool(GatewayPools.INDEX).setOmap(Bytes.of("table." + TABLE), finalizedShard(TABLE)));
        get(pool(CONTROL).setOmap(NOTICES, Map.of(Bytes.of("format/0.2"), Bytes.of("0.2"))));
    }

    private void createStoreOf(String release) {
        if (release.equals("0.1")) {
            createOldStore();
        } else {
            createFinalizedStore();
        }
    }

    private static Map<Bytes, Bytes> finalizedShard(String table) {
        var state = OLD_SHARD.entrySet().iterator().next();
        List<Bytes> parts = List.of(state.getValue(), MARK_0_2);
        return Map.of(state.getKey(), Bytes.concat(table.equals(ROOT) ? parts.reversed() : parts));
    }

    private boolean insert(StoreUser by, String row) {
        return get(
                by.store.table(TABLE).commit(new RowCompareAndSet(Bytes.of(row)).replace(CELL, null, Bytes.of(row))));
    }

    private boolean acceptsOldWriter(String pool, String table) {
        return Stream.of(OLD_SHARD, finalizedShard(table))
                .anyMatch(state -> get(pool(pool)
                        .operate(
                                Bytes.of("table." + table),
                                new WriteOperation().compareOmap(state).setOmap(state))
                        .handle((_, error) -> error == null)));
    }

    private boolean isRecorded() {
        ReadOperation read = new ReadOperation();
        var keys = read.omap(Bytes.EMPTY, RECORD, 1);
        return !get(pool(CONTROL).operate(NOTICES, read)).get(keys).entries().isEmpty();
    }

    private void assertUpgraded(StoreUser user) {
        assertThat(acceptsOldWriter(GatewayPools.META, ROOT)).isFalse();
        assertThat(isRecorded()).isTrue();
        assertThat(get(user.store.table(ROOT).read(OLD, List.of(SETTING)))).containsEntry(SETTING, OLD);
        assertThat(get(user.store.table(TABLE).read(OLD, List.of(CELL)))).containsEntry(CELL, Bytes.zeros(1000));
    }

    @Test
    void aNewStoreRefusesOldWriters() {
        assertThat(new Gateway().store.isUpgradePending()).isFalse();
        assertThat(acceptsOldWriter(GatewayPools.META, ROOT)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.1", "0.2"})
    void theFirstGatewayFencesOldWritersAndAReaderDoesNot(String release) {
        createStoreOf(release);
        StoreUser reader = new StoreUser();
        get(reader.store.table(ROOT).read(OLD, List.of(SETTING)));
        assertThat(reader.store.isUpgradePending()).isTrue();
        assertThat(acceptsOldWriter(GatewayPools.META, ROOT)).isTrue();

        Gateway gateway = new Gateway();

        assertUpgraded(gateway);
        assertThat(insert(gateway, "a")).isTrue();
        assertThat(insert(gateway, "a")).isFalse();
        assertThat(acceptsOldWriter(GatewayPools.INDEX, TABLE)).isFalse();
    }

    @Test
    void aRunningGatewayOfRelease01IsNamedAndNothingChanges() {
        createOldStore();
        get(pool(CONTROL).watch(NOTICES, _ -> {}));

        assertThatThrownBy(Gateway::new)
                .hasMessageContainingAll("client." + operator.instanceId() + " at ", "by way of release 0.2");
        assertThat(acceptsOldWriter(GatewayPools.META, ROOT)).isTrue();
        assertThat(isRecorded()).isFalse();
    }

    @Test
    void nothingChangesUntilTheLastGatewayOfRelease02HasStopped() {
        createFinalizedStore();
        List<Bytes> notices = new ArrayList<>();
        var watch = get(pool(CONTROL).watch(NOTICES, notification -> {
            notices.add(notification.payload());
            notification.acknowledge(Bytes.of("0.2"));
        }));
        StoreUser waiting = new StoreUser();
        StoreUser otherReactor = new StoreUser();

        assertThatThrownBy(() -> get(waiting.store.createTable(ROOT)))
                .hasCauseInstanceOf(OldGatewaysException.class)
                .hasMessageContainingAll("release 0.2", "client." + operator.instanceId() + " at ", "upgrade or stop");
        assertThatThrownBy(() -> insert(otherReactor, "a")).hasCauseInstanceOf(OldGatewaysException.class);
        assertThat(acceptsOldWriter(GatewayPools.META, ROOT)).isTrue();
        assertThat(acceptsOldWriter(GatewayPools.INDEX, TABLE)).isTrue();
        assertThat(isRecorded()).isFalse();
        assertThat(notices).as("an empty notice would clear its cache").doesNotContain(Bytes.EMPTY);

        get(watch.closeAsync());
        get(waiting.store.createTable(ROOT));

        assertUpgraded(waiting);
        get(pool(CONTROL).watch(NOTICES, notification -> notification.acknowledge(Bytes.of("0.2"))));
        assertThat(insert(otherReactor, "a"))
                .as("a fenced gateway blocks nobody")
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.1", "0.2"})
    void aWriteSucceedsAlthoughAnotherGatewayHasReplacedTheMark(String release) {
        createStoreOf(release);
        Gateway slow = new Gateway();
        get(slow.store.table(TABLE).read(OLD, List.of(CELL)));

        assertThat(insert(new Gateway(), "a")).isTrue();

        assertThat(insert(slow, "b")).isTrue();
        assertThat(insert(slow, "a")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.1", "0.2"})
    void aShardIsRemovedWhoseMarkWasNeverRead(String release) {
        createStoreOf(release);

        get(new Gateway().store.dropTable(TABLE));

        assertThat(names(pool(GatewayPools.INDEX))).doesNotContain("table." + TABLE);
    }

    @Test
    void theNextGatewayCompletesAnUpgradeThatACrashHasInterrupted() {
        boolean died = true;
        for (int events = 0; died; events += 8) {
            createOldStore();
            StoreUser first = new StoreUser();
            died = first.diesDuring(first.store.createTable(ROOT), events);
            StoreUser next = new StoreUser();
            boolean isOpenToOldGateways = acceptsOldWriter(GatewayPools.META, ROOT);
            assertThat(next.store.isUpgradePending()).isEqualTo(isOpenToOldGateways);
            assertThat(isOpenToOldGateways && (isRecorded() || !died)).isFalse();

            get(next.store.createTable(ROOT));

            assertUpgraded(next);
            next.host.crash();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10, 25, 50})
    void severalGatewaysOpenTheStoreAtOnce(int eventsBetween) {
        createOldStore();
        List<StoreUser> users = List.of(new StoreUser(), new StoreUser(), new StoreUser());
        List<CompletableFuture<Boolean>> writes = new ArrayList<>();
        for (StoreUser user : users) {
            RowCompareAndSet change =
                    new RowCompareAndSet(Bytes.of("setting." + writes.size())).replace(SETTING, null, OLD);
            writes.add(user.store
                    .createTable(ROOT)
                    .thenCompose(_ -> user.store.table(ROOT).commit(change)));
            IntStream.range(0, eventsBetween).forEach(_ -> simulation.step());
        }

        assertThat(writes).allMatch(this::get);
        users.forEach(this::assertUpgraded);
    }

    @ParameterizedTest
    @CsvSource({"meta, control", "control, log", "meta, log"})
    void aStoreThatHasLostPoolsIsNotTakenForANewOrAnOldOne(String one, String other) {
        createOldStore();
        insert(new Gateway(), "a");
        lose("default.rgw." + one, "default.rgw." + other);

        assertThat(new StoreUser().store.wasEmpty()).isFalse();
        assertThat(new StoreUser().store.isUpgradePending()).isFalse();
    }

    @Test
    void aNewerFormatIsRefused() {
        get(pool(CONTROL).setOmap(NOTICES, Map.of(Bytes.of("format/0.9"), Bytes.of("0.9"))));

        assertThatThrownBy(StoreUser::new).hasMessageContainingAll("format 0.9", "up to 0.3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.1", "0.2"})
    void aFullPoolAcceptsADeletionFromAShardOfAnEarlierRelease(String release) {
        createStoreOf(release);
        Table table = new Gateway().store.table(TABLE);
        fill(GatewayPools.INDEX, Bytes.of("table." + TABLE));

        assertThat(get(table.commit(new RowCompareAndSet(OLD).remove(CELL)))).isTrue();
        command("osd pool set-quota", "pool", GatewayPools.INDEX, "field", "max_bytes", "val", "0");
        assertThat(acceptsOldWriter(GatewayPools.INDEX, TABLE)).isFalse();
    }

    @Test
    void aGatewayStartsOnAnOldStoreWithoutSpaceForTheRecord() {
        createOldStore();
        fill(CONTROL, NOTICES);

        assertThat(insert(new Gateway(), "a")).isTrue();
        assertThat(acceptsOldWriter(GatewayPools.META, ROOT)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.1", "0.2"})
    void noGatewayStartsWithoutSpaceForTheMark(String release) {
        createStoreOf(release);
        fill(GatewayPools.META, Bytes.of("table." + ROOT));

        assertThatThrownBy(Gateway::new)
                .hasCauseInstanceOf(StoreException.Full.class)
                .hasMessageContainingAll(GatewayPools.META, "quota", "full ratio");
        command("osd pool set-quota", "pool", GatewayPools.META, "field", "max_bytes", "val", "0");
        assertThat(acceptsOldWriter(GatewayPools.META, ROOT)).isTrue();
        assertUpgraded(new Gateway());
    }
}
