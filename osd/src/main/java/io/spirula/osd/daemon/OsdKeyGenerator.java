package io.spirula.osd.daemon;

import static io.spirula.common.config.GlobalConf.KEYRING;

import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.KeyType;
import io.spirula.common.auth.Keyring;
import io.spirula.common.config.Config;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.random.RandomGenerator;

/**
 * Creates an OSD's key for {@code ceph-osd --mkfs --mkkey}. The administrator registers the key with {@code ceph auth
 * add}.
 */
final class OsdKeyGenerator {
    private OsdKeyGenerator() {}

    /**
     * Writes the keyring that the configuration names, readable by its owner only. An existing keyring is kept, unless
     * it is empty because an earlier --mkfs was interrupted.
     *
     * @param usual the path of the keyring if the configuration names none
     */
    static void write(Config config, Path usual, RandomGenerator random, Instant now) throws IOException {
        Path file = Path.of(config.ifSet(KEYRING).orElse(usual.toString()));
        String text = Keyring.of(config.name(), CryptoKey.generate(KeyType.AES256K, random, now))
                .print();
        try {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        } catch (FileAlreadyExistsException e) {
            if (Files.size(file) > 0) {
                return;
            }
        }
        Files.writeString(file, text);
    }
}
