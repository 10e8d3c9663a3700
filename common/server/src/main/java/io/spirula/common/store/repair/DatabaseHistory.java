package io.spirula.common.store.repair;

import static io.spirula.common.store.repair.TableFileScrub.varint;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * Follows the sequence numbers of a closed database through its MANIFEST and its write-ahead logs. RocksDB does not
 * notice that an older log or the end of the MANIFEST is lost: it serves the values from before the gap, and deletes
 * the SST files that the MANIFEST no longer names. The database must not recycle its logs. Source of the format:
 * RocksDB's db/version_edit.cc and db/write_batch.cc.
 */
public final class DatabaseHistory {
    // The tags of the fields with which an entry of the MANIFEST begins. The lists of files follow them.
    private static final int COMPARATOR = 1;
    private static final int LOG_NUMBER = 2;
    private static final int NEXT_FILE_NUMBER = 3;
    private static final int LAST_SEQUENCE = 4;
    private static final int PREVIOUS_LOG_NUMBER = 9;
    private static final int MIN_LOG_NUMBER_TO_KEEP = 10;
    private static final int MAX_COLUMN_FAMILY = 203;
    private static final int DATABASE_ID = 8193;

    private long firstLog;
    private long lastChange;
    private @Nullable String gap;

    private DatabaseHistory() {}

    /**
     * Describes the first changes that neither the SST files nor the logs have, or returns null if none are missing.
     * Writes nothing.
     *
     * @param durable the sequence number of a change that is known to have been durable
     */
    public static @Nullable String missingChanges(Path database, long durable) throws IOException {
        String name = Files.readString(database.resolve("CURRENT"), StandardCharsets.ISO_8859_1)
                .strip();
        if (!name.matches(LogFileCorrection.MANIFEST_NAME) || !Files.exists(database.resolve(name))) {
            return "its MANIFEST is missing";
        }
        DatabaseHistory history = new DatabaseHistory();
        try {
            LogFileCorrection.readWrites(database.resolve(name), history::readEdit);
            for (Path log : LogFileCorrection.files(database, LogFileCorrection.LOG_NAME).stream()
                    .filter(file -> LogFileCorrection.number(file) >= history.firstLog)
                    .sorted(Comparator.comparingLong(LogFileCorrection::number))
                    .toList()) {
                LogFileCorrection.readWrites(log, history::readBatch);
            }
        } catch (BufferUnderflowException e) {
            return "a record of its MANIFEST or its log is too short";
        }
        return history.gap == null && history.lastChange < durable
                ? "its log ends at change " + history.lastChange + ", and " + durable + " were durable"
                : history.gap;
    }

    private void readEdit(ByteBuffer edit) {
        while (edit.hasRemaining()) {
            switch ((int) varint(edit)) {
                case LOG_NUMBER -> firstLog = Math.max(firstLog, varint(edit));
                case LAST_SEQUENCE -> lastChange = Math.max(lastChange, varint(edit));
                case NEXT_FILE_NUMBER, PREVIOUS_LOG_NUMBER, MIN_LOG_NUMBER_TO_KEEP, MAX_COLUMN_FAMILY -> varint(edit);
                case COMPARATOR, DATABASE_ID -> {
                    int length = Math.clamp(varint(edit), 0, edit.remaining());
                    edit.position(edit.position() + length);
                }
                default -> edit.position(edit.limit());
            }
        }
    }

    private void readBatch(ByteBuffer batch) {
        long first = batch.getLong();
        if (gap == null && first > lastChange + 1) {
            gap = "the changes " + (lastChange + 1) + " to " + (first - 1) + " are missing in its log or its MANIFEST";
        }
        lastChange = Math.max(lastChange, first + batch.getInt() - 1);
    }
}
