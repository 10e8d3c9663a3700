package io.spirula.tools.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.mgr.plan.HostRecord;
import io.spirula.mgr.plan.HostReport;
import io.spirula.mgr.plan.Overview;
import io.spirula.rgw.daemon.FrontendEndpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The commands that add and remove the S3 gateway of a host, which is {@code client.rgw.HOST}. */
record GatewayCommands(Deployment deployment) {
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
        String central = centralFrontends(name);
        String wanted = Objects.requireNonNullElse(frontend.option(), central);
        Optional<Overview.Host> before = deployment.overview().host(name);
        deployment.tell(deployment.order("orch host run", "hostname", name, "what", "rgw", "frontends", wanted));
        List<String> ports = wanted.isEmpty()
                ? List.of()
                : FrontendEndpoint.parse(wanted).stream()
                        .map(endpoint -> ":" + endpoint.address().getPort())
                        .toList();
        Predicate<JsonNode> serves = gateway -> gateway.path("up").asBoolean()
                && ports.stream()
                        .allMatch(port -> gateway.path("endpoints")
                                .valueStream()
                                .anyMatch(url -> url.asText().endsWith(port)));
        List<String> failures = new ArrayList<>();
        deployment.await("the gateway of " + name + " serves", Deployment.START, () -> {
            Overview.Host host = deployment.host(name);
            if (host.report() == null || host.record().restarts().containsKey("rgw." + name)) {
                return "its server has yet to restart it";
            }
            String failure = host.report().daemons().getOrDefault("rgw." + name, "");
            if (frontend.option() != null && !failure.matches("|it is starting")) {
                failures.add(failure);
                return null;
            }
            String problem = HostJobs.problemOf(host, "rgw.");
            return problem != null
                    ? problem
                    : gateways(name).anyMatch(serves)
                            ? null
                            : "it does not listen there yet: see its log if this lasts";
        });
        if (!failures.isEmpty()) {
            before.ifPresent(former -> restore(former, central));
            throw new DeployException(name + ": " + failures.getFirst() + "\nThe gateway keeps its former settings.");
        }
        if (!deployment.isDryRun()) {
            forget(gateways(name).filter(serves.negate()));
            gateways(name)
                    .filter(serves)
                    .forEach(gateway -> deployment
                            .out()
                            .println(name + ": the gateway serves S3 at "
                                    + gateway.path("endpoints")
                                            .valueStream()
                                            .map(JsonNode::asText)
                                            .collect(Collectors.joining(" "))));
        }
    }

    private void restore(Overview.Host former, String central) {
        String frontends = Stream.of(former.record().frontends(), central)
                .filter(value -> !value.isEmpty())
                .findFirst()
                .orElse(HostRecord.OWN_FRONTENDS);
        String what = former.daemons().contains("rgw." + former.name()) ? "rgw" : "no-rgw";
        deployment.order("orch host run", "hostname", former.name(), "what", what, "frontends", frontends);
    }

    /** Returns the value that the operator has set with {@code ceph config set}, or an empty string. */
    private String centralFrontends(String name) {
        return deployment
                .cluster()
                .run("config dump")
                .valueStream()
                .filter(entry -> entry.path("section").asText().equals("client.rgw." + name)
                        && entry.path("name").asText().equals(FRONTENDS))
                .map(entry -> entry.path("value").asText())
                .findFirst()
                .orElse("");
    }

    private Stream<JsonNode> gateways(String name) {
        return deployment
                .ask("rgw gateway ls", Map.of())
                .valueStream()
                .filter(gateway -> gateway.path("key").asText().equals("client.rgw." + name));
    }

    private void forget(Stream<JsonNode> gateways) {
        gateways.forEach(gateway -> deployment.ask(
                "rgw gateway rm", Map.of("name", gateway.path("name").asText())));
    }

    /** Removes the gateway of a host that stays in the cluster. Buckets and users are not affected. */
    void remove(String name) {
        deployment.tell(deployment.order("orch host run", "hostname", name, "what", "no-rgw"));
        deployment.await("the gateway of " + name + " has stopped", Deployment.START, () -> {
            HostReport report = deployment.host(name).report();
            return report == null || report.daemons().containsKey("rgw." + name)
                    ? "its server has yet to stop it"
                    : null;
        });
        if (!deployment.isDryRun()) {
            forget(gateways(name));
            deployment.cluster().run("auth rm", Map.of("entity", "client.rgw." + name));
        }
    }
}
