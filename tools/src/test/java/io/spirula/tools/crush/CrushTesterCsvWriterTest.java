package io.spirula.tools.crush;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the files of {@code --output-csv} with those that upstream Ceph's crushtool wrote for the same commands. */
class CrushTesterCsvWriterTest {
    private static final String PREFIX = "--output-name";

    @TempDir
    Path directory;

    private static InputStream resource(String name) {
        return Objects.requireNonNull(CrushTesterCsvWriterTest.class.getResourceAsStream("/crushtool/" + name), name);
    }

    /** Returns the recorded files of each command, by their names. */
    private static Map<String, SortedMap<String, String>> recorded() throws IOException {
        Map<String, SortedMap<String, String>> byNumber = new TreeMap<>();
        try (ZipInputStream zip = new ZipInputStream(resource("csv.zip"))) {
            for (ZipEntry e = zip.getNextEntry(); e != null; e = zip.getNextEntry()) {
                String[] parts = e.getName().split("/");
                byNumber.computeIfAbsent(parts[0], n -> new TreeMap<>())
                        .put(parts[1], new String(zip.readAllBytes(), StandardCharsets.ISO_8859_1));
            }
        }
        return byNumber;
    }

    private int run(String command) throws IOException {
        List<String> words = new ArrayList<>(List.of(command.split(" ")));
        String map = words.get(1);
        try (InputStream in = new GZIPInputStream(resource(map + ".gz"))) {
            Files.write(directory.resolve(map), in.readAllBytes());
        }
        words.set(1, directory.resolve(map).toString());
        if (!words.contains(PREFIX)) {
            words.addAll(List.of(PREFIX, "x"));
        }
        int name = words.indexOf(PREFIX) + 1;
        words.set(name, directory.resolve(words.get(name)).toString());
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
        return CrushTool.run(words.toArray(String[]::new), InputStream.nullInputStream(), nowhere, nowhere);
    }

    private SortedMap<String, String> written() throws IOException {
        SortedMap<String, String> files = new TreeMap<>();
        try (Stream<Path> all = Files.list(directory)) {
            for (Path file : all.filter(f -> f.toString().endsWith(".csv")).toList()) {
                files.put(
                        file.getFileName().toString().replaceFirst("^x-", ""),
                        Files.readString(file, StandardCharsets.ISO_8859_1));
                Files.delete(file);
            }
        }
        return files;
    }

    @Test
    void theFilesMatchUpstream() throws IOException {
        for (SortedMap<String, String> expected : recorded().values()) {
            String command = Objects.requireNonNull(expected.remove("command"));
            assertThat(run(command)).as(command).isZero();
            assertThat(written()).as(command).isEqualTo(expected).isNotEmpty();
        }
    }

    @Test
    void aMissingDirectoryIsAnError() throws IOException {
        assertThat(run("-i a.bin --test --output-csv --output-name none/x")).isEqualTo(1);
    }
}
