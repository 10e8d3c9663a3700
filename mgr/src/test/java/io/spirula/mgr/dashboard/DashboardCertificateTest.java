package io.spirula.mgr.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.admin.http.ServerCertificate;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.mgrlink.MonitorStateSnapshot;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.Errno;
import io.spirula.it.support.Tier;
import io.spirula.mgr.daemon.TestManager;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how an operator replaces the certificate of the management API, and which URL the API publishes. */
@Tag(Tier.CI)
class DashboardCertificateTest {
    private static final Duration TICK = Duration.ofSeconds(6);

    private final TestManager mon = new TestManager();
    private final ServerCertificate renewed =
            ServerCertificate.selfSigned("a", List.of(), Instant.EPOCH, BigInteger.ONE);

    @AfterEach
    void stop() {
        mon.mgr().stop();
        mon.reactor.settle();
    }

    private int set(String what, String text) {
        return mon.command(mon.admin, "{\"prefix\":\"dashboard set-ssl-" + what + "\"}", Bytes.of(text))
                .result();
    }

    private String run(String command) {
        return mon.output(command.replace('\'', '"'));
    }

    private void configure(String option, String value) {
        run("{'prefix':'config set','who':'mgr','name':'mgr/dashboard/%s','value':'%s'}".formatted(option, value));
    }

    private String servicesAfterATick() {
        mon.pass(TICK);
        return run("{'prefix':'mgr services'}");
    }

    private String log() {
        return run("{'prefix':'log last','num':100}");
    }

    private void enable() {
        configure("server_addr", "127.0.0.1");
        configure("server_port", "0");
        configure("ssl_server_port", "0");
        run("{'prefix':'mgr module enable','module':'dashboard'}");
    }

    @Test
    void theOldCertificateServesUntilTheNewOneHasItsKey() {
        enable();
        String before = servicesAfterATick();
        assertThat(before).contains("https://");

        assertThat(set("certificate", renewed.chain())).isZero();
        assertThat(servicesAfterATick()).isEqualTo(before);
        assertThat(log()).contains("does not belong to the first certificate").containsOnlyOnce("API serves");

        assertThat(set("certificate-key", renewed.key())).isZero();
        assertThat(servicesAfterATick()).contains("https://");
        assertThat(log().lines().filter(line -> line.contains("API serves"))).hasSize(2);
    }

    @Test
    void healthWarnsOfACertificateNearItsEnd() {
        enable();
        mon.pass(TICK);
        assertThat(run("{'prefix':'health'}")).doesNotContain("certificate");

        Instant issued = mon.reactor.clock().now().minus(Duration.ofDays(3645));
        ServerCertificate old = ServerCertificate.selfSigned("a", List.of(), issued, BigInteger.ONE);
        set("certificate", old.chain());
        set("certificate-key", old.key());
        mon.pass(TICK);
        assertThat(run("{'prefix':'health','detail':'detail'}"))
                .contains("DASHBOARD_CERTIFICATE_EXPIRING", "expires in 4d");
    }

    @Test
    void aWrongCertificateDoesNotKeepAServerWithoutTlsOpen() {
        configure("ssl", "false");
        enable();
        assertThat(servicesAfterATick()).contains("http://");

        assertThat(set("certificate", renewed.chain())).isZero();
        configure("ssl", "true");
        assertThat(servicesAfterATick()).doesNotContain("http");
    }

    @Test
    void textMayPrecedeThePemBlocksAsInFilesThatOpenSslExports() {
        assertThat(set("certificate", "subject=CN = a\n" + renewed.chain())).isZero();
        assertThat(set("certificate-key", "\ufeffBag Attributes\n" + renewed.key()))
                .isZero();
        assertThat(set("certificate", "chain.pem")).isEqualTo(-Errno.EINVAL);
        enable();

        assertThat(servicesAfterATick()).contains("https://");
    }

    @Test
    void theUrlOfAFailedModuleIsWithdrawnUntilTheModuleRunsAgain() {
        enable();
        assertThat(servicesAfterATick()).contains("https://");

        // No command accepts this value. The dashboard throws because it is no number.
        mon.managerConfig().set("mgr/dashboard/ssl_server_port", "planted");
        String services = servicesAfterATick();
        assertThat(run("{'prefix':'health'}")).contains("Module 'dashboard' has failed");
        assertThat(services).isEqualTo("{}\n");

        mon.managerConfig().set("mgr/dashboard/ssl_server_port", "0");
        run("{'prefix':'mgr fail'}");
        assertThat(servicesAfterATick()).contains("https://");
    }

    @Test
    void theUrlIsCorrectedIfTheMapStillNamedTheFormerManagerAtTheStart() {
        // This delays the manager's ticks against the monitor's, which would replace the outdated map first.
        mon.stallManager();
        mon.pass(Duration.ofMillis(7_500));
        mon.resumeManager();
        mon.pass(Duration.ofMillis(4_900));
        enable();
        configure("server_addr", "0.0.0.0");
        EntityAddrs former = EntityAddrs.of(EntityAddr.msgr2("127.0.0.99", 6800, 1));
        mon.showManagerMap(MonitorStateSnapshot.ManagerRole.ACTIVE, b -> b.activeAddrs = former);

        mon.pass(TICK);
        assertThat(log()).contains("API serves https://127.0.0.99:");
        assertThat(servicesAfterATick()).contains("https://").doesNotContain("127.0.0.99");
    }
}
