package io.spirula.osd.store.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OverlayBlockFileTest {
    private static final int BLOCKS = 16;

    @Test
    void readsShowTheWritesAndTheFileStaysAsItIs(@TempDir Path directory) throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        byte[] model = new byte[BLOCKS * BlockFile.BLOCK];
        random.nextBytes(model);
        byte[] original = model.clone();
        Path path = Files.write(directory.resolve("file"), original);
        try (BlockFile below = DirectIoBlockFile.open(path, false)) {
            BlockFile file = new OverlayBlockFile(below, model.length);
            for (int step = 0; step < 100; step++) {
                int start = random.nextInt(BLOCKS);
                int from = start * BlockFile.BLOCK;
                boolean writes = step % 10 == 0;
                byte[] data = new byte
                        [random.nextInt(1, Math.min(writes ? 2 : BLOCKS, BLOCKS - start) + 1) * BlockFile.BLOCK];
                if (writes) {
                    random.nextBytes(data);
                    file.write(from, ByteBuffer.wrap(data));
                    System.arraycopy(data, 0, model, from, data.length);
                } else {
                    ByteBuffer target = BlockFile.buffer(data.length);
                    file.read(from, target);
                    assertThat(target.flip()).isEqualTo(ByteBuffer.wrap(model, from, data.length));
                }
            }
            BlockFile small = new OverlayBlockFile(below, BlockFile.BLOCK);
            small.write(0, ByteBuffer.allocate(2 * BlockFile.BLOCK));
            assertThatThrownBy(() -> small.write(0, ByteBuffer.allocate(BlockFile.BLOCK)))
                    .hasMessageContaining("filled");
        }
        assertThat(path).hasBinaryContent(original);
    }
}
