package io.spirula.mon.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.auth.Keyring;
import io.spirula.common.maps.OsdMap;
import io.spirula.mon.backup.MonStoreBackup;
import io.spirula.mon.osdmap.OsdmapHistoryRebuilder;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.MemoryKeyValueStore;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;

/** The base of tests that restore a monitor's store from a backup and from the OSDs' maps. */
public abstract class BackupFixture<M extends TestMonitor> extends MonitorFixture<M> {
    protected static final String BACKUP = "{\"prefix\":\"mon backup\"}";

    protected final MemoryKeyValueStore made = new MemoryKeyValueStore();
    protected final MonStoreRebuilder collected = new MonStoreRebuilder(made);
    private final Function<KeyValueStore, M> restart;

    /** @param restart starts a monitor on a restored store */
    protected BackupFixture(M mon, Function<KeyValueStore, M> restart) {
        super(mon);
        this.restart = restart;
    }

    @BeforeEach
    protected void start() {
        mon.bootOsd(0);
        pool(mon, "old");
        mon.command("{\"prefix\":\"auth add\",\"entity\":\"osd.0\",\"caps\":[\"mon\",\"allow profile osd\"]}");
        mon.command("{\"prefix\":\"auth add\",\"entity\":\"client.app\",\"caps\":[\"mon\",\"allow r\"]}");
        mon.command("{\"prefix\":\"config-key set\",\"key\":\"k\",\"val\":\"v\"}");
        mon.command("{\"prefix\":\"config set\",\"who\":\"osd\",\"name\":\"osd_max_backfills\",\"value\":\"7\"}");
        collected.cluster(TestMonitor.FSID);
    }

    protected static void pool(TestMonitor at, String name) {
        assertThat(at.command("{\"prefix\":\"osd pool create\",\"pool\":\"" + name + "\",\"pg_num\":1}")
                        .result())
                .isZero();
    }

    protected static OsdMap map(TestMonitor of) {
        return of.daemon.osdmap().map();
    }

    protected MonStoreBackup backup() {
        return MonStoreBackup.decode(mon.command(BACKUP).output());
    }

    /** Collects the maps from an epoch on, as an OSD has them. */
    protected void collect(TestMonitor source, int osd, int from) {
        OsdmapHistoryRebuilder history = new OsdmapHistoryRebuilder(source.store);
        for (int epoch = from; epoch <= map(source).epoch(); epoch++) {
            collected.addMap(epoch, history.full(epoch), history.increment(epoch));
        }
        collected.addOsd(map(source).osd(osd).uuid());
    }

    protected MonBackupRestorer.Result restore(MonStoreBackup backup, Set<Integer> lost, Instant now) {
        MonBackupRestorer restoration = new MonBackupRestorer(backup);
        return restoration.into(collected, restoration.monitors().monitor(0), Keyring.EMPTY, lost, now);
    }

    protected M restored(MonStoreBackup backup, Integer... lost) {
        restore(backup, Set.of(lost), mon.reactor.clock().now().plus(Duration.ofDays(1)));
        return restart.apply(made);
    }
}
