package io.spirula.mgr.dashboard;

import static io.spirula.common.config.MgrConf.MGR_DASHBOARD_JWT_TOKEN_TTL;
import static io.spirula.common.config.MgrConf.MGR_DASHBOARD_SERVER_ADDR;
import static io.spirula.common.config.MgrConf.MGR_DASHBOARD_SERVER_PORT;
import static io.spirula.common.config.MgrConf.MGR_DASHBOARD_SSL;
import static io.spirula.common.config.MgrConf.MGR_DASHBOARD_SSL_SERVER_PORT;
import static io.spirula.common.config.RgwConf.RGW_TRUSTED_PROXIES;

import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.IpNetwork;
import io.spirula.common.value.HostPort;
import io.spirula.common.value.Networks;
import io.spirula.mgr.cluster.ModuleConfigKeyStore;
import io.spirula.mgr.dashboard.account.DashboardUserStore;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the API's server, which are those of Ceph's manager module {@code dashboard}.
 *
 * @param address the address to listen on
 * @param port the port; 0 for any
 * @param tls whether all clients need TLS; otherwise loopback and the {@code proxies} do not
 * @param tokenSeconds the lifetime of tokens
 * @param certificate the PEM text of the certificate chain, or null
 * @param key the PEM text of the private key, or null
 */
record DashboardServerSettings(
        String address,
        int port,
        boolean tls,
        long tokenSeconds,
        List<IpNetwork> proxies,
        @Nullable Bytes certificate,
        @Nullable Bytes key) {
    static final String CERTIFICATE = DashboardUserStore.KEYS + "crt";
    static final String KEY = DashboardUserStore.KEYS + "key";

    static DashboardServerSettings of(Config config, ModuleConfigKeyStore store) {
        boolean tls = config.get(MGR_DASHBOARD_SSL);
        long port = tls ? config.get(MGR_DASHBOARD_SSL_SERVER_PORT) : config.get(MGR_DASHBOARD_SERVER_PORT);
        return new DashboardServerSettings(
                config.get(MGR_DASHBOARD_SERVER_ADDR),
                (int) port,
                tls,
                config.get(MGR_DASHBOARD_JWT_TOKEN_TTL),
                Networks.list(config.get(RGW_TRUSTED_PROXIES)),
                store.latest(CERTIFICATE),
                store.latest(KEY));
    }

    /** Returns whether two settings are equal apart from the certificate and its key. */
    boolean equalsIgnoringCertificate(DashboardServerSettings other) {
        return other.equals(
                new DashboardServerSettings(address, port, tls, tokenSeconds, proxies, other.certificate, other.key));
    }

    InetSocketAddress socketAddress() {
        return HostPort.listening(address, port);
    }
}
