package io.spirula.rgw.store.file;

import io.spirula.common.store.RocksManifestCheck;
import io.spirula.common.store.WalSyncMarker;
import io.spirula.common.store.repair.DatabaseHistory;
import io.spirula.common.store.repair.LogFileCorrection;
import io.spirula.common.store.repair.TableFileScrub;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Opens an existing database whose files may be damaged. Corrects flipped bits first, and refuses a database that has
 * lost acknowledged changes from its log.
 *
 * @param directory the store's directory
 * @param strict the options with which RocksDB stops at damage
 * @param tolerant the options with which RocksDB opens damaged SST files, and also skips damaged parts of its log
 */
record DatabaseRecovery(Path directory, WalSyncMarker mark, DamageLog log, Options strict, Options tolerant) {
    /** An open database, and whether it has the tolerant options. */
    record Opened(RocksDB db, boolean toleratesDamage) {}

    /**
     * Opens the database, with the strict options if possible.
     *
     * @param isDamaged whether to use the tolerant options in any case
     */
    Opened open(boolean isDamaged) throws IOException, RocksDBException {
        correctFiles();
        requireAllChanges();
        try {
            RocksDB db = openStrictly();
            if (!isDamaged) {
                return new Opened(db, false);
            }
            db.close(); // It has verified the log.
        } catch (RocksDBException e) {
            if (!DatabaseErrors.isDamage(e) || scrubMetadata() || LogFileCorrection.hasHole(path())) {
                throw e;
            }
        }
        return new Opened(open(tolerant), true);
    }

    /** Opens the database without writing to its disk. */
    Opened openReadOnly(boolean isDamaged) throws IOException, RocksDBException {
        requireAllChanges();
        return new Opened(RocksDB.openReadOnly(isDamaged ? tolerant : strict, path().toString()), isDamaged);
    }

    /** Refuses the database before RocksDB opens it, because that deletes the files which seem to be obsolete. */
    private void requireAllChanges() throws IOException {
        String missing = DatabaseHistory.missingChanges(path(), mark.sequence());
        if (missing != null) {
            throw DatabaseErrors.damaged(directory, missing, null);
        }
    }

    private Path path() {
        return MetadataDatabase.path(directory);
    }

    private void correctFiles() throws IOException {
        LogFileCorrection.correctManifest(path(), log::warn);
        String damage = RocksManifestCheck.damage(path());
        if (damage != null) {
            throw DatabaseErrors.damaged(directory, damage, null);
        }
        for (Path file : tableFiles()) {
            try {
                TableFileScrub.correctFooter(file, log::warn);
            } catch (IOException e) {
                requireBadSector(e);
            }
        }
        raiseMark();
        LogFileCorrection.correctLogs(path(), () -> lastReadableChange() < mark.sequence(), log::warn);
        raiseMark(); // A corrected header reveals further records.
    }

    /**
     * Raises the mark, which a power failure may have left too low, to what the logs prove. The proof must be kept,
     * because RocksDB deletes a damaged log when it opens the database.
     */
    private void raiseMark() throws IOException {
        mark.note(Math.max(mark.sequence(), LogFileCorrection.lastProvenChange(path())));
    }

    /** Returns the number of the last change that RocksDB would recover, without changing a file. */
    private long lastReadableChange() {
        try (RocksDB db = RocksDB.openReadOnly(strict, path().toString())) {
            return db.getLatestSequenceNumber();
        } catch (RocksDBException e) {
            return -1;
        }
    }

    private RocksDB openStrictly() throws IOException, RocksDBException {
        try {
            return open(strict);
        } catch (RocksDBException e) {
            if (!DatabaseErrors.isDamage(e)) {
                throw e;
            }
            scrubMetadata();
            return open(strict);
        }
    }

    private RocksDB open(Options options) throws RocksDBException {
        RocksDB db = RocksDB.open(options, path().toString());
        long last = db.getLatestSequenceNumber();
        if (last < mark.sequence()) {
            db.close();
            String detail = "its log ends at change " + last + ", and " + mark.sequence() + " were durable";
            throw DatabaseErrors.damaged(directory, detail, null);
        }
        return db;
    }

    /** Scrubs the parts of all files that RocksDB reads at first, and returns whether they are intact afterwards. */
    private boolean scrubMetadata() throws IOException {
        boolean areIntact = true;
        for (Path file : tableFiles()) {
            try {
                areIntact &= TableFileScrub.runOnMetadata(file, log::warn);
            } catch (IOException e) {
                requireBadSector(e);
                areIntact = false;
            }
        }
        return areIntact;
    }

    /** Scrubs an SST file or a blob file, and returns whether it exists and is intact afterwards. */
    static boolean scrub(Path file, DamageLog log) throws IOException {
        try {
            return TableFileScrub.run(file, log::warn);
        } catch (NoSuchFileException e) { // Usually, a compaction has replaced the file.
            return false;
        } catch (IOException e) {
            requireBadSector(e);
            return false;
        }
    }

    private static void requireBadSector(IOException e) throws IOException {
        if (!DatabaseErrors.isBadSector(String.valueOf(e.getMessage()))) {
            throw e;
        }
    }

    private List<Path> tableFiles() throws IOException {
        try (Stream<Path> files = Files.list(path())) {
            return files.filter(TableFileScrub::handles).toList();
        }
    }
}
