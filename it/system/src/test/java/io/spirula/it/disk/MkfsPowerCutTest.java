package io.spirula.it.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.admin.DaemonLogControl;
import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.Keyring;
import io.spirula.common.types.EntityName;
import io.spirula.it.support.Tier;
import io.spirula.mon.store.RocksKeyValueStore;
import io.spirula.osd.daemon.OsdMain;
import io.spirula.osd.store.rocks.RocksExtentStoreFactory;
import io.spirula.tools.launch.MonCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Simulates a power failure immediately after {@code --mkfs} has succeeded. The stores of the monitor and the OSD must
 * be complete. Requires root to mount a small file system.
 */
@Tag(Tier.CI)
class MkfsPowerCutTest {
    @Test
    void whatMkfsHasMadeOutlivesAPowerCut(@TempDir Path temp) throws IOException {
        Path data = Files.createDirectories(temp.resolve("data"));
        Path after = Files.createDirectories(temp.resolve("after"));
        Path conf = configure(temp, data);
        try (SmallDisk disk = SmallDisk.mount(temp, data, 256)) {
            Files.createDirectories(data.resolve("mon"));
            assertThat(MonCommand.run(List.of("--mkfs", "-i", "a", "-c", conf.toString()), DaemonLogControl.NONE))
                    .isZero();
            try (SmallDisk cut = disk.afterPowerCut(Files.createDirectories(after.resolve("mon")))) {
                RocksKeyValueStore.open(cut.directory().resolve("mon/store.db")).close();
            }
            assertThat(OsdMain.run(List.of("--mkfs", "-i", "0", "-c", conf.toString()), DaemonLogControl.NONE))
                    .isZero();
            try (SmallDisk cut = disk.afterPowerCut(Files.createDirectories(after.resolve("osd")))) {
                Path osd = cut.directory().resolve("osd");
                for (String file : List.of("whoami", "created_at", "ceph_version_when_created")) {
                    assertThat(osd.resolve(file))
                            .hasSameTextualContentAs(data.resolve("osd").resolve(file));
                }
                assertThat(RocksExtentStoreFactory.check(osd.resolve("store"), problem -> {})
                                .problems())
                        .isZero();
            }
        }
    }

    private static Path configure(Path temp, Path data) throws IOException {
        EntityAuth key =
                new EntityAuth(CryptoKey.generate(new SecureRandom(), Instant.EPOCH), Map.of("mon", "allow *"));
        Path keyring = temp.resolve("keyring");
        Files.writeString(
                keyring, Keyring.EMPTY.with(EntityName.parse("mon."), key).print());
        return Files.writeString(
                temp.resolve("ceph.conf"), """
                    [global]
                    fsid = 11111111-2222-3333-4444-555555555555
                    mon initial members = a
                    mon host = v2:127.0.0.1:1
                    keyring = %s
                    mon data = %s
                    osd data = %s
                    """.formatted(keyring, data.resolve("mon"), data.resolve("osd")));
    }
}
