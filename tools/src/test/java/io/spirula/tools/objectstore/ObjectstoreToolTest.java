package io.spirula.tools.objectstore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ObjectstoreToolTest {
    @ParameterizedTest
    @CsvSource({"/dev/null, is not an OSD's directory", "/dev/nonesuch, No such file or directory"})
    void aWrongDataPathIsExplained(String path, String reason) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream print = new PrintStream(out, true, UTF_8);
        List<String> words = List.of("--data-path", path, "--op", "list-pgs");
        assertThat(ObjectstoreTool.run(words, InputStream.nullInputStream(), print, print))
                .isEqualTo(1);
        assertThat(out.toString(UTF_8)).contains(path + " " + reason).hasLineCount(1);
    }
}
