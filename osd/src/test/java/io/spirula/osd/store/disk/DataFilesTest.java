package io.spirula.osd.store.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataFilesTest {
    private static final int BLOCK = BlockFile.BLOCK;

    @TempDir
    Path directory;

    private static ByteBuffer filled(int blocks, long seed) {
        byte[] bytes = new byte[blocks * BLOCK];
        new Random(seed).nextBytes(bytes);
        return BlockFile.buffer(bytes.length).put(bytes).flip();
    }

    @Test
    void transfersAcrossFilesAndBeyond16TiBAreReadAfterARestart() throws IOException {
        List<Long> positions = new ArrayList<>(List.of(DataFiles.FILE_BYTES - BLOCK, 30L << 40));
        for (long i = 0; i < 100; i++) {
            positions.add(i * 5 * BLOCK);
        }
        try (DataFiles files = new DataFiles(directory, DataFiles.FILE_BYTES, true)) {
            files.writeAll(positions.stream()
                    .map(at -> new BlockFile.Transfer(at, filled(3, at)))
                    .toList());
            files.sync();
        }

        try (DataFiles files = new DataFiles(directory, DataFiles.FILE_BYTES, false)) {
            List<BlockFile.Transfer> reads = positions.stream()
                    .map(at -> new BlockFile.Transfer(at, BlockFile.buffer(3 * BLOCK)))
                    .toList();
            files.readAll(reads);
            assertThat(reads).allMatch(read -> read.buffer().clear().equals(filled(3, read.position())));
            assertThatThrownBy(() -> files.read(5L << 40, BlockFile.buffer(BLOCK)))
                    .hasMessageEndingWith("block.5 is missing");
        }
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("block", "block.1", "block.30");
    }

    @Test
    void theSpaceOfAFileIsKnownAgainAfterItCouldNotBeOpenedOnce() throws IOException {
        try (DataFiles files = new DataFiles(directory, DataFiles.FILE_BYTES, true)) {
            files.write(1L << 30, filled(1, 1));
            Path away = Files.move(DataFiles.first(directory), directory.resolve("away")); // as if descriptors lacked
            assertThat(files.allocatedBytes()).isGreaterThan(1L << 30);
            Files.move(away, DataFiles.first(directory));

            assertThat(files.allocatedBytes()).isLessThan(1L << 29);
        }
    }

    @Test
    void aReadBehindTheEndFailsAmongOthers() throws IOException {
        try (DataFiles files = new DataFiles(directory, DataFiles.FILE_BYTES, true)) {
            files.write(0, filled(1, 1));
            List<BlockFile.Transfer> reads = List.of(
                    new BlockFile.Transfer(0, BlockFile.buffer(BLOCK)),
                    new BlockFile.Transfer(1L << 30, BlockFile.buffer(BLOCK)));

            assertThatThrownBy(() -> files.readAll(reads)).isInstanceOf(EOFException.class);
        }
    }
}
