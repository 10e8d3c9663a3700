package io.spirula.rgw.daemon;

import io.spirula.common.config.ConfigException;
import io.spirula.rgw.provision.Origin;
import io.spirula.rgw.provision.SecretSource;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Reads a provisioning file and the secrets that it refers to, from this process's environment and file system.
 *
 * @param directory the place to which the paths of secrets are relative
 */
public record LocalSecrets(Map<String, String> environment, Path directory) implements SecretSource {
    private static final int SECRET_BYTES_MAX = 4096;

    /** Returns the secrets for a file, whose references are relative to its directory. */
    public static LocalSecrets beside(Path file, Map<String, String> environment) {
        return new LocalSecrets(environment, file.toAbsolutePath().resolveSibling(""));
    }

    @Override
    public String read(Kind kind, String name) {
        if (kind == Kind.FILE) {
            try {
                return text(directory.resolve(name), SECRET_BYTES_MAX);
            } catch (InvalidPathException e) {
                throw new ConfigException("the path is invalid", e);
            }
        }
        String value = environment.get(name);
        if (value == null) { // A name in another form may be the secret itself, which a template has filled in.
            throw new ConfigException(
                    "the environment variable " + (name.matches("[A-Z_][A-Z0-9_]*") ? name + " " : "") + "is not set");
        }
        return value;
    }

    /** Returns the text of a file. Fails with a {@link ConfigException} if it is missing, too long or no UTF-8. */
    public static String text(Path file, int bytesMax) {
        try (InputStream in = new FileInputStream(file.toFile())) {
            return text(file.toString(), in, bytesMax);
        } catch (IOException e) {
            throw new ConfigException("cannot read " + e.getMessage(), e);
        }
    }

    /** Reads a stream like {@link #text(Path, int)}. */
    public static String text(String name, InputStream in, int bytesMax) throws IOException {
        byte[] bytes = in.readNBytes(bytesMax + 1);
        if (bytes.length > bytesMax) {
            throw new ConfigException(name + " has more than " + bytesMax + " bytes");
        }
        ByteBuffer input = ByteBuffer.wrap(bytes);
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(input).toString();
        } catch (CharacterCodingException e) {
            long breaks = IntStream.range(0, input.position())
                    .filter(i -> bytes[i] == '\n')
                    .count();
            throw new Origin(name, (int) breaks + 1).mistake("the text is no UTF-8");
        }
    }
}
