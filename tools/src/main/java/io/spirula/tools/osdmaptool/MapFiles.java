package io.spirula.tools.osdmaptool;

import io.spirula.common.encoding.Bytes;
import io.spirula.tools.CommandFailed;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads and writes the tool's files, with Ceph's error messages. */
final class MapFiles {
    private MapFiles() {}

    /**
     * Reads a whole file.
     *
     * @throws IOException with Ceph's message
     */
    static Bytes read(String file) throws IOException {
        try {
            return Bytes.wrap(Files.readAllBytes(Path.of(file)));
        } catch (IOException e) {
            throw new IOException("can't open " + file + ": " + reason(e), e);
        }
    }

    /** Writes a whole file. A failure ends the command with {@code complaint} and the reason. */
    static void write(String file, Bytes bytes, String complaint) {
        try {
            Files.write(Path.of(file), bytes.toReadOnlyArray());
        } catch (IOException e) {
            throw new CommandFailed(complaint + reason(e));
        }
    }

    /** Returns Ceph's message for an error with a file. */
    static String reason(IOException e) {
        return switch (e.getCause() instanceof IOException cause ? cause : e) {
            case NoSuchFileException gone -> "(2) No such file or directory";
            case AccessDeniedException denied -> "(13) Permission denied";
            default ->
                String.valueOf(e.getMessage()).contains("Is a directory")
                        ? "(21) Is a directory"
                        : "(5) Input/output error";
        };
    }
}
