package io.spirula.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.support.Tier;
import io.spirula.librados.WriteOperation;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreFormat;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.rados.GatewayPools;
import io.spirula.rgw.store.rados.RadosStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the finalization of an upgrade. The operator's client sends what a gateway of release 0.1 would send. */
@Tag(Tier.CI)
class StoreUpgradeTest extends GatewayStoreScenario {
    private static final String TABLE = "bucket.1";
    private static final CellAddress CELL = new CellAddress(TableSection.CURRENT);

    private Gateway onOldStore() {
        get(RadosStore.create(operator, StoreFormat.V0_1));
        Gateway gateway = new Gateway();
        get(gateway.store.createTable(TABLE));
        return gateway;
    }

    private boolean insert(StoreUser by, String row) {
        return get(
                by.store.table(TABLE).commit(new RowCompareAndSet(Bytes.of(row)).replace(CELL, null, Bytes.of(row))));
    }

    private boolean acceptsOldWriter(String pool, String table) {
        Map<Bytes, Bytes> open = Map.of(Bytes.of("\0s"), Bytes.ofHex("01000000"));
        return get(pool(pool)
                .operate(
                        Bytes.of("table." + table),
                        new WriteOperation().compareOmap(open).setOmap(open))
                .handle((_, error) -> error == null));
    }

    @Test
    void aNewStoreRefusesOldWriters() {
        assertThat(new Gateway().store.format()).isEqualTo(StoreFormat.V0_2);
        assertThat(acceptsOldWriter(GatewayPools.META, "root")).isFalse();
    }

    @Test
    void oldWritersAreFencedAndNewGatewaysFollow() {
        Gateway busy = onOldStore();
        Gateway idle = new Gateway();
        idle.layer.enableCache();
        assertThat(insert(busy, "a")).isTrue();
        assertThat(insert(busy, "a")).isFalse();
        assertThat(acceptsOldWriter(GatewayPools.META, "root")).isTrue();
        assertThat(acceptsOldWriter(GatewayPools.INDEX, TABLE)).isTrue();

        StoreUser admin = new StoreUser();
        get(admin.store.finalizeUpgrade());
        assertThat(insert(admin, "b")).isTrue();
        assertThat(busy.store.format()).isEqualTo(StoreFormat.V0_1);
        assertThat(insert(busy, "c")).isTrue();

        assertThat(busy.store.format()).isEqualTo(StoreFormat.V0_2);
        assertThat(acceptsOldWriter(GatewayPools.META, "root")).isFalse();
        assertThat(acceptsOldWriter(GatewayPools.INDEX, TABLE)).isFalse();
        simulation.runFor(Duration.ofSeconds(3));
        assertThat(idle.store.format()).isEqualTo(StoreFormat.V0_2);
        get(admin.store.finalizeUpgrade());
    }

    @Test
    void aRunningOldGatewayIsNamed() {
        Gateway gateway = onOldStore();
        get(pool(CONTROL).watch(NOTICES, _ -> {}));

        assertThatThrownBy(() -> get(gateway.store.finalizeUpgrade()))
                .hasMessageContaining("client." + operator.instanceId() + " at ");
        assertThat(new StoreUser().store.format()).isEqualTo(StoreFormat.V0_1);
    }

    @Test
    void noGatewayWritesTheNewFormatWhileOldOnesCanStart() {
        onOldStore();
        boolean died = true;
        for (int events = 0; died; events += 4) {
            StoreUser admin = new StoreUser();
            died = admin.diesDuring(admin.store.finalizeUpgrade(), events);
            assertThat(new StoreUser().store.format() == StoreFormat.V0_1)
                    .isEqualTo(acceptsOldWriter(GatewayPools.META, "root"));
        }
        assertThat(new StoreUser().store.format()).isEqualTo(StoreFormat.V0_2);
    }

    @ParameterizedTest
    @CsvSource({
        "V0_1, meta, buckets.index",
        "V0_1, meta, control",
        "V0_1, control, buckets.index",
        "V0_2, meta, control",
        "V0_2, control, log",
        "V0_2, meta, log"
    })
    void theFormatSurvivesTheLossOfPools(StoreFormat format, String one, String other) {
        Gateway gateway = onOldStore();
        if (format == StoreFormat.V0_2) {
            get(gateway.store.finalizeUpgrade());
        }
        insert(gateway, "a");
        lose("default.rgw." + one, "default.rgw." + other);

        assertThat(new StoreUser().store.format()).isEqualTo(format);
    }

    @Test
    void aNewerFormatIsRefused() {
        get(pool(CONTROL).setOmap(NOTICES, Map.of(Bytes.of("format/0.9"), Bytes.of("0.9"))));

        assertThatThrownBy(StoreUser::new).hasMessageContainingAll("format 0.9", "up to 0.2");
    }

    @Test
    void aFullPoolAcceptsADeletionFromAShardWithoutAMark() {
        Gateway gateway = onOldStore();
        Table table = gateway.store.table(TABLE);
        get(table.commit(new RowCompareAndSet(Bytes.of("a")).put(CELL, Bytes.zeros(1000))));
        get(gateway.store.finalizeUpgrade());
        fill(GatewayPools.INDEX, Bytes.of("table." + TABLE));

        assertThat(get(table.commit(new RowCompareAndSet(Bytes.of("a")).remove(CELL))))
                .isTrue();
        command("osd pool set-quota", "pool", GatewayPools.INDEX, "field", "max_bytes", "val", "0");
        assertThat(acceptsOldWriter(GatewayPools.INDEX, TABLE)).isFalse();
    }

    @Test
    void aGatewayStartsOnAnOldStoreWithoutSpaceForTheRecord() {
        onOldStore();
        get(pool(CONTROL).operate(NOTICES, new WriteOperation().removeOmap(List.of(Bytes.of("format/0.1")))));
        fill(CONTROL, NOTICES);

        assertThat(new Gateway().store.format()).isEqualTo(StoreFormat.V0_1);
    }
}
