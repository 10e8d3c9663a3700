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

class FileBackedDataDeviceTest {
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
        List<Long> positions = new ArrayList<>(List.of(FileBackedDataDevice.FILE_BYTES - BLOCK, 30L << 40));
        for (long i = 0; i < 100; i++) {
            positions.add(i * 5 * BLOCK);
        }
        try (FileBackedDataDevice files = new FileBackedDataDevice(directory, FileBackedDataDevice.FILE_BYTES, true)) {
            files.writeAll(positions.stream()
                    .map(at -> new BlockFile.BufferAtPosition(at, filled(3, at)))
                    .toList());
            files.sync();
        }

        try (FileBackedDataDevice files = new FileBackedDataDevice(directory, FileBackedDataDevice.FILE_BYTES, false)) {
            List<BlockFile.BufferAtPosition> reads = positions.stream()
                    .map(at -> new BlockFile.BufferAtPosition(at, BlockFile.buffer(3 * BLOCK)))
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
        try (FileBackedDataDevice files = new FileBackedDataDevice(directory, FileBackedDataDevice.FILE_BYTES, true)) {
            files.write(1L << 30, filled(1, 1));
            Path away = Files.move(
                    FileBackedDataDevice.first(directory), directory.resolve("away")); // as if descriptors lacked
            assertThat(files.allocatedBytes()).isGreaterThan(1L << 30);
            Files.move(away, FileBackedDataDevice.first(directory));

            assertThat(files.allocatedBytes()).isLessThan(1L << 29);
        }
    }

    @Test
    void aReadBehindTheEndFailsAmongOthers() throws IOException {
        try (FileBackedDataDevice files = new FileBackedDataDevice(directory, FileBackedDataDevice.FILE_BYTES, true)) {
            files.write(0, filled(1, 1));
            List<BlockFile.BufferAtPosition> reads = List.of(
                    new BlockFile.BufferAtPosition(0, BlockFile.buffer(BLOCK)),
                    new BlockFile.BufferAtPosition(1L << 30, BlockFile.buffer(BLOCK)));

            assertThatThrownBy(() -> files.readAll(reads)).isInstanceOf(EOFException.class);
        }
    }
}
