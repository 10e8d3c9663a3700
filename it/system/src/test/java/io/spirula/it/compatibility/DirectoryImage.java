package io.spirula.it.compatibility;

import io.spirula.common.encoding.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * The contents of a directory tree by relative paths. The path of a directory ends with a slash. Files are sparse, so
 * they are kept in pieces with the names {@code PATH@OFFSET}, without the pieces that have only zeros.
 */
record DirectoryImage(SortedMap<String, Bytes> files) {
    /** RocksDB's diagnostics and the configuration describe the recording machine. A reserve is only unused space. */
    private static final Pattern OMITTED = Pattern.compile("LOG(\\.old.*)?|OPTIONS-.*|ceph\\.conf|reserve");

    private static final int PIECE_BYTES = 1 << 20;
    private static final Bytes HOLE = Bytes.zeros(PIECE_BYTES);
    private static final int ATTEMPTS = 20;

    /** Returns the files as a crash would leave them: reads them until the stores' threads change nothing meanwhile. */
    static DirectoryImage of(Path root) throws IOException {
        DirectoryImage previous = read(root);
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            DirectoryImage next = read(root);
            if (next.equals(previous)) {
                return next;
            }
            previous = next;
        }
        throw new IOException("the files in " + root + " keep changing");
    }

    private static DirectoryImage read(Path root) throws IOException {
        SortedMap<String, Bytes> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(root)) {
            for (Path path : all.skip(1).toList()) {
                if (Files.isDirectory(path)) {
                    files.put(root.relativize(path) + "/", Bytes.EMPTY);
                } else if (!OMITTED.matcher(path.getFileName().toString()).matches()) {
                    readPieces(path, (offset, piece) -> files.put(root.relativize(path) + "@" + offset, piece));
                }
            }
        }
        return new DirectoryImage(files);
    }

    /** Reads the pieces of a file. The last one is short or empty, and so gives the file's length. */
    private static void readPieces(Path file, BiConsumer<Long, Bytes> pieces) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] buffer = new byte[PIECE_BYTES];
            int length = PIECE_BYTES;
            for (long offset = 0; length == PIECE_BYTES; offset += length) {
                length = in.readNBytes(buffer, 0, PIECE_BYTES);
                Bytes piece = Bytes.wrap(buffer, 0, length);
                if (!piece.equals(HOLE)) {
                    pieces.accept(offset, Bytes.wrap(piece.toArray()));
                }
            }
        }
    }

    void zip(Path archive) throws IOException {
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(archive))) {
            for (var file : files.entrySet()) {
                out.putNextEntry(new ZipEntry(file.getKey()));
                out.write(file.getValue().toReadOnlyArray());
            }
        }
    }

    static void unzip(Path archive, Path root) throws IOException {
        try (ZipInputStream in = new ZipInputStream(Files.newInputStream(archive))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                if (entry.isDirectory()) {
                    Files.createDirectories(root.resolve(entry.getName()));
                } else {
                    int at = entry.getName().lastIndexOf('@');
                    long offset = Long.parseLong(entry.getName().substring(at + 1));
                    try (var file = new RandomAccessFile(
                            root.resolve(entry.getName().substring(0, at)).toFile(), "rw")) {
                        file.setLength(Math.max(file.length(), offset));
                        file.seek(offset);
                        file.write(in.readAllBytes());
                    }
                }
            }
        }
    }
}
