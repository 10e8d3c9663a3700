package io.spirula.osd.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.osd.OsdException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CrushLocationHookProcessTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    private String run(String script, Duration patience) throws IOException {
        Path hook = directory.resolve("hook");
        Files.writeString(hook, "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(hook, PosixFilePermissions.fromString("rwxr-xr-x"));
        return new CrushLocationHookProcess()
                .run(List.of(hook.toString(), "--cluster", "ceph", "--id", "0", "--type", "osd"), patience)
                .toCompletableFuture()
                .join();
    }

    @Test
    void theHookIsToldWhoAsks() throws IOException {
        assertThat(run("echo \"$@\"", LONG)).isEqualTo("--cluster ceph --id 0 --type osd");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "echo host=a; echo no idea >&2; echo more >&2; exit 3 | failed with exit status 3: no idea",
                "exit 1                                               | failed with exit status 1",
                "head -c 300000 /dev/zero                             | printed more than 100 KiB",
                "head -c 300000 /dev/zero; sleep 1000 & wait          | printed more than 100 KiB",
            })
    void aHookThatFailsIsDescribedInOneLine(String script, String complaint) {
        assertThatThrownBy(() -> run(script, LONG))
                .hasCauseInstanceOf(OsdException.class)
                .hasMessageContaining(complaint)
                .message()
                .doesNotContain("\n");
    }

    @Test
    void aHookThatDoesNotEndIsKilled() {
        assertThatThrownBy(() -> run("sleep 1000 & wait", Duration.ofMillis(1)))
                .hasMessageContaining("did not end within");
    }

    @Test
    void aHookMayLeaveAProcessBehindThatHasItsOutputOpen() throws IOException {
        assertThat(run("echo host=a; sleep 5 &", LONG)).isEqualTo("host=a");
    }

    @Test
    void aHookThatIsNoProgramIsAnError() {
        assertThatThrownBy(() -> new CrushLocationHookProcess()
                        .run(List.of(directory.resolve("none").toString()), LONG)
                        .toCompletableFuture()
                        .join())
                .hasCauseInstanceOf(OsdException.class)
                .hasMessageContaining("can't be run");
    }
}
