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
import io.spirula.rgw.store.rados.GatewayPools;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens stores that were never finalized. The operator's client sends what a gateway of an earlier release would. */
@Tag(Tier.CI)
class StoreUpgradeTest extends GatewayStoreScenario {
    private static final String TABLE = "bucket.1";
    private static final String ROOT = GatewayMetadata.ROOT;
    private static final CellAddress CELL = new CellAddress(TableSection.CURRENT);
    private static final CellAddress SETTING = new CellAddress(TableSection.SETTING, Bytes.of("name"));
    private static final Bytes OLD = Bytes.of("setting.old");
    private static final Bytes RECORD = Bytes.of("format/0.2");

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

    private boolean insert(StoreUser by, String row) {
        return get(
                by.store.table(TABLE).commit(new RowCompareAndSet(Bytes.of(row)).replace(CELL, null, Bytes.of(row))));
    }

    private boolean acceptsOldWriter(String pool, String table) {
        return get(pool(pool)
                .operate(
                        Bytes.of("table." + table),
                        new WriteOperation().compareOmap(OLD_SHARD).setOmap(OLD_SHARD))
                .handle((_, error) -> error == null));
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

    @Test
    void theFirstGatewayFencesOldWritersAndAReaderDoesNot() {
        createOldStore();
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
    void aRunningGatewayOfRelease02IsToldToDropItsCache() {
        createOldStore();
        get(pool(CONTROL).setOmap(NOTICES, Map.of(Bytes.of("format/0.1"), Bytes.of("0.1"))));
        List<Bytes> notices = new ArrayList<>();
        get(pool(CONTROL).watch(NOTICES, notification -> {
            notices.add(notification.payload());
            notification.acknowledge(Bytes.of("0.2"));
        }));

        assertUpgraded(new Gateway());
        assertThat(notices).startsWith(Bytes.EMPTY, Bytes.EMPTY);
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

        assertThatThrownBy(StoreUser::new).hasMessageContainingAll("format 0.9", "up to 0.2");
    }

    @Test
    void aFullPoolAcceptsADeletionFromAShardWithoutAMark() {
        createOldStore();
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

    @Test
    void noGatewayStartsWithoutSpaceForTheMark() {
        createOldStore();
        fill(GatewayPools.META, Bytes.of("table." + ROOT));

        assertThatThrownBy(Gateway::new)
                .hasCauseInstanceOf(StoreException.Full.class)
                .hasMessageContainingAll(GatewayPools.META, "quota", "full ratio");
        command("osd pool set-quota", "pool", GatewayPools.META, "field", "max_bytes", "val", "0");
        assertThat(acceptsOldWriter(GatewayPools.META, ROOT)).isTrue();
        assertUpgraded(new Gateway());
    }
}
