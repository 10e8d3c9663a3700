package io.spirula.tools.monstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.auth.Keyring;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.kms.WrappingKey;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.types.EntityName;
import io.spirula.it.support.Tier;
import io.spirula.librados.IoCtx;
import io.spirula.mon.auth.AuthService;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.osdmap.OsdmapHistoryRebuilder;
import io.spirula.mon.store.EncryptedStore;
import io.spirula.mon.store.RocksKeyValueStore;
import io.spirula.tools.CommandOutcome;
import io.spirula.tools.DiskOsdCluster;
import io.spirula.tools.objectstore.ObjectstoreTool;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests backup, restore and rebuild with a cluster that has got a pool and a snapshot since its backup. */
@SuppressWarnings("NullAway.Init") // JUnit sets the fields.
@Tag(Tier.CI)
class MonstoreToolTest {
    private static final EntityName APPLICATION = EntityName.client("application");
    private static final Bytes SECRET = Bytes.of("the key of a disk");

    @TempDir
    static Path shared;

    private static DiskOsdCluster cluster;
    private static Path backup;
    private static Keyring keys;
    private static long newPool;
    private static long newSnapshot;

    @TempDir
    Path mon;

    @BeforeAll
    static void backUpAndGoOn() throws Exception {
        cluster = new DiskOsdCluster(shared);
        backup = Files.createDirectory(shared.resolve("backups")).resolve("cluster");
        cluster.command("{'prefix':'auth get-or-create','entity':'client.application','caps':['mon','allow r']}");
        cluster.command("{'prefix':'config-key set','key':'secret','val':'" + SECRET.utf8() + "'}");
        keys = Keyring.parse(cluster.command("{'prefix':'auth export'}").utf8());
        tool(backup, "backup", "-c", cluster.conf()).ok();
        cluster.whileOsdRuns(() -> {
            cluster.rados().createPool("new");
            IoCtx io = cluster.rados().ioCtx("new").withTimeout(Duration.ofMinutes(1));
            newPool = io.poolId();
            newSnapshot = io.createSnapshot("new").id();
            io.writeFull("makes the OSD store the map", new byte[1]);
        });
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void aBackupReplacesASymbolicLinkAndNotItsTarget() throws IOException {
        Path target = Files.writeString(mon.resolve("other"), "no backup");
        Path link = Files.createSymbolicLink(mon.resolve("backup"), target);

        tool(link, "backup", "-c", cluster.conf()).ok();

        assertThat(target).hasContent("no backup");
        assertThat(Files.isSymbolicLink(link)).isFalse();
    }

    @Test
    void anEncryptedBackupNeedsItsKeyAndRestoresAnEncryptedStore() throws IOException {
        String key = "--wrapping-key=file:" + Files.writeString(shared.resolve("key"), "0123456789abcdef".repeat(4));
        Path sealed = shared.resolve("sealed");
        String disk = "5e0c1f6a-7b52-4f0e-9a41-3c8d2e6b7f10";
        cluster.command("{'prefix':'config-key set','key':'dm-crypt/osd/" + disk + "/luks','val':'the disk key'}");
        tool(sealed, "backup", "-c", cluster.conf(), key).ok();

        assertThat(Files.readString(sealed, StandardCharsets.ISO_8859_1)).doesNotContain("the disk key");
        assertThat(restore(sealed, "--lost", "0").err()).hasLineCount(1).contains("wrapping_key");
        assertThat(mon.resolve("store.db")).doesNotExist();
        assertThat(tool(sealed, "dmcrypt-key", key, "--", disk).ok().utf8()).isEqualTo("the disk key");

        tool(mon, "restore", key, "--", sealed, cluster.osdData(), "--lost", "0")
                .ok();

        assertThatThrownBy(() -> EncryptedStore.requireKey(mon.resolve("store.db"), WrappingKey.NONE))
                .hasMessageContaining("wrapping_key");
        assertThat(mon.resolve("keyring")).content().doesNotContain("client.admin");
        assertThat(tool(mon.resolve("keyring"), "decrypt", key).ok().utf8()).contains("client.admin");
    }

    @Test
    void aRestoredStoreHasTheSecretsOfTheBackupAndTheNewerMapsOfTheOsds() throws IOException {
        restore(backup, "--lost", "0").ok();

        try (RocksKeyValueStore store = RocksKeyValueStore.open(mon.resolve("store.db"))) {
            assertHasNewestMap(store);
            Keyring restored = AuthService.entities(store);
            for (EntityName name : List.of(APPLICATION, DiskOsdCluster.OSD, EntityName.client("admin"))) {
                assertThat(restored.find(name)).isNotNull().isEqualTo(keys.find(name));
            }
            assertThat(restored.find(EntityName.parse("osd.0")))
                    .as("the key of the lost OSD")
                    .isNull();
        }
        assertThat(contents()).containsValue(SECRET);
        assertThat(Keyring.load(mon.resolve("keyring")).find(APPLICATION)).isEqualTo(keys.find(APPLICATION));
        for (Path secret : List.of(backup, mon.resolve("keyring"))) {
            assertThat(Files.getPosixFilePermissions(secret)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
    }

    @Test
    void aRestoreWaitsForEveryOsdThatMayHaveNewerMaps() {
        tool(mon, "restore", "--", backup).failedWith("a backup alone is older");
        assertThat(mon).isEmptyDirectory();
        restore(backup).failedWith("the maps of the OSDs [0] are missing");
        try (RocksKeyValueStore store = RocksKeyValueStore.open(mon.resolve("store.db"))) {
            assertThat(MonmapService.load(store)).as("no monitor can start").isNull();
        }
        tool(mon, "restore", "--", backup, "--lost", "0").ok();
        try (RocksKeyValueStore store = RocksKeyValueStore.open(mon.resolve("store.db"))) {
            assertHasNewestMap(store);
        }
    }

    @Test
    void theStoreOfAMonitorIsNeverOverwritten() throws IOException {
        restore(backup, "--lost", "0").ok();
        Map<String, Bytes> before = contents();
        Files.writeString(mon.resolve("keyring"), "its own keyring");

        restore(backup, "--lost", "0").failedWith("holds a monitor's store");
        tool(mon, "restore", "--", backup, "--lost", "0").failedWith("holds a monitor's store");
        rebuild(monitorKeyring()).failedWith("holds a monitor's store");

        assertThat(contents()).isEqualTo(before);
        assertThat(mon.resolve("keyring")).hasContent("its own keyring");
    }

    @Test
    void aDamagedBackupIsRefusedBeforeAnythingIsWritten() throws IOException {
        tool(backup, "check-backup").ok();
        byte[] whole = Files.readAllBytes(backup);
        byte[] flipped = whole.clone();
        flipped[whole.length / 2] ^= 1;
        for (byte[] bytes : List.of(flipped, Arrays.copyOf(whole, whole.length - 1), Arrays.copyOf(whole, 30))) {
            Path damaged = Files.write(shared.resolve("damaged"), bytes);
            tool(damaged, "check-backup").failedWith("damaged or incomplete");
            restore(damaged, "--lost", "0").failedWith("damaged or incomplete");
        }
        assertThat(mon).isEmptyDirectory();
    }

    @Test
    void aBackupThatFailsKeepsTheEarlierOne() throws IOException {
        Path earlier = Files.copy(backup, mon.resolve("earlier"));
        Path keyring = Files.writeString(shared.resolve("application.keyring"), keys.print());
        tool(earlier, "backup", "-c", cluster.conf(), "--id", "application", "--keyring", keyring)
                .failedWith("refuse the backup");
        assertThat(earlier).hasSameBinaryContentAs(backup);
    }

    @Test
    void aRebuiltStoreHasTheMapsAndKeysOfTheOsds() throws IOException {
        Path keyring = monitorKeyring();
        rebuild(keyring).failedWith("there is no store");
        List<String> collect =
                words("--data-path", cluster.osdData(), "--op", "update-mon-db", "--mon-store-path", mon);
        CommandOutcome.of((out, err) -> ObjectstoreTool.run(collect, InputStream.nullInputStream(), out, err))
                .ok();
        rebuild(shared.resolve("keyring")).failedWith("the key for mon. is missing");

        rebuild(keyring).ok();

        try (RocksKeyValueStore store = RocksKeyValueStore.open(mon.resolve("store.db"))) {
            assertHasNewestMap(store);
        }
        String osdKey = Objects.requireNonNull(keys.key(DiskOsdCluster.OSD)).toBase64();
        assertThat(contents().values()).anyMatch(value -> value.utf8().contains(osdKey));
    }

    private static void assertHasNewestMap(RocksKeyValueStore store) {
        OsdmapHistoryRebuilder maps = new OsdmapHistoryRebuilder(store);
        OsdMap map = maps.map(maps.newest());
        assertThat(map.poolId("new")).isEqualTo(newPool);
        assertThat(Objects.requireNonNull(map.pool(newPool)).snapSeq()).isEqualTo(newSnapshot);
        assertThat(Objects.requireNonNull(MonmapService.load(store)).fsid())
                .isEqualTo(cluster.rados().fsid());
    }

    private static Path monitorKeyring() throws IOException {
        String key = Objects.requireNonNull(keys.key(APPLICATION)).toBase64();
        return Files.writeString(shared.resolve("mon.keyring"), "[mon.]\nkey = " + key + "\ncaps mon = \"allow *\"\n");
    }

    private Map<String, Bytes> contents() {
        Map<String, Bytes> all = new HashMap<>();
        try (RocksKeyValueStore store = RocksKeyValueStore.open(mon.resolve("store.db"))) {
            store.scanAll("", "", (prefix, key, value) -> {
                all.put(prefix + "/" + key, value);
                return true;
            });
        }
        return all;
    }

    private CommandOutcome restore(Path file, String... options) {
        return tool(Stream.concat(Stream.of(mon, "restore", "--", file, cluster.osdData()), Stream.of(options))
                .toArray());
    }

    private CommandOutcome rebuild(Path keyring) {
        return tool(mon, "rebuild", "-c", cluster.conf(), "--", "--keyring", keyring);
    }

    private static CommandOutcome tool(Object... words) {
        return CommandOutcome.of((out, err) -> MonstoreTool.run(words(words), Map.of(), out, err));
    }

    private static List<String> words(Object... words) {
        return Stream.of(words).map(Object::toString).toList();
    }
}
