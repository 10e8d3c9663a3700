package io.spirula.tools.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.host.setup.ClusterCommandClient;
import io.spirula.host.setup.InitialOption;
import io.spirula.rgw.operation.DefaultOwnership;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Finds the settings in which a cluster is less safe than a new one, and names the commands that change them. */
record OlderDefaults(ClusterCommandClient cluster) {
    private static final List<String> PROXY_OPTIONS = List.of("rgw_remote_addr_param", "rgw_trust_forwarded_https");

    /** The advice for gateways that read forwarding headers from every peer. */
    static final String NAME_THE_PROXIES =
            InitialOption.TRUSTED_PROXIES.risk() + ": list the proxies' networks in rgw_trusted_proxies";

    /** Returns the warnings. An option that the operator has set, to any value, gets none. */
    List<String> warnings() {
        JsonNode options = cluster.run("config dump");
        List<JsonNode> gateways = cluster.run("auth ls")
                .path("auth_dump")
                .valueStream()
                .filter(key -> (key.path("entity").asText() + ".").startsWith("client.rgw."))
                .toList();
        List<String> warnings = new ArrayList<>();
        for (InitialOption option : InitialOption.SECURE_MODE) {
            boolean isSet = options.valueStream()
                    .anyMatch(entry -> entry.path("name").asText().equals(option.name())
                            && entry.path("section").asText().equals(option.section()));
            if (!isSet && (option.section().equals("global") || !gateways.isEmpty())) {
                warnings.add("%s: when all hosts are upgraded, run \"ceph config set %s %s '%s'\", and restart them"
                        .formatted(option.risk(), option.section(), option.name(), option.value()));
            }
        }
        if (trustsEveryPeer(options.findValuesAsText("name")::contains)) {
            warnings.add(NAME_THE_PROXIES);
        }
        for (JsonNode key : gateways) {
            if (!key.path("caps").valueStream().allMatch(cap -> cap.asText().matches("(allow )?profile rgw[^,;]*"))) {
                String name = key.path("entity").asText();
                warnings.add(
                        "the key " + name + " has more rights than a gateway needs: when all hosts are upgraded, and"
                                + " all pools of S3 have the application rgw, run \"ceph auth caps " + name
                                + " mon 'profile rgw' osd 'profile rgw' mgr 'profile rgw'\", and restart the gateway");
            }
        }
        if (cluster.run("service status")
                .path("rgw")
                .findValuesAsText(DefaultOwnership.STATUS_KEY)
                .contains("false")) {
            warnings.add(DefaultOwnership.ADVICE);
        }
        return warnings;
    }

    /** Returns whether a configuration sets an option for forwarding headers, but no list of proxies. */
    static boolean trustsEveryPeer(Predicate<String> isSet) {
        return PROXY_OPTIONS.stream().anyMatch(isSet) && !isSet.test(InitialOption.TRUSTED_PROXIES.name());
    }
}
