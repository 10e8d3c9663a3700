package org.example.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.spirula.common.encoding.Bytes;
import io.spirula.librados.Rados;
import io.spirula.rbd.Image;
import io.spirula.rbd.Rbd;
import io.spirula.testing.SpirulaCluster;
import org.junit.jupiter.api.Test;

@SpirulaCluster(osds = 1)
class BackupTest {
    @Test
    void theSecondBackupCopiesOnlyTheChanges(Rados rados) {
        rados.createPool("disks");
        rados.createPool("backups");
        Rbd disks = Rbd.of(rados.ioCtx("disks"));
        Rbd backups = Rbd.of(rados.ioCtx("backups"));
        Backup backup = new Backup(disks, backups, "web");
        disks.create("web", 1L << 30);
        try (Image web = disks.open("web")) {
            web.write(0, Bytes.of("old text"));
            web.write(8 << 20, Bytes.of("log"));
            assertEquals(11, backup.run());

            web.write(0, Bytes.of("new"));
            web.discard(8 << 20, 4 << 20);
            assertEquals(3, backup.run());
        }
        try (Image first = backups.openSnapshot("web", "backup-1");
                Image second = backups.openSnapshot("web", "backup-2")) {
            assertEquals("old text", first.read(0, 8).utf8());
            assertEquals("new text", second.read(0, 8).utf8());
            assertEquals(Bytes.zeros(3), second.read(8 << 20, 3));
        }
    }
}
