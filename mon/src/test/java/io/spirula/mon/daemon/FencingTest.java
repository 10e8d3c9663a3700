package io.spirula.mon.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Errno;
import io.spirula.it.support.Tier;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which clients a key with {@code profile rbd} can blocklist. */
class FencingTest {
    private static final EntityAddr ADDRESS = EntityAddr.msgr2("192.0.2.1", 0, 7);

    private final TestMonitor mon = new TestMonitor();

    @BeforeEach
    void createPoolsAndTenants() {
        mon.command("{\"prefix\":\"osd pool create\",\"pool\":\"p\"}");
        mon.command("{\"prefix\":\"osd pool create\",\"pool\":\"q\"}");
        addKey("client.a", "profile rbd", "profile rbd pool=p namespace=a");
        addKey("client.b", "profile rbd", "profile rbd pool=p namespace=b");
        addKey("client.rbd-task", "profile rbd", "profile rbd");
    }

    private void addKey(String name, String monCaps, String osdCaps) {
        String add = "{'prefix':'auth add','entity':'" + name + "','caps':['mon','" + monCaps + "','osd','" + osdCaps
                + "']}";
        assertThat(mon.command(add.replace('\'', '"')).result()).isZero();
    }

    private static FakeConnection client(String name) {
        return new FakeConnection(EntityName.parse(name), "allow r", EntityAddrs.of(ADDRESS));
    }

    private int fence(String id, int nonce, String input) {
        var sender = new FakeConnection(EntityName.client(id), "profile rbd", 9100);
        String add = "{'prefix':'osd blocklist','blocklistop':'add','addr':'192.0.2.1:0/" + nonce + "'}";
        mon.pass(Duration.ofMillis(200));
        int result =
                mon.command(sender, add.replace('\'', '"'), Bytes.of(input)).result();
        mon.monitor.reset(sender);
        return result;
    }

    @ParameterizedTest
    @CsvSource({
        "client.x, profile rbd, profile rbd pool=p namespace=b, false",
        "client.x, profile rbd, profile rbd pool=q, false",
        "client.x, profile rbd, profile rbd-read-only pool=p, false",
        "client.x, allow r, allow rw tag cephfs data=*, false",
        "client.gateway, allow rw, allow rwx, false",
        "mds.x, profile mds, allow rwx, false",
        "client.x, profile rbd, profile rbd pool=p namespace=a, true",
        "client.x, profile rbd, profile rbd pool=p, true",
        "client.x, allow rw, allow rwx pool=p, true",
        "client.x, allow rw, profile rbd, true",
        "client.mirror, profile rbd-mirror, profile rbd, true",
        "client.admin, allow *, allow *, true"
    })
    void aLiveClientIsFencedOnlyIfItMayWriteTheSameImages(String name, String monCaps, String osdCaps, boolean fenced) {
        addKey(name, monCaps, osdCaps);
        FakeConnection target = client(name);
        mon.monitor.accepted(client("client.a"));
        mon.monitor.accepted(target);
        assertThat(fence("a", 7, "")).isEqualTo(fenced ? 0 : -Errno.EACCES);
        mon.monitor.reset(target);
        assertThat(fence("a", 7, "")).isZero();
    }

    @Test
    void statingTheAddressOfAnotherHostDoesNotProtectIt() {
        FakeConnection forger = client("client.b");
        forger.socket = EntityAddr.msgr2("192.0.2.2", 40000, 0);
        mon.monitor.accepted(forger);
        assertThat(fence("a", 7, "")).isZero();
    }

    @Test
    void theClientsOfPeonsAreProtected() {
        TestMonitor peon = new TestMonitor();
        for (int i = 0; i < 300; i++) {
            peon.monitor.accepted(client("client.b"));
        }
        peon.pass(Duration.ofSeconds(6));
        for (int lease = 0; lease < 2; lease++) {
            mon.daemon.sessions().reported(1, peon.daemon.sessions().report());
            assertThat(fence("a", 7, "")).isEqualTo(-Errno.EACCES);
        }
        assertThat(fence("b", 7, "")).isZero();
    }

    @Test
    void theManagerFencesWithTheRightsOfTheNamespaceOfItsTask() {
        mon.monitor.accepted(client("client.b"));
        assertThat(fence("rbd-task", 7, "1/a")).isEqualTo(-Errno.EACCES);
        assertThat(fence("rbd-task", 7, "2/b")).isEqualTo(-Errno.EACCES);
        assertThat(fence("a", 7, "1/b")).isEqualTo(-Errno.EACCES);
        assertThat(fence("rbd-task", 7, "1/b")).isZero();
    }

    @Test
    @Tag(Tier.CI)
    void oneNamespaceDoesNotUseUpTheEntriesOfTheManager() {
        for (int i = 1; i <= 251; i++) {
            assertThat(fence("rbd-task", i, "1/a")).isEqualTo(i <= 250 ? 0 : -Errno.EDQUOT);
        }
        assertThat(fence("rbd-task", 251, "1/b")).isZero();
    }

    @Test
    @Tag(Tier.CI)
    void eachKeyAddsSomeEntriesToAFullList() {
        mon.daemon.osdmap().change(inc -> {
            for (int i = 0; i < 10_000; i++) {
                inc.block(ADDRESS.withNonce(1000 + i), mon.reactor.clock().now().plusSeconds(3600));
            }
        });
        for (int i = 1; i <= 17; i++) {
            assertThat(fence("a", i, "")).isEqualTo(i <= 16 ? 0 : -Errno.EDQUOT);
        }
    }
}
