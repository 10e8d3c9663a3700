package io.spirula.tools.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContainerScriptTest {
    @TempDir
    Path directory;

    private Path data;

    @BeforeEach
    void install() throws IOException {
        data = directory.resolve("data/osd/ceph-0");
        Path script = Files.createDirectories(directory.resolve("lib")).resolve("container.sh");
        Files.writeString(
                script,
                Files.readString(Path.of("src/main/dist/container.sh"))
                        .replace("/var/lib/ceph", directory.resolve("data").toString()));
        Path daemon = Files.createDirectories(directory.resolve("bin")).resolve("ceph-osd");
        Files.writeString(daemon, """
            #!/bin/sh
            case "$*" in *--mkfs*) ;; *) exit 0 ;; esac
            echo new > "%s/store"
            [ ! -e "%s/fail" ]
            """.formatted(data, directory));
        Files.setPosixFilePermissions(daemon, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private int start() throws IOException, InterruptedException {
        return new ProcessBuilder("sh", directory.resolve("lib/container.sh").toString(), "osd", "0")
                .inheritIO()
                .start()
                .waitFor();
    }

    @Test
    void theFirstStartCreatesTheStore() throws Exception {
        Files.createDirectories(data.resolve("lost+found"));
        assertThat(start()).isZero();
        assertThat(data.resolve("store")).hasContent("new");
    }

    @Test
    void aStoreThatAnotherProgramCreatedIsKept() throws Exception {
        Files.writeString(Files.createDirectories(data).resolve("store"), "old");
        assertThat(start()).isZero();
        assertThat(data.resolve("store")).hasContent("old");
    }

    @Test
    void anInterruptedFirstStartIsRepeated() throws Exception {
        Path fail = Files.createFile(directory.resolve("fail"));
        assertThat(start()).isNotZero();
        Files.writeString(data.resolve("store"), "half");
        Files.delete(fail);
        assertThat(start()).isZero();
        assertThat(data.resolve("store")).hasContent("new");
        Files.writeString(data.resolve("store"), "used");
        assertThat(start()).isZero();
        assertThat(data.resolve("store")).hasContent("used");
    }
}
