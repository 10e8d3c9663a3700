package io.spirula.rgw.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.rgw.storage.User;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RootKeyTest {
    @Test
    void miniosVariablesAndFilesGiveTheKey(@TempDir Path directory) throws IOException {
        Path secret = Files.writeString(directory.resolve("secret"), "\ufeffopen sesame \r\n\r\n");
        assertThat(RootKey.in(Map.of("MINIO_ROOT_USER", "root", "MINIO_ROOT_PASSWORD_FILE", secret.toString())))
                .isEqualTo(new User.AccessKey("root", "open sesame", "", true));
        assertThat(RootKey.in(Map.of())).isNull();
    }

    @Test
    void theLineBreakThatEchoLeavesInASecretIsNoPartOfTheKey() {
        assertThat(RootKey.in(Map.of("RGW_ACCESS_KEY", "root\n", "RGW_SECRET_KEY", "open sesame \r\n")))
                .isEqualTo(new User.AccessKey("root", "open sesame ", "", true));
    }

    @Test
    void aCommentThatSystemdHasAppendedIsRefusedWithoutShowingTheSecret() {
        for (String value : new String[] {"sesame # of root", "sesame #root", "sesame# of root"}) {
            assertThatThrownBy(() -> RootKey.value(Map.of("RGW_SECRET_KEY", value), "RGW_SECRET_KEY"))
                    .hasMessageContaining("comment")
                    .hasMessageNotContaining("sesame");
        }
        assertThat(RootKey.value(Map.of("RGW_SECRET_KEY", "open#sesame"), "RGW_SECRET_KEY"))
                .isEqualTo("open#sesame");
    }

    @Test
    void anIncompleteKeyIsRefusedInsteadOfReplacedByARandomOne() {
        assertThatThrownBy(() -> RootKey.in(Map.of("RGW_ACCESS_KEY", "root")))
                .hasMessage("RGW_ACCESS_KEY and RGW_SECRET_KEY belong together");
        assertThatThrownBy(() -> RootKey.in(Map.of("RGW_ACCESS_KEY", "root", "RGW_SECRET_KEY", "")))
                .hasMessageEndingWith("must not be empty");
        assertThatThrownBy(() -> RootKey.in(Map.of("RGW_SECRET_KEY_FILE", "absent")))
                .hasMessageStartingWith("RGW_SECRET_KEY_FILE: cannot read");
    }
}
