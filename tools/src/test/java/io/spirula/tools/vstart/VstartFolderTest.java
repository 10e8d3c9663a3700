package io.spirula.tools.vstart;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VstartFolderTest {
    @TempDir
    Path temporary;

    @Test
    void aFolderHasOnePathWhateverLinksLeadToIt() throws IOException {
        Path real = temporary.toRealPath().resolve("real");
        Path link = Files.createSymbolicLink(temporary.resolve("link"), Path.of("real"));
        assertThat(root(link)).as("before it exists").isEqualTo(real);
        Files.createDirectory(real);
        assertThat(root(link)).isEqualTo(real);
        assertThat(root(link.resolve("new/cluster"))).isEqualTo(real.resolve("new/cluster"));
    }

    @Test
    void aFileInPlaceOfAFolderIsRefusedInOneLine() throws IOException {
        Path file = Files.createFile(temporary.toRealPath().resolve("run"));
        assertThat(refusal(file)).isEqualTo("vstart: " + file + " is not a folder\n");
        assertThat(refusal(file.resolve("below"))).isEqualTo("vstart: " + file + " is not a folder\n");
        assertThat(refusal(temporary)).isEqualTo("vstart: " + file + ": File exists\n");
        Path loop = Files.createSymbolicLink(temporary.resolve("loop"), Path.of("loop"));
        assertThat(refusal(loop)).isEqualTo("vstart: " + loop + " is not a folder\n");
    }

    private static Path root(Path folder) throws IOException {
        String[] words = {"stop", "--dir", folder.toString()};
        return VstartArguments.parse(words).folder().root();
    }

    private String refusal(Path folder) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(text, true, UTF_8);
        String[] words = {"start", "--dir", folder.toString()};
        assertThat(Vstart.run(words, temporary, out, out)).isEqualTo(1);
        return text.toString(UTF_8);
    }
}
