package io.spirula.common.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.mgr.MgrMap;
import io.spirula.common.maps.mon.MonMap;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TimeZone;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Compares the JSON of the cluster maps with the dumps of upstream Ceph, byte by byte. */
class MapDumpTest {
    private static final Path RECORDED = Path.of("../core/src/test/resources/osdmap");
    private static final TimeZone HERE = TimeZone.getDefault();

    @BeforeAll
    static void useTheTimeZoneOfTheRecording() {
        TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
    }

    @AfterAll
    static void restoreTheTimeZone() {
        TimeZone.setDefault(HERE);
    }

    private static String compact(Consumer<JsonFormatter> members) {
        JsonFormatter f = JsonFormatter.compact();
        f.object("map", () -> members.accept(f));
        return f.toString();
    }

    private static FileSystem corpus() throws IOException {
        return FileSystems.newFileSystem(RECORDED.resolve("corpus.zip"));
    }

    private static Bytes read(Path file) throws IOException {
        return Bytes.wrap(Files.readAllBytes(file));
    }

    private static Bytes gunzip(String name) throws IOException {
        try (InputStream in = new GZIPInputStream(Files.newInputStream(RECORDED.resolve(name)))) {
            return Bytes.wrap(in.readAllBytes());
        }
    }

    @Test
    void osdMapsAreDumpedAsCephDid() throws IOException {
        int maps = 0;
        try (FileSystem corpus = corpus();
                DirectoryStream<Path> dumps =
                        Files.newDirectoryStream(corpus.getPath("/"), "{[0-9],[0-9][0-9]}.json")) {
            for (Path dump : dumps) {
                OsdMap map = OsdMap.CODEC.fromBytes(
                        read(corpus.getPath(dump.toString().replace(".json", ".full.bin"))));
                assertThat(compact(map::dump))
                        .as("%s", dump)
                        .isEqualTo(read(dump).utf8().strip());
                maps++;
            }
        }
        assertThat(maps).isGreaterThan(10);
    }

    @Test
    void theMonitorMapIsDumpedAsCephDid() throws IOException {
        try (FileSystem corpus = corpus()) {
            JsonFormatter f = JsonFormatter.pretty();
            f.openObject("monmap");
            MonMap.CODEC.fromBytes(read(corpus.getPath("monmap.bin"))).dump(f);
            f.array("quorum", () -> f.put("rank", 0));
            f.close();
            assertThat(f.toString().strip())
                    .isEqualTo(read(corpus.getPath("monmap.json")).utf8().strip());
        }
    }

    @Test
    void theManagerMapIsDumpedAsCephDid() throws IOException {
        MgrMap map = MgrMap.CODEC.fromBytes(gunzip("mgrmap.bin.gz"));
        assertThat(compact(map::dump)).isEqualTo(gunzip("mgrmap.json.gz").utf8().strip());
    }
}
