package io.spirula.mds.state;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.CapBits;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.FileSizeAndTruncation;
import io.spirula.mds.harness.TestFileSystem;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** Checks that the state refuses the changes that only a bug can make. */
class InvariantsTest {
    private final TestFileSystem fs = new TestFileSystem();
    private final NamespaceMutator namespace = fs.daemon().rank.tree().namespace();
    private final Inode directory =
            cached(TestFileSystem.target(fs.mkdir(fs.admin, "d")).ino());
    private final Inode file = cached(fs.writeFile("d/f", 1));
    private final MdsSession session = fs.session("client.admin");

    @Test
    void aChangeThatWouldMissTheJournalIsRefused() {
        assertBreaks("only within an update", () -> file.attributes().setSize(FileSizeAndTruncation.EMPTY));
        assertBreaks("going to store it", () -> file.setTruncateFrom(1));
    }

    @Test
    void aFileWithANameIsNotPurged() {
        assertBreaks("only a deleted inode", () -> namespace.purge(file));
    }

    @Test
    void aNameIsNeitherOverwrittenNorTakenFromAnotherInode() {
        assertBreaks("a new name is free", () -> namespace.link(directory, Bytes.of("f"), file, Instant.EPOCH, null));
        assertBreaks(
                "belongs to its inode",
                () -> namespace.unlink(directory, Bytes.of("f"), directory, Instant.EPOCH, session));
    }

    @Test
    void aDirectoryDoesNotMoveBelowItself() {
        assertBreaks(
                "below itself",
                () -> namespace.rename(
                        cached(FilePath.ROOT_INO),
                        Bytes.of("d"),
                        directory,
                        Bytes.of("e"),
                        directory,
                        Instant.EPOCH,
                        session));
    }

    @Test
    void aSessionHasOneCapabilityOnAnInodeAndNoBitsForWritingWithoutTheRight() {
        Cap cap = session.addCap(file, 1, CapBits.PIN, false);
        assertBreaks("may write", () -> cap.issue(CapBits.FILE_WRITE));
        assertBreaks("one capability", () -> session.addCap(file, 2, CapBits.PIN, false));
    }

    @Test
    void anEvictedSessionDoesNotOpenAgain() {
        session.beginEviction();
        assertBreaks("never returns", () -> session.open(0));
    }

    @Test
    void nothingIsReleasedTwice() {
        assertBreaks("follows a pin", file::unpin);
        assertBreaks("ends once", file::endDataOperation);
        assertBreaks("ends once", () -> session.endRequest(99));
        assertBreaks("ends once", () -> session.account.addLocks(-1));
    }

    private Inode cached(long ino) {
        return requireNonNull(fs.daemon().rank.tree().cache().cached(ino));
    }

    private static void assertBreaks(String rule, Runnable change) {
        assertThatThrownBy(change::run).hasMessageContaining("broken invariant").hasMessageContaining(rule);
    }
}
