package io.spirula.it.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.testing.InProcessCluster;
import io.spirula.testing.SpirulaCluster;
import io.spirula.tools.ceph.CephCommand;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@SpirulaCluster(osds = 1)
class TellHelpTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "osd.*, help, 0, dump_ops_in_flight",
        "osd.*, --help, 0, dump_ops_in_flight",
        "mon.*, help, 0, mon_status",
        "mds.*, help, 2, there is no mds.*",
    })
    void theHelpOfAllDaemonsOfATypeIsThatOfTheFirst(
            String target, String word, int code, String expected, InProcessCluster cluster) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(text, true, UTF_8);
        String[] words = {"-c", cluster.writeConf(directory).toString(), "tell", target, word};
        assertThat(CephCommand.run(words, Map.of(), InputStream.nullInputStream(), out, out))
                .isEqualTo(code);
        assertThat(text.toString(UTF_8)).contains(expected);
    }
}
