package io.spirula.osd.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.config.Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OsdStoreMetadataReportTest {
    @Test
    void linksAndOptionsAreUnusedIfTheStoreHasOtherDevicePaths(@TempDir Path directory) throws IOException {
        Path store = Files.createDirectory(directory.resolve("store"));
        Path disk = Files.createFile(directory.resolve("disk"));
        Path other = Files.createDirectory(directory.resolve("other"));
        Files.createSymbolicLink(store.resolve("block"), disk);
        Files.createSymbolicLink(directory.resolve("block"), Path.of("disk"));
        Config same = Config.defaults().withDefaults(Map.of("bluestore_block_path", disk.toString()));
        assertThat(OsdStoreMetadataReport.unusedDevicePaths(directory, store, same))
                .isEmpty();

        Path link = Files.createSymbolicLink(directory.resolve("block.db"), other);
        Config moved = Config.defaults().withDefaults(Map.of("bluestore_block_path", other.toString()));
        assertThat(OsdStoreMetadataReport.unusedDevicePaths(directory, store, moved))
                .containsExactly(link.toString(), "bluestore_block_path = " + other);
    }
}
