package io.spirula.tools.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.host.ServerOptions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ServerCommandsTest {
    private static ServerOptions withPort(String frontends) {
        var command = new ServerCommands.Serve();
        new CommandLine(command).parseArgs("--port", "9000", "--rgw-frontends", frontends, "disk");
        return command.options(Map.of());
    }

    @Test
    void aPortDoesNotOpenAllAddressesBesideAnEndpoint() {
        assertThatThrownBy(() -> withPort("endpoint=127.0.0.1:7480")).hasMessageContaining("all addresses");
        assertThatThrownBy(() -> withPort("ssl_endpoint=127.0.0.1:7443")).hasMessageContaining("all addresses");
        assertThat(withPort("ssl_port=7443").frontends()).isEqualTo("port=9000 ssl_port=7443");
    }
}
