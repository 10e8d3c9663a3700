package io.spirula.mgr.dashboard;

import static io.spirula.common.command.CommandPreconditions.invalidIf;

import io.spirula.common.admin.http.ServerCertificate;
import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.mgr.cluster.ModuleConfigKeyStore;
import java.math.BigInteger;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The {@code ceph dashboard} commands that create or set the TLS certificate of the management API. Source:
 * dashboard/module.py.
 */
record TlsCertificateCommands(
        ModuleConfigKeyStore store, Supplier<List<String>> hosts, Clock clock, RandomGenerator random) {
    private static final int MAX_BYTES = 65_536;

    void register(CommandCatalog commands) {
        commands.on("dashboard create-self-signed-cert", c -> {
            create();
            return CommandHandlerResult.committed("", Bytes.of("Self-signed certificate created"));
        });
        commands.on(
                "dashboard set-ssl-certificate",
                c -> set(c, DashboardServerSettings.CERTIFICATE, "SSL certificate updated"));
        commands.on(
                "dashboard set-ssl-certificate-key",
                c -> set(c, DashboardServerSettings.KEY, "SSL certificate key updated"));
    }

    /**
     * Creates a self-signed TLS certificate for the dashboard, and queues the writes that save it and its private key
     * in the config-key store.
     */
    void create() {
        ServerCertificate created = ServerCertificate.selfSigned(
                "ceph-dashboard", hosts.get(), clock.now(), BigInteger.valueOf(random.nextLong(1, Long.MAX_VALUE)));
        store.put(DashboardServerSettings.CERTIFICATE, Bytes.of(created.chain()));
        store.put(DashboardServerSettings.KEY, Bytes.of(created.key()));
    }

    private CommandHandlerResult set(CommandInvocation call, String key, String done) {
        String pem = call.inputText(MAX_BYTES);
        invalidIf(
                !pem.contains("-----BEGIN "),
                "Please specify the PEM file with \"-i\" option; it has a line with -----BEGIN");
        store.put(key, Bytes.of(pem));
        return CommandHandlerResult.committed("", Bytes.of(done));
    }
}
