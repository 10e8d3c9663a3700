package io.spirula.it.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.types.Errno;
import io.spirula.testing.InProcessCluster;
import io.spirula.testing.SpirulaCluster;
import io.spirula.tools.ceph.CephCommand;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that {@code ceph -o FILE} loses neither the file's contents nor a new key. */
@SpirulaCluster(osds = 1)
class OutputFileTest {
    @TempDir
    Path directory;

    @Test
    void onlyASuccessfulCommandReplacesTheFile(InProcessCluster cluster) throws IOException {
        Path keyring = Files.writeString(directory.resolve("keyring.out"), "the only key");

        assertThat(auth(cluster, "get", "client.mistyped", keyring)).isEqualTo(Errno.ENOENT);
        assertThat(keyring).hasContent("the only key");

        assertThat(auth(cluster, "get", "client.admin", keyring)).isZero();
        assertThat(keyring).content().startsWith("[client.admin]");
    }

    @Test
    void aKeyIsNotRotatedIfTheFileCannotBeWritten(InProcessCluster cluster) {
        Path before = directory.resolve("before");
        Path after = directory.resolve("after");
        assertThat(auth(cluster, "get-or-create-key", "client.app", before)).isZero();

        assertThat(auth(cluster, "rotate", "client.app", directory.resolve("missing/keyring")))
                .isOne();
        assertThat(auth(cluster, "rotate", "client.app", directory)).isOne();

        assertThat(auth(cluster, "get-or-create-key", "client.app", after)).isZero();
        assertThat(after).isNotEmptyFile().hasSameTextualContentAs(before);
    }

    private int auth(InProcessCluster cluster, String verb, String entity, Path output) {
        String[] words = {"-c", cluster.writeConf(directory).toString(), "auth", verb, entity, "-o", output.toString()};
        return CephCommand.run(words, Map.of(), InputStream.nullInputStream(), System.out, System.err);
    }
}
