package io.spirula.osd.store.journal;

import static io.spirula.osd.store.rocks.ObjectStoreContract.pattern;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.osd.store.disk.BlockFile;
import io.spirula.osd.store.disk.DirectIoBlockFile;
import io.spirula.osd.store.simulated.SimulatedDisk;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JournalTest {
    private static final Journal.Position START = new Journal.Position(0x1234_5678_9abcL, 40, 0, 0);
    private static final int HEADER = 24;

    private final SimulatedDisk disk = new SimulatedDisk(1L << 30);
    private final List<BlockFile> files = List.of(disk.newFile(), disk.newFile());

    private static List<Bytes> replay(Journal journal) throws IOException {
        List<Bytes> records = new ArrayList<>();
        journal.replay(records::add);
        return records;
    }

    private List<Bytes> replay(Journal.Position from) throws IOException {
        return replay(new Journal(files, from));
    }

    @Test
    void recordsOfAnyLengthAreReplayedFromBothFiles() throws IOException {
        List<Bytes> records = new ArrayList<>();
        Journal journal = new Journal(files, START);
        for (int length : new int[] {0, 1, 4096 - HEADER, 4097 - HEADER, (1 << 20) - HEADER, 1 << 20, 3_000_000, 5}) {
            records.add(pattern(length, length));
            journal.append(List.of(records.getLast()));
            if (length == 1 << 20) {
                journal.switchFiles();
            }
        }
        Journal again = new Journal(files, Journal.Position.decode(START.encode()));

        assertThat(replay(again)).isEqualTo(records);
        assertThat(again.end()).isEqualTo(journal.end());
    }

    @Test
    void recordsOfEarlierRoundsAreNotReplayed() throws IOException {
        Journal journal = new Journal(files, START);
        for (int round = 0; round < 6; round++) {
            Journal.Position start = journal.end();
            journal.switchFiles();
            List<Bytes> records = new ArrayList<>();
            for (int i = round; i < 8; i++) { // each round is shorter, so old records follow its last one
                records.add(pattern(round * 10 + i, 100));
                journal.append(List.of(records.getLast()));
            }
            assertThat(replay(start)).isEqualTo(records);
        }
    }

    @Test
    void recordsOfAnotherJournalAreNotReplayed() throws IOException {
        new Journal(files, new Journal.Position(7, START.sequence(), 0, 0)).append(List.of(pattern(1, 100)));

        assertThat(replay(START)).isEmpty();
    }

    @Test
    void aRecordThatIsTornAtAnyByteEndsTheJournal() throws IOException {
        Bytes first = pattern(1, 100);
        Bytes second = pattern(2, 4200);
        Journal journal = new Journal(files, START);
        journal.append(List.of(first));
        journal.append(List.of(second));
        ByteBuffer whole = ByteBuffer.allocate(8192);
        files.getFirst().read(4096, whole);
        for (int kept = 0; kept < HEADER + second.size(); kept += kept < 2 * HEADER ? 1 : 41) {
            byte[] torn = whole.array().clone();
            for (int i = kept; i < torn.length; i++) {
                torn[i] ^= 1;
            }
            files.getFirst().write(4096, ByteBuffer.wrap(torn));

            assertThat(replay(START)).as("torn after " + kept).containsExactly(first);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void powerFailuresThatKeepAnySectorsLoseNoAppendedRecord(int seed) throws IOException {
        Random random = new Random(seed);
        Journal.Position start = START;
        Journal journal = new Journal(files, start);
        for (int round = 0; round < 100; round++) {
            List<Bytes> records = new ArrayList<>();
            disk.failAfter(
                    random.nextInt(12),
                    random.nextBoolean()
                            ? SimulatedDisk.Fault.POWER_FAILURE_BEFORE
                            : SimulatedDisk.Fault.POWER_FAILURE_AFTER);
            Journal failing = journal;
            int switchAt = random.nextInt(8);
            assertThatThrownBy(() -> {
                        while (true) {
                            if (records.size() == switchAt) {
                                failing.switchFiles();
                            }
                            records.add(pattern(random.nextInt(), random.nextInt(20_000)));
                            failing.append(List.of(records.getLast()));
                        }
                    })
                    .isInstanceOf(IOException.class);
            disk.powerCycle(random);
            journal = new Journal(files, start);

            assertThat(replay(journal)).isIn(records, records.subList(0, records.size() - 1));
            start = journal.end();
        }
    }

    @Test
    void anUnreadableSectorMattersOnlyWhereARecordMayBe() throws IOException {
        List<Bytes> records = List.of(pattern(1, 100), pattern(2, 5000));
        Journal journal = new Journal(files, START);
        for (Bytes record : records) {
            journal.append(List.of(record));
        }

        assertThat(replay(new Journal(withUnreadableBlock(4), START))).isEqualTo(records);
        assertThatThrownBy(() -> replay(new Journal(withUnreadableBlock(2), START)))
                .hasMessage("Input/output error");
    }

    private List<BlockFile> withUnreadableBlock(long block) {
        record Failing(BlockFile file, long unreadable) implements BlockFile {
            @Override
            public void read(long position, ByteBuffer target) throws IOException {
                if (position <= unreadable && unreadable < position + target.remaining()) {
                    throw new IOException("Input/output error");
                }
                file.read(position, target);
            }

            @Override
            public void write(long position, ByteBuffer source) throws IOException {
                file.write(position, source);
            }

            @Override
            public void sync() throws IOException {
                file.sync();
            }

            @Override
            public void close() throws IOException {
                file.close();
            }
        }
        return files.stream()
                .<BlockFile>map(file -> new Failing(file, block * BlockFile.BLOCK))
                .toList();
    }

    @Test
    void aFileThatEndsWithinARecordEndsTheJournal(@TempDir Path directory) throws IOException {
        try (BlockFile one = DirectIoBlockFile.open(Files.createFile(directory.resolve("one")), true);
                BlockFile other = DirectIoBlockFile.open(Files.createFile(directory.resolve("other")), true)) {
            Journal journal = new Journal(List.of(one, other), START);
            journal.append(List.of(pattern(1, 100)));
            journal.append(List.of(pattern(2, 2_000_000)));
            for (long length : new long[] {1_500_001, 8192, 4100}) {
                try (RandomAccessFile file =
                        new RandomAccessFile(directory.resolve("one").toFile(), "rw")) {
                    file.setLength(length);
                }
                assertThat(replay(new Journal(List.of(one, other), START))).containsExactly(pattern(1, 100));
            }
        }
    }
}
