package io.spirula.tools.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIOException;

import io.spirula.common.store.DirectoryTreeDeleter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Trains the caches of a distribution whose programs only record their calls. */
class AotCacheTrainerTest {
    @TempDir
    Path home;

    @Test
    void theFirstFailedStepEndsTheTrainingAndItsCluster() throws IOException {
        program("vstart", 0);
        program("crushtool", 3);
        program("osdmaptool", 0);
        List<String> progress = new ArrayList<>();
        String message = String.valueOf(catchIOException(new AotCacheTrainer(home, progress::add)::make));
        assertThat(progress).contains("training the AOT caches: crushtool");
        assertThat(message).contains("cannot train the AOT caches: 'crushtool' has ended with code 3; see ");
        Path log = Path.of(message.replaceAll(".*; see ", ""));
        assertThat(log).hasContent("vstart start\ncrushtool -c\nvstart destroy");
        assertThat(home.resolve("lib/aot")).doesNotExist();
        DirectoryTreeDeleter.delete(log.resolveSibling(""));
    }

    private void program(String name, int exitCode) throws IOException {
        Path script = Files.createDirectories(home.resolve("bin")).resolve(name);
        Files.writeString(script, "#!/bin/sh\necho %s $1\nexit %d\n".formatted(name, exitCode));
        assertThat(script.toFile().setExecutable(true)).isTrue();
    }
}
