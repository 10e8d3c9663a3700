package io.spirula.osd.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.auth.Keyring;
import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.types.EntityName;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OsdKeyGeneratorTest {
    @Test
    void aKeyIsMadeOnceAndForTheOsdAlone(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("keyring");
        Config config = Config.of(EntityName.parse("osd.3"), CephConf.EMPTY);
        OsdKeyGenerator.write(config, file, new Random(1), Instant.EPOCH);
        Keyring made = Keyring.load(file);
        assertThat(made.key(EntityName.parse("osd.3"))).isNotNull();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        OsdKeyGenerator.write(config, file, new Random(2), Instant.EPOCH);
        assertThat(Keyring.load(file)).isEqualTo(made);
    }

    @Test
    void anEmptyKeyringOfAnInterruptedMkfsIsFilled(@TempDir Path directory) throws Exception {
        Path file = Files.createFile(directory.resolve("keyring"));
        OsdKeyGenerator.write(Config.of(EntityName.parse("osd.3"), CephConf.EMPTY), file, new Random(1), Instant.EPOCH);
        assertThat(Keyring.load(file).key(EntityName.parse("osd.3"))).isNotNull();
    }
}
