package io.spirula.tools.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.Keyring;
import io.spirula.common.types.EntityName;
import io.spirula.rgw.daemon.FrontendEndpoint;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The commands that add and remove the S3 gateway of a host, which is {@code client.rgw.HOST}. */
record GatewayCommands(Deployment deployment) {
    /** The first gateway creates its pools. */
    private static final Duration START = Duration.ofMinutes(5);

    private static final String FRONTENDS = "rgw_frontends";

    /**
     * The port and the TLS of a gateway. Without any of them, a gateway keeps those that it has.
     *
     * @param certificate the path of a PEM file on the gateway's host
     * @param privateKey another such path; null if the key is with the certificate
     */
    record Frontend(
            @Nullable Integer port,
            @Nullable String certificate,
            @Nullable String privateKey) {
        Frontend {
            if (port != null && (port < 1 || port > 65_535)) {
                throw new DeployException("--port needs a number from 1 to 65535");
            }
            if (privateKey != null && certificate == null) {
                throw new DeployException("--ssl-private-key needs --ssl-certificate");
            }
            for (String file : files(certificate, privateKey)) {
                if (!file.matches("/[\\w/.@+:-]+")) {
                    throw new DeployException(file + " is not an absolute path without special characters");
                }
                if (file.matches("/(home|root|run/user|tmp|var/tmp|var/lib/ceph)/.*")) {
                    throw new DeployException(
                            "a gateway's unit hides " + file + ": move the file, such as to /etc/ceph");
                }
            }
        }

        private static List<String> files(@Nullable String certificate, @Nullable String privateKey) {
            return Stream.concat(Stream.ofNullable(certificate), Stream.ofNullable(privateKey))
                    .toList();
        }

        /** Returns the value of {@code rgw_frontends}, or null to keep the present one. */
        @Nullable
        String option() {
            if (certificate == null) {
                return port == null ? null : "beast port=" + port;
            }
            return "beast ssl_port=" + (port == null ? 443 : port) + " ssl_certificate=" + certificate
                    + (privateKey == null ? "" : " ssl_private_key=" + privateKey);
        }
    }

    /** Starts a gateway on a host, or changes its port. The port is in the monitors, and survives a reinstallation. */
    void add(String name, Frontend frontend) {
        if (isOnlyServer(name)) {
            throw new DeployException(name + " runs 'spirula server', which includes a gateway: restart it without"
                    + " --no-gateway, and choose the port and TLS with --port or --rgw-frontends");
        }
        Host host = deployment.member(name);
        String id = "rgw." + name;
        EntityName entity = EntityName.client(id);

        String[] files = Stream.concat(
                        Stream.of(id), Frontend.files(frontend.certificate, frontend.privateKey).stream())
                .toArray(String[]::new);
        String local = deployment.run(host, name, "check the gateway's files", HostScript.CHECK_GATEWAY.with(files));
        String wanted = frontend.option();
        if (wanted != null && !local.isEmpty() && !local.equals(wanted)) {
            throw new DeployException("/etc/ceph/ceph.conf on " + name + " has 'rgw frontends = " + local
                    + "', which would override the options: remove that line, or give no options");
        }
        if (wanted != null) {
            deployment
                    .cluster()
                    .run("config set", Map.of("who", entity.toString(), "name", FRONTENDS, "value", wanted));
        }
        String frontends = wanted != null ? wanted : !local.isEmpty() ? local : centralFrontends(entity);
        List<String> ports = FrontendEndpoint.parse(frontends).stream()
                .map(endpoint -> Integer.toString(endpoint.address().getPort()))
                .toList();
        String keyring =
                Keyring.of(entity, CryptoKey.parse(key(entity))).print().strip();
        deployment.run(host, name, "start the gateway " + id, HostScript.START_GATEWAY.with(id, keyring, frontends));
        String probe = HostScript.PROBE_GATEWAY.with(
                Stream.concat(Stream.of(id), ports.stream()).toArray(String[]::new));
        deployment.await(
                id + " answers on port " + String.join(" and ", ports),
                START,
                () -> host.run(probe).problem());
        deployment.await("health watches " + id, START, () -> whyUnwatched(name));
        if (!deployment.isDryRun()) {
            deployment.out().println(name + ": the gateway serves S3 on port " + String.join(" and ", ports));
        }
    }

    /** Returns null once the manager lists a host's gateway as up. Only from then on would health report its loss. */
    private @Nullable String whyUnwatched(String name) {
        return deployment
                        .cluster()
                        .run("rgw gateway ls")
                        .valueStream()
                        .anyMatch(ofHost(name).and(gateway -> gateway.path("up").asBoolean()))
                ? null
                : "it has not reported to the manager";
    }

    private static Predicate<JsonNode> ofHost(String name) {
        Pattern own = Pattern.compile("(rgw\\.)?" + Pattern.quote(name) + "(:\\d+)?");
        return gateway -> own.matcher(gateway.path("name").asText()).matches();
    }

    private String centralFrontends(EntityName entity) {
        return deployment
                .cluster()
                .run("config get", Map.of("who", entity.toString(), "key", FRONTENDS, "format", "plain"))
                .asText()
                .strip();
    }

    /** An existing key keeps its caps, which may be those of release 0.1. */
    private String key(EntityName entity) {
        return deployment.hasKey(entity.toString())
                ? deployment
                        .cluster()
                        .run("auth get-key", Map.of("entity", entity.toString()))
                        .path("key")
                        .asText()
                : deployment.cluster().getOrCreateKey(entity, EntityAuth.RGW_CAPS);
    }

    /** Removes the gateway of a host that stays in the cluster. Buckets and users are not affected. */
    void remove(String name) {
        if (isOnlyServer(name)) {
            throw new DeployException(name + " runs 'spirula server': restart it with --no-gateway, and then run"
                    + " 'ceph rgw gateway rm rgw." + name + "'");
        }
        remove(deployment.member(name), name, ofHost(name));
    }

    /**
     * Removes the gateway of a host that leaves the cluster, and forgets all others that ran there.
     *
     * @param host null if it does not answer
     */
    void removeWithHost(@Nullable Host host, String name) {
        remove(
                deployment.hasKey("client.rgw." + name) ? host : null,
                name,
                gateway -> gateway.path("host").asText().equals(name));
    }

    private void remove(@Nullable Host host, String name, Predicate<JsonNode> isRemoved) {
        String id = "rgw." + name;
        if (host != null) {
            deployment.run(host, name, "stop the gateway " + id, HostScript.REMOVE_GATEWAY.with(id));
        }
        if (deployment.hasKey("client." + id)) {
            deployment.cluster().run("config rm", Map.of("who", "client." + id, "name", FRONTENDS));
            deployment.cluster().run("auth rm", Map.of("entity", "client." + id));
        }
        try {
            deployment
                    .cluster()
                    .run("rgw gateway ls")
                    .valueStream()
                    .filter(isRemoved)
                    .forEach(gateway -> deployment
                            .cluster()
                            .run(
                                    "rgw gateway rm",
                                    Map.of("name", gateway.path("name").asText())));
        } catch (DeployException e) { // A gateway can be removed while no manager runs.
            deployment.out().println("warning: 'ceph rgw gateway ls' may still list " + id + ": " + e.getMessage());
        }
    }

    private boolean isOnlyServer(String name) {
        return !deployment.inventory().containsKey(name) && deployment.isServer(name);
    }
}
