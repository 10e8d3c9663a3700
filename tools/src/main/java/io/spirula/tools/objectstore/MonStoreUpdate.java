package io.spirula.tools.objectstore;

import io.spirula.common.auth.EntityAuth;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.kms.SealedText;
import io.spirula.common.types.EntityName;
import io.spirula.mon.daemon.MonStoreRebuilder;
import io.spirula.osd.daemon.OsdMetaStore;
import io.spirula.tools.CommandFailed;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code --op update-mon-db}: adds the OSD maps and the key of an OSD to a monitor's store that is being
 * rebuilt. Source of its texts: tools/rebuild_mondb.cc.
 */
record MonStoreUpdate(OfflineStore osd, Path data, SealedText secrets, PrintStream out) {

    private record EncodedOsdMaps(
            @Nullable Bytes full, @Nullable Bytes incremental) {}

    void run(Path monStore) throws IOException {
        OsdMetaStore maps = osd.ask(OsdMetaStore::open);
        EntityName name = EntityName.parse("osd." + maps.superblock().whoami());
        try (MonStoreRebuilder rebuilt = MonStoreRebuilder.open(monStore, secrets.wrapping(), secrets.random())) {
            rebuilt.cluster(maps.superblock().clusterFsid());
            addKey(rebuilt, name);
            int added = 0;
            for (int epoch = Math.max(1, maps.oldest()); epoch <= maps.newest(); epoch++) {
                int wanted = epoch;
                EncodedOsdMaps some = osd.ask(s -> new EncodedOsdMaps(maps.full(wanted), maps.incremental(wanted)));
                if (some.full() != null && rebuilt.addMap(epoch, some.full(), some.incremental())) {
                    added++;
                }
            }
            rebuilt.addOsd(maps.superblock().osdFsid());
            rebuilt.flush();
            out.printf("%-8s: %d osdmaps trimmed, %d osdmaps added.%n", name, 0, added);
        }
    }

    private void addKey(MonStoreRebuilder rebuilt, EntityName name) throws IOException {
        Path file = data.resolve("keyring");
        if (!Files.exists(file)) {
            out.println("ignoring keyring (" + file + "): can't open " + file + ": (2) No such file or directory");
            return;
        }
        EntityAuth auth = secrets.keyring(file).requireUsable(name).find(name);
        if (auth == null) {
            throw new CommandFailed("key for " + name + " not found in keyring: " + file);
        }
        rebuilt.addKey(name, auth.caps().isEmpty() ? new EntityAuth(auth.key(), EntityAuth.OSD_CAPS) : auth);
    }
}
