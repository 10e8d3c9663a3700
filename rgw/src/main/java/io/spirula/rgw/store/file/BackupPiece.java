package io.spirula.rgw.store.file;

import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** One piece of a blob that a backup must have. Stores and backups keep it under the same relative path. */
record BackupPiece(BlobReferences.Reference reference, long index) {
    /** Limits the memory of {@link #forEachOnce}. */
    private static final int MAX_SHARED_BLOBS = 200_000;

    /** Passes all pieces that the gateway may read to a visitor, once for each entry that refers to them. */
    static void forEach(BlobReferences references, Consumer<BackupPiece> visitor) {
        references.forEach(reference -> {
            for (long index = reference.blob().firstPiece(); index < reference.neededPieces(); index++) {
                visitor.accept(new BackupPiece(reference, index));
            }
        });
    }

    /**
     * Passes the pieces like {@link #forEach}, but a shared one only until the visitor returns true for it. With very
     * many shared blobs, some pieces are still repeated.
     */
    static void forEachOnce(BlobReferences references, Predicate<BackupPiece> visitor) {
        Map<String, BitSet> done = new HashMap<>();
        for (boolean ofCopies : List.of(true, false)) {
            forEach(references, piece -> {
                BlobRef blob = piece.reference.blob();
                BitSet known = done.get(blob.id());
                if (ofCopies == (blob.share() != null)
                        && (known == null || !known.get((int) piece.index))
                        && visitor.test(piece)
                        && ofCopies
                        && (known != null || done.size() < MAX_SHARED_BLOBS)) {
                    done.computeIfAbsent(blob.id(), id -> new BitSet()).set((int) piece.index);
                }
            });
        }
    }

    /** Returns a name that is the same for all references to this piece. */
    String name() {
        return reference.blob().id() + "." + index;
    }

    Path fileIn(Path directory) {
        BlobRef blob = reference.blob();
        return BlobDirectory.pieceFile(directory.resolve(FileStore.BLOBS), blob.place(), blob.id(), index);
    }

    private int dataBytes() {
        return reference.blob().lengthOfPiece(index);
    }

    long fileBytes() {
        return BlobPieceFile.fileBytes(dataBytes());
    }

    /** Returns whether a directory has a file of the right size, without reading it. */
    boolean isIn(Path directory) {
        return fileIn(directory).toFile().length() == fileBytes();
    }

    /** Reads a file, and returns whether it has this piece's size and right checksums. */
    boolean isIntact(Path file) {
        try {
            BlobPieceFile.verify(file, dataBytes());
            return true;
        } catch (IOException | StoreException e) {
            return false;
        }
    }

    /** Returns the line that reports the piece as lost in a directory. */
    String damageIn(Path directory) {
        return ("the object '" + reference.key().utf8() + "' has a missing or damaged file: " + fileIn(directory))
                .replaceAll("\\p{Cntrl}", "?");
    }
}
