package io.spirula.osd.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.config.Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreFactsTest {
    @Test
    void linksAndOptionsAreUnusedIfTheStoreHasOtherPlaces(@TempDir Path folder) throws IOException {
        Path store = Files.createDirectory(folder.resolve("store"));
        Path disk = Files.createFile(folder.resolve("disk"));
        Path other = Files.createDirectory(folder.resolve("other"));
        Files.createSymbolicLink(store.resolve("block"), disk);
        Files.createSymbolicLink(folder.resolve("block"), Path.of("disk"));
        Config same = Config.defaults().withDefaults(Map.of("bluestore_block_path", disk.toString()));
        assertThat(StoreFacts.unusedPlaces(folder, store, same)).isEmpty();

        Path link = Files.createSymbolicLink(folder.resolve("block.db"), other);
        Config moved = Config.defaults().withDefaults(Map.of("bluestore_block_path", other.toString()));
        assertThat(StoreFacts.unusedPlaces(folder, store, moved))
                .containsExactly(link.toString(), "bluestore_block_path = " + other);
    }
}
