package io.spirula.rgw.store.file;

import io.spirula.rgw.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/** One run that reads all states of a backup: first their databases, and then each piece once. */
final class BackupVerification {
    private final Path backup;
    private final boolean deletesDamaged;
    private final StoreBackups.Observer observer;
    private final List<BackupStates.State> readable = new ArrayList<>();
    private long readBytes;
    private long totalBytes;
    private long damaged;

    /** The caller must have locked the backup. */
    BackupVerification(Path backup, boolean deletesDamaged, StoreBackups.Observer observer) {
        this.backup = backup;
        this.deletesDamaged = deletesDamaged;
        this.observer = observer;
    }

    StoreBackups.Result run(BackupStates states) throws IOException {
        BackupStates.State latest = states.find("");
        totalBytes = readDatabase(latest);
        readBytes = totalBytes;
        for (BackupStates.State state : states.all().stream().skip(1).toList()) {
            try {
                readDatabase(state);
            } catch (StoreException e) {
                observer.progress(0, 0); // A cancellation is no damage.
                damaged++;
                if (deletesDamaged) {
                    BackupStates.delete(state);
                }
                report("the state of " + state.name() + " is damaged: " + e.getMessage(), deletesDamaged);
            }
        }
        forEachPiece((state, piece) -> {
            totalBytes += piece.fileBytes();
            return true;
        });
        forEachPiece(this::read);
        return new StoreBackups.Result(latest.time(), totalBytes, 0, damaged);
    }

    /** Returns the database's size in bytes. */
    private long readDatabase(BackupStates.State state) {
        try (MetadataDatabase db = MetadataDatabase.openCopy(backup, state.database())) {
            db.verify(state.checkpoint().sequence(), () -> observer.progress(0, 0));
            readable.add(state);
            return db.tableBytes();
        }
    }

    /** Visits all pieces of the latest state, and those of earlier ones that no later state seems to have. */
    private void forEachPiece(BiPredicate<BackupStates.State, BackupPiece> visitor) {
        BlobIdFilter seen = new BlobIdFilter(readable.getFirst().time().toEpochMilli());
        for (BackupStates.State state : readable) {
            try (MetadataDatabase db = MetadataDatabase.openCopy(backup, state.database())) {
                BackupPiece.forEachOnce(new BlobReferences(db, () -> {}), piece -> {
                    boolean isKnown = !state.equals(readable.getFirst()) && seen.mayHave(piece.name());
                    seen.add(piece.name());
                    return isKnown || visitor.test(state, piece);
                });
            }
        }
    }

    /** Returns whether the piece is intact. A damaged one is reported for each object that shares it. */
    private boolean read(BackupStates.State state, BackupPiece piece) {
        Path file = piece.fileIn(backup);
        boolean isIntact = piece.isIntact(file);
        if (!isIntact && (Files.exists(file) || !piece.reference().mayBeRemoved())) {
            damaged++;
            report(
                    "in the state of " + state.name() + ", " + piece.damageIn(backup),
                    deletesDamaged && file.toFile().delete());
        }
        readBytes += piece.fileBytes();
        observer.progress(Math.min(readBytes, totalBytes), totalBytes);
        return isIntact;
    }

    private void report(String line, boolean isDeleted) {
        observer.damaged(line + (isDeleted ? " (deleted)" : ""));
    }
}
