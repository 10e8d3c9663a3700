package io.spirula.tools.rgwadmin;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.types.Errno;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.daemon.GatewayReactor;
import io.spirula.rgw.daemon.GatewayServer;
import io.spirula.rgw.daemon.GatewaySettings;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.store.file.FileStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandServerTest {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    @TempDir
    Path directory;

    private int run(String words) {
        PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        return RadosgwAdmin.run(
                List.of(("--standalone " + directory + " " + words).split(" ")),
                Map.of("CEPH_CONF", "/dev/null"),
                out,
                out);
    }

    @Test
    void aGatewayThatServesRunsTheCommandsAndSeesTheirChanges() throws IOException {
        try (NettyReactor main = NettyReactor.start("main");
                NettyReactor other = NettyReactor.start("other");
                FileStore store = FileStore.open(directory, main, false);
                GatewayServer gateway =
                        GatewayServer.open(main, store, GatewaySettings.LOCAL).join()) {
            Runnable stop = CommandServer.start(
                    directory, EncryptionSettings.DEFAULT, () -> new GatewayReactor(other, store.on(other)));
            Supplier<User> cached = () -> Objects.requireNonNull(CompletableFuture.allOf()
                    .thenComposeAsync(_ -> gateway.objects().users().find("anna"), main)
                    .join());

            assertThat(run("user create --uid anna --display-name Anna --rgw-user-max-buckets 7"))
                    .isZero();
            assertThat(cached.get().maxBuckets()).isEqualTo(7);
            assertThat(run("user suspend --uid anna")).isZero();
            assertThat(cached.get().suspended()).isTrue();
            assertThat(run("gc process --include-all")).isEqualTo(Errno.EBUSY);
            assertThat(run("user info --uid nobody")).isNotZero();
            assertThat(printed.toString(StandardCharsets.UTF_8)).contains("\"display_name\": \"Anna\"", "no user info");
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve("admin.sock"))))
                    .isEqualTo("rw-------");

            stop.run();
            assertThat(run("user list")).isEqualTo(1);
        }
    }
}
