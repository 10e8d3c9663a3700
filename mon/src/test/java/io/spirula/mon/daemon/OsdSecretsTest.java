package io.spirula.mon.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.auth.CryptoKey;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Errno;
import java.time.Instant;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests the secrets that {@code osd new} is given. */
class OsdSecretsTest {
    private static final String UUID = "aaaaaaaa-0000-4000-8000-000000000000";
    private static final String GET = "{\"prefix\":\"config-key get\",\"key\":\"dm-crypt/osd/" + UUID + "/luks\"}";
    private static final EntityName LOCKBOX = EntityName.client("osd-lockbox." + UUID);

    private final TestMonitor mon = new TestMonitor();

    private int create(String dmcrypt) {
        String key = CryptoKey.generate(new Random(1), Instant.EPOCH).toBase64();
        Json input = Json.object()
                .put("cephx_secret", key)
                .put("cephx_lockbox_secret", key)
                .put("dmcrypt_key", dmcrypt);
        String command = "{\"prefix\":\"osd new\",\"uuid\":\"" + UUID + "\"}";
        return mon.command(mon.admin, command, Json.render(input, "json")).result();
    }

    @Test
    void theLockboxReadsTheKeyOfTheDiskUntilTheOsdIsPurged() {
        assertThat(create("example")).isZero();
        var caps = Objects.requireNonNull(mon.daemon.auth().find(LOCKBOX)).caps();
        FakeConnection lockbox = new FakeConnection(LOCKBOX, caps.getOrDefault("mon", ""), 9100);
        assertThat(mon.command(lockbox, GET, Bytes.EMPTY).output().utf8()).isEqualTo("example");
        mon.command("{\"prefix\":\"osd purge-new\",\"id\":0,\"yes_i_really_mean_it\":true}");
        assertThat(mon.command(GET).result()).isEqualTo(-Errno.ENOENT);
        assertThat(mon.daemon.auth().find(LOCKBOX)).isNull();
    }

    @Test
    void noSecretIsDroppedOrReplaced() {
        assertThat(create("")).isEqualTo(-Errno.EINVAL);
        assertThat(create("example")).isZero();
        assertThat(create("example")).isZero();
        assertThat(create("other")).isEqualTo(-Errno.EEXIST);
        assertThat(mon.output(GET)).isEqualTo("example");
    }
}
