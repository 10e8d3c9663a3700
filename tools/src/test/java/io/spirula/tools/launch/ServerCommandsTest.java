package io.spirula.tools.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.host.ServerOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ServerCommandsTest {
    private static ServerOptions withPort(String frontends) {
        return parse("--port", "9000", "--rgw-frontends", frontends, "disk");
    }

    private static ServerOptions parse(String... arguments) {
        var command = new ServerCommands.Serve();
        new CommandLine(command).parseArgs(arguments);
        return command.options(Map.of());
    }

    @Test
    void theConfFileStandsInForOptionsThatAreNotGiven(@TempDir Path temp) throws IOException {
        String file = Files.writeString(temp.resolve("my.conf"), """
                [global]
                public_addr = 127.0.0.2
                mgr/dashboard/ssl_server_port = 9443
                [client]
                rgw frontends = ssl_endpoint=127.0.0.1:7443 ssl_certificate=s3.pem
                """).toString();

        assertThat(parse("-c", file, "disk"))
                .extracting(ServerOptions::frontends, ServerOptions::address, ServerOptions::consolePort)
                .containsExactly("ssl_endpoint=127.0.0.1:7443 ssl_certificate=s3.pem", "127.0.0.2", 9443);
        assertThat(parse("-c", file, "--rgw-frontends=port=1", "--public-addr=::1", "--console-port=2", "disk"))
                .extracting(ServerOptions::frontends, ServerOptions::address, ServerOptions::consolePort)
                .containsExactly("port=1", "::1", 2);
    }

    @Test
    void aMediumIsGivenToOneOfTheDisks() {
        assertThat(parse("--ssd", "./a/", "--hdd", "b", "a", "b", "c").media())
                .isEqualTo(Map.of(
                        Path.of("a").toAbsolutePath(), "ssd", Path.of("b").toAbsolutePath(), "hdd"));
        assertThatThrownBy(() -> parse("--ssd", "d", "a")).hasMessageContaining("one of the server's disks");
        assertThatThrownBy(() -> parse("--ssd", "a", "--hdd", "a", "a")).hasMessageContaining("either");
    }

    @Test
    void theMemoryIsASize() {
        assertThat(parse("--memory", "2147483648", "disk").directories()).containsExactly(Path.of("disk"));
        assertThatThrownBy(() -> parse("--memory", "1,5G", "disk"))
                .hasMessageStartingWith("--memory: '1,5G' is ambiguous");
    }

    @Test
    void theGatewaysOptionsAreReadAsRadosgwReadsThem() {
        ServerOptions options = parse(("--rgw-dns-name s3.example --rgw-enable-ops-log a --rgw_verify_ssl 0 b"
                        + " --rgw-crypt-encrypt-all=AES256 --no-rgw-crypt-require-ssl")
                .split(" "));
        assertThat(options.directories()).containsExactly(Path.of("a"), Path.of("b"));
        assertThat(options.conf().section("global"))
                .isEqualTo(Map.of(
                        "rgw_dns_name", "s3.example",
                        "rgw_enable_ops_log", "true",
                        "rgw_verify_ssl", "false",
                        "rgw_crypt_encrypt_all", "AES256",
                        "rgw_crypt_require_ssl", "false"));
    }

    @Test
    void aGatewayOptionThatCannotTakeEffectIsRefused() {
        assertThatThrownBy(() -> parse("--rgw-dns-nmae", "s3", "disk")).hasMessageContaining("--rgw-dns-nmae");
        assertThatThrownBy(() -> parse("--rgw-console-port", "disk")).hasMessageContaining("rgw_console_port");
        assertThatThrownBy(() -> parse("--rgw-crypt-encrypt-all", "yes", "disk"))
                .hasMessageContaining("AES256");
        assertThatThrownBy(() -> parse("--rgw-crypt-encrypt-all=", "disk")).hasMessageContaining("empty");
        assertThatThrownBy(() -> parse("--no-gateway", "--rgw-dns-name", "s3", "disk"))
                .hasMessage("--rgw-dns-name needs the gateway");
    }

    @Test
    void aPortDoesNotOpenAllAddressesBesideAnEndpoint() {
        assertThatThrownBy(() -> withPort("endpoint=127.0.0.1:7480")).hasMessageContaining("all addresses");
        assertThatThrownBy(() -> withPort("ssl_endpoint=127.0.0.1:7443")).hasMessageContaining("all addresses");
        assertThat(withPort("ssl_port=7443").frontends()).isEqualTo("port=9000 ssl_port=7443");
    }
}
