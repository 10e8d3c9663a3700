package io.spirula.host.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.auth.Keyring;
import io.spirula.common.config.ConfigException;
import io.spirula.common.kms.WrappingKey;
import io.spirula.common.store.MachineNotes;
import io.spirula.common.store.MountCheck;
import io.spirula.common.types.Uuid;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskSetTest {
    private final SplittableRandom random = new SplittableRandom(1);
    private final Membership cluster = newCluster();

    @TempDir
    Path temp;

    private Membership newCluster() {
        return new Membership(
                Uuid.random(random),
                "one",
                "fd00::1",
                "fd00::2",
                7482,
                new Membership.Key("a+/key==", 1),
                "[v2:[fd00::2]:7482]",
                List.of("one", "two"),
                "2+2",
                List.of(),
                List.of());
    }

    private Path disk(String name, Membership membership) throws IOException {
        return disk(name, new DiskLabel(membership, Uuid.random(random), 0, DiskLabel.Stage.READY, 1));
    }

    private Path disk(String name, DiskLabel label) throws IOException {
        Path path = Files.createDirectory(temp.resolve(name));
        new DiskDirectory(path).write(label);
        return path;
    }

    private static void assertRefused(String words, Path... directories) {
        assertThatThrownBy(() -> DiskSet.examine(List.of(directories)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(words);
    }

    @Test
    void aDirectoryWithOtherFilesIsRefusedAndUntouched() throws IOException {
        Files.createFile(temp.resolve("photo.jpg"));
        assertRefused("such as 'photo.jpg'", temp);
        assertThat(temp.toFile().list()).containsExactly("photo.jpg");
    }

    @Test
    void aNewFileSystemAndAMissingDirectoryAreEmpty() throws Exception {
        for (String name : List.of(
                "lost+found",
                ".snapshot",
                ".zfs",
                "@eaDir",
                "#recycle",
                "@Recycle",
                ".@__thumb",
                ".DS_Store",
                ".Trash-1000",
                "aquota.user",
                "$RECYCLE.BIN")) {
            Files.createDirectories(temp.resolve("a").resolve(name));
        }
        DiskSet disks = DiskSet.examine(List.of(temp.resolve("a"), temp.resolve("b")));
        assertThat(disks.all()).allMatch(disks::isEmpty);
    }

    @Test
    void aPatternOrACommentBecomesNoDiskUnlessTheServerHasSuchDisks() throws Exception {
        Path plain = disk("a", cluster);
        for (String name : List.of("disk*", "disk?", "disk[1-4]", "#", "disk2#")) {
            assertRefused("no shell has read", plain, temp.resolve(name));
        }
        assertRefused("no shell has read", Path.of("~/disk"));
        DiskSet disks = DiskSet.examine(List.of(disk("disk#1", cluster), temp.resolve("disk#2")));
        assertThat(disks.labels()).hasSize(1);
    }

    @Test
    void theDiskOfAnotherClusterIsNamed() throws IOException {
        assertRefused(
                "stranger belongs to the cluster",
                disk("stranger", newCluster()),
                disk("a", cluster),
                disk("b", cluster));
    }

    @Test
    void aDiskCountsOnlyOnce() throws IOException {
        DiskLabel label = new DiskLabel(cluster, Uuid.random(random), 0, DiskLabel.Stage.READY, 0);
        Path disk = disk("a", label);
        assertRefused("name each disk once", disk, Files.createSymbolicLink(temp.resolve("link"), disk));
        assertRefused("name each disk once", disk, disk.resolve("inner"));
        assertRefused("copies of one disk", disk, disk("copy", label));
    }

    @Test
    void aDamagedOrLostLabelCostsOnlyItsDisk() throws Exception {
        Path label = disk("a", cluster).resolve("spirula.label");
        Files.writeString(label, Files.readString(label).replace("osd=0", "osd=1"));
        Files.createDirectories(temp.resolve("b/osd"));
        DiskSet disks = DiskSet.examine(List.of(temp.resolve("a"), temp.resolve("b"), disk("c", cluster)));
        assertThat(disks.problems()).hasSize(2);
        assertThat(disks.all()).noneMatch(disks::isEmpty);
        assertThat(disks.membership()).contains(cluster);
    }

    @Test
    void aDiskThatIsGivenUpKeepsItsStoreButNoKey() throws Exception {
        DiskLabel label = new DiskLabel(cluster, Uuid.random(random), 0, DiskLabel.Stage.READY, 0);
        DiskDirectory disk = new DiskDirectory(disk("a", label));
        Files.createDirectories(disk.osd().resolve("store"));
        Files.createDirectories(disk.monitor().resolve("store.db"));
        disk.writeClientFiles(label, Keyring.EMPTY, WrappingKey.NONE, Map.of());

        disk.giveUp(label);

        assertThat(disk.path().toFile().list()).containsExactlyInAnyOrder("osd", "spirula.removed");
        assertThat(disk.path().resolve("spirula.removed"))
                .content()
                .doesNotContain(cluster.key().secret());
        DiskSet disks = DiskSet.examine(List.of(disk.path()));
        assertThat(disks.membership()).isEmpty();
        assertThat(disks.all()).allMatch(disks::isRemoved).noneMatch(disks::isEmpty);

        disk.takeBack(label);
        assertThat(disk.examine()).isEqualTo(new DiskContents.Labeled(label));
    }

    @Test
    void anInterruptedCreationIsNoCluster() throws Exception {
        Path disk = disk("a", new DiskLabel(cluster, Uuid.random(random), 0, DiskLabel.Stage.FOUNDING, 0));
        assertThat(DiskSet.examine(List.of(disk)).membership()).isEmpty();
    }

    @Test
    void aDiskReturnsAfterARecoveryUnlessThatWasForcedOrItHasItsOwn() throws Exception {
        Membership recovered = cluster.withRecovery(Uuid.random(random), false);
        Path old = disk("old", cluster);
        Path kept = disk("kept", recovered);
        Path forced = disk("forced", cluster.withRecovery(Uuid.random(random), true));
        DiskSet reunited = DiskSet.examine(List.of(old, kept));
        assertThat(reunited.problems()).isEmpty();
        assertThat(reunited.membership()).contains(recovered);
        assertThat(DiskSet.examine(List.of(old, forced)).problems())
                .singleElement()
                .asString()
                .contains("old cannot be used");
        assertRefused("recovered without each other", kept, forced);
    }

    @Test
    void theMachineRemembersThatOtherDisksWereRecovered() {
        RecoveryNotes notes = new RecoveryNotes(new MachineNotes(temp.resolve("notes")));
        notes.requireNotLeftBehind(cluster);
        Membership recovered = cluster.withRecovery(Uuid.random(random), false);
        notes.noteRecoveries(recovered);
        notes.requireNotLeftBehind(recovered);
        assertThatThrownBy(() -> notes.requireNotLeftBehind(cluster)).hasMessageContaining("outdated");
    }

    @Test
    void aHangingDiskBecomesUnusable() throws Exception {
        DiskSet disks = DiskSet.examine(List.of(disk("a", cluster), disk("b", cluster)));
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        assertThat(disks.onEach(disks.all().subList(0, 1), Duration.ZERO, _ -> answer.join()))
                .isEmpty();
        answer.complete(true);
        assertThat(disks.labels()).containsOnlyKeys(disks.all().getLast());
    }

    /** Returns a check that has seen a directory as a mount point, which it no longer is. */
    private MountCheck afterUnmountOf(Path directory) throws IOException {
        Path table = Files.writeString(temp.resolve("mountinfo"), "2 1 8:1 / " + directory.toRealPath() + " rw - xfs");
        var mounts = new MountCheck(new MachineNotes(temp.resolve("notes")), temp.resolve("fstab"), table, Map.of());
        mounts.note(directory);
        Files.delete(table);
        return mounts;
    }

    @Test
    void aFileBelowTheMountPointOfADeadDiskCostsOnlyThatDisk() throws Exception {
        Path dead = Files.createDirectory(temp.resolve("dead"));
        Files.createFile(dead.resolve("marker"));

        DiskSet disks = DiskSet.examine(List.of(dead, disk("a", cluster)), afterUnmountOf(dead));

        assertThat(disks.labels()).hasSize(1);
        assertThat(disks.problems()).singleElement().asString().contains("is not mounted", "marker");
    }

    @Test
    void theMountPointOfARemovedDiskIsNoNewDisk() throws Exception {
        Path removed = Files.createDirectory(temp.resolve("removed"));

        DiskSet disks = DiskSet.examine(List.of(removed, temp.resolve("new")), afterUnmountOf(removed));

        assertThat(disks.all()).map(disks::isNew).containsExactly(false, true);
    }
}
