package io.spirula.rgw.daemon;

import io.spirula.common.config.ConfigException;
import io.spirula.common.env.LogRateLimiter;
import io.spirula.common.kms.WrappingKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The file in a standalone gateway's directory that names the wrapping key. It tells which key a backup needs, and
 * stops a start without that key before the database is opened, which would change its files.
 */
record WrappingKeyLabel(Path directory) {
    private Path file() {
        return directory.resolve("wrapped-by");
    }

    /**
     * Checks that the named key is among the given ones.
     *
     * @throws ConfigException if it is not
     */
    void require(WrappingKey given) {
        String name = read();
        if (!name.isEmpty() && !given.names().contains(name)) {
            throw new ConfigException(file() + " says that this store needs " + LogRateLimiter.printable(name)
                    + ", but the option wrapping_key (--wrapping-key, " + WrappingKey.VARIABLE + ") gives " + given);
        }
    }

    private String read() {
        try {
            return Files.exists(file())
                    ? Files.readString(file(), StandardCharsets.ISO_8859_1).strip()
                    : "";
        } catch (IOException e) {
            throw new ConfigException("cannot read " + file() + ": " + e.getMessage(), e);
        }
    }

    /** Records the name of the key that wraps the ring now, which is empty if none does. */
    void write(String name) {
        try {
            if (!name.equals(read())) { // An empty file, as a crash may leave it, only saves the check.
                Files.writeString(
                        file(),
                        name + "\n",
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.SYNC);
            }
        } catch (IOException e) {
            throw new ConfigException("cannot write " + file() + ": " + e.getMessage(), e);
        }
    }
}
