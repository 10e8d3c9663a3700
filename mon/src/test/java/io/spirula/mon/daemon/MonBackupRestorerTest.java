package io.spirula.mon.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Errno;
import io.spirula.common.types.Uuid;
import io.spirula.mon.backup.MonStoreBackup;
import io.spirula.mon.store.MemoryKeyValueStore;
import io.spirula.mon.store.StoreFailure;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MonBackupRestorerTest extends BackupFixture<TestMonitor> {
    MonBackupRestorerTest() {
        super(new TestMonitor(), store -> new TestMonitor(store, false));
    }

    @Test
    void aForbiddenTypeOfKeysStaysForbidden() {
        mon.command("{\"prefix\":\"auth rotate\",\"entity\":\"mon.\",\"key_type\":\"aes256k\"}");
        mon.command("{\"prefix\":\"auth rm\",\"entity\":\"client.admin\"}");
        assertThat(mon.command("{\"prefix\":\"mon set\",\"name\":\"auth_allowed_ciphers\",\"value\":\"aes256k\"}")
                        .result())
                .isZero();
        collect(mon, 0, 1);
        var keys = restored(backup()).daemon.auth().keyServer();
        assertThat(keys.find(EntityName.client("app"))).isNotNull();
        assertThat(keys.findAllowed(EntityName.client("app"))).isNull();
    }

    @Test
    void aBackupThatIsNewerThanAllOsdsContinuesTheirMaps() {
        collect(mon, 0, 2);
        pool(mon, "unseen");
        pool(mon, "unseen too");
        TestMonitor again = restored(backup());
        assertThat(again.daemon.osdmap().firstCommitted()).isEqualTo(2);
        assertThat(again.daemon.osdmap().mapOf(map(mon).epoch())).isEqualTo(map(mon));
    }

    @Test
    void aNewerBackupFromAnotherPastIsRefused() {
        TestMonitor other = new TestMonitor();
        other.bootOsd(0);
        pool(other, "different");
        collect(other, 0, 1);
        pool(mon, "more");
        pool(mon, "yet more");
        assertThatThrownBy(() -> restored(backup())).hasMessageContaining("have different maps of epoch");
    }

    @Test
    void everyOsdIsAskedUnlessItIsDeclaredLostAndThenItLosesItsKey() {
        mon.bootOsd(1);
        MonStoreBackup backup = backup();
        collect(mon, 1, 1);
        assertThatThrownBy(() -> restored(backup))
                .isInstanceOf(StoreFailure.class)
                .hasMessageStartingWith("the maps of the OSDs [0] are missing");
        MonBackupRestorer.Result result = restore(backup, Set.of(0), backup.taken());
        assertThat(result.keys().find(EntityName.parse("osd.0"))).isNull();
        assertThat(result.keyless()).containsExactly(1);
    }

    @Test
    void aForeignBackupAndAClockInThePastAreRefused() {
        MonStoreBackup own = backup();
        collect(mon, 0, 1);
        MonStoreBackup foreign =
                new MonStoreBackup(Uuid.ZERO, own.taken(), own.epoch(), own.firstMap(), own.increments(), own.keys());
        assertThatThrownBy(() -> restored(foreign)).hasMessageStartingWith("the backup is of cluster " + Uuid.ZERO);
        assertThatThrownBy(() -> restore(own, Set.of(), own.taken().minusSeconds(60)))
                .hasMessageEndingWith("set the clock");
    }

    @Test
    void everyDamageIsNoticed() {
        Bytes file = mon.command(BACKUP).output();
        for (int at = 0; at < file.size(); at += at < 100 ? 1 : 997) {
            byte[] changed = file.toArray();
            changed[at] ^= 1;
            for (Bytes damaged : List.of(Bytes.wrap(changed), file.slice(0, at))) {
                assertThatThrownBy(() -> MonStoreBackup.decode(damaged)).isInstanceOf(MalformedInput.class);
            }
        }
    }

    @Test
    void aBackupIsOnlyForThoseWhoMayCreateKeysAndHasNoSecretsOfTickets() {
        FakeConnection operator = new FakeConnection(EntityName.client("operator"), "allow rw", 5000);
        assertThat(mon.command(operator, BACKUP, Bytes.EMPTY).result()).isEqualTo(-Errno.EACCES);
        MemoryKeyValueStore contents = new MemoryKeyValueStore();
        contents.apply(backup().keys());
        assertThat(mon.store.get("auth", "rotating")).isNotNull();
        assertThat(contents.get("auth", "rotating")).isNull();
    }
}
