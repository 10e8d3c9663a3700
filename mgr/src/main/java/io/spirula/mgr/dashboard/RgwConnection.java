package io.spirula.mgr.dashboard;

import static io.spirula.common.command.CommandPreconditions.invalidIf;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.aws.AwsCredentials;
import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.client.ClientTls;
import io.spirula.common.json.Jackson;
import io.spirula.common.types.Errno;
import io.spirula.console.s3.GatewayEndpoint;
import io.spirula.mgr.cluster.ModuleConfigKeyStore;
import io.spirula.mgr.dashboard.account.DashboardUserStore;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.Optional;

/** The gateway that the console's S3 pages use and its key, as {@code ceph dashboard connect-rgw} stores them. */
record RgwConnection(GatewayEndpoint gateway, AwsCredentials credentials) {
    private static final String KEY = DashboardUserStore.KEYS + "rgw_connection";
    private static final int INPUT_BYTES_MAX = 32 << 10;
    private static final String INPUT =
            "the file of \"-i\" must have the output of `radosgw-admin user info`, or JSON with access_key and secret_key";

    static void register(CommandCatalog commands, ModuleConfigKeyStore store) {
        commands.on("dashboard connect-rgw", call -> connect(call, store));
        commands.on("dashboard disconnect-rgw", call -> {
            store.remove(KEY);
            return CommandHandlerResult.committed("The console uses no gateway", Bytes.EMPTY);
        });
    }

    /** Returns the stored connection, or nothing. Must be called on the manager's reactor. */
    static Optional<RgwConnection> find(ModuleConfigKeyStore store) {
        return Optional.ofNullable(store.latest(KEY)).map(stored -> of(parse(stored.utf8())));
    }

    private static CommandHandlerResult connect(CommandInvocation call, ModuleConfigKeyStore store) {
        JsonNode input = parse(call.inputText(INPUT_BYTES_MAX));
        JsonNode key = input.has("keys") ? input.path("keys").path(0) : input;
        invalidIf(
                input.has("keys")
                        && !input.path("admin").asBoolean()
                        && !input.path("system").asBoolean(),
                "the user cannot use the buckets of others: run `radosgw-admin user modify --admin`");
        String url = call.string("url");
        JsonNode stored = Jackson.mapper()
                .createObjectNode()
                .put("url", url)
                .put("public_url", call.string("public_url", url))
                .put("admin_entry", call.string("admin_entry", "admin"))
                .put("access_key", key.path("access_key").asText(""))
                .put("secret_key", key.path("secret_key").asText(""))
                .put("ca_certificate", input.path("ca_certificate").asText(""));
        GatewayEndpoint gateway = of(stored).gateway;
        checkAuthorities(gateway);
        store.put(KEY, Bytes.of(stored.toString()));
        return CommandHandlerResult.committed("The console uses the gateway " + gateway.url(), Bytes.EMPTY);
    }

    private static void checkAuthorities(GatewayEndpoint gateway) {
        if (!gateway.authorities().isEmpty()) {
            invalidIf(!gateway.url().getScheme().equals("https"), "ca_certificate needs a URL with https");
            invalidIf(
                    !ClientTls.hasCertificate(gateway.authorities()),
                    "ca_certificate: the certificate is not valid PEM");
        }
    }

    private static JsonNode parse(String json) {
        try {
            return Jackson.mapper().readTree(json);
        } catch (IOException e) { // Jackson's message would quote the secret.
            throw new CommandException(Errno.EINVAL, INPUT);
        }
    }

    private static RgwConnection of(JsonNode json) {
        var key = new AwsCredentials(
                json.path("access_key").asText(), json.path("secret_key").asText());
        invalidIf(!key.accessKey().matches("[!-~]+") || key.secretKey().isEmpty(), INPUT);
        String entry = json.path("admin_entry").asText();
        invalidIf(!entry.matches("\\w[\\w.-]*"), "admin_entry must be one segment of a path");
        try {
            URI url = GatewayEndpoint.parseUrl(json.path("url").asText());
            URI publicUrl = GatewayEndpoint.parseUrl(json.path("public_url").asText());
            String authorities = json.path("ca_certificate").asText();
            return new RgwConnection(new GatewayEndpoint(url, publicUrl, entry, authorities, Map.of()), key);
        } catch (IllegalArgumentException e) {
            throw new CommandException(Errno.EINVAL, String.valueOf(e.getMessage()));
        }
    }
}
