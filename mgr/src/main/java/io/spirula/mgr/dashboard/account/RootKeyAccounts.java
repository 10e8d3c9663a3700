package io.spirula.mgr.dashboard.account;

import static io.spirula.common.command.CommandPreconditions.invalidIf;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.aws.AwsCredentials;
import io.spirula.common.aws.Hmac;
import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.TextFile;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The accounts with which the S3 root of {@code spirula server} logs in, one for each of its keys. An account changes
 * only when its key does, so a password that the operator has set stays, and so does a deletion. Used on the reactor.
 */
public record RootKeyAccounts(DashboardUserStore accounts) {
    /** The fingerprints of the keys that were last reported, by their access keys. */
    private static final String REPORTED = DashboardUserStore.KEYS + "root_keys";

    /** Each new password takes the reactor 50 ms. */
    private static final int KEYS_MAX = 16;

    /**
     * Adds the command with which servers report the root's keys.
     *
     * @param connected returns the key with which the console uses the gateway
     */
    public void register(CommandCatalog commands, Supplier<Optional<AwsCredentials>> connected) {
        commands.on("dashboard set-root-keys", call -> {
            JsonNode input = DashboardUserStore.parse(Bytes.of(call.inputText(TextFile.BYTES_MAX)));
            JsonNode keys = input.path("keys");
            invalidIf(
                    !keys.isArray(), "the file of \"-i\" must have the keys as `radosgw-admin user info` prints them");
            Map<String, String> secrets = new LinkedHashMap<>();
            keys.valueStream()
                    .filter(key -> isUsable(
                            key.path("access_key").asText(),
                            key.path("secret_key").asText()))
                    .limit(KEYS_MAX)
                    .forEach(key -> secrets.put(
                            key.path("access_key").asText(),
                            key.path("secret_key").asText()));
            follow(reported(input.path("former_account").asText(), connected.get()), secrets);
            return CommandHandlerResult.committed("The root has " + secrets.size() + " key(s)");
        });
    }

    private static boolean isUsable(String name, String secret) {
        return name.matches("\\P{Cntrl}{1," + DashboardUser.MAX_NAME + "}")
                && !name.startsWith(SsoSessions.NAME_PREFIX)
                && !secret.isEmpty();
    }

    /** Returns whether a name is a reported access key of the root. */
    public boolean has(String username) {
        return accounts.store().latestJson(REPORTED).has(username);
    }

    /**
     * Returns the fingerprints of the last report.
     *
     * @param former the account that a server of release 0.2 has created, or an empty text. Before the first report,
     *     the connection tells which secret it was made for
     */
    private Map<String, String> reported(String former, Optional<AwsCredentials> connected) {
        Map<String, String> fingerprints = new TreeMap<>();
        JsonNode stored = accounts.store().latestJson(REPORTED);
        if (stored.isMissingNode() && !former.isEmpty()) {
            fingerprints.put(
                    former,
                    connected
                            .map(key -> fingerprint(key.accessKey(), key.secretKey()))
                            .orElse(""));
        }
        stored.properties()
                .forEach(entry ->
                        fingerprints.put(entry.getKey(), entry.getValue().asText()));
        return fingerprints;
    }

    private void follow(Map<String, String> before, Map<String, String> secrets) {
        before.keySet().stream().filter(name -> !secrets.containsKey(name)).forEach(accounts::remove);
        Json after = Json.object();
        secrets.forEach((name, secret) -> {
            String fingerprint = fingerprint(name, secret);
            if (!fingerprint.equals(before.get(name))) {
                setPassword(name, secret);
            }
            after.put(name, fingerprint);
        });
        accounts.store().putJson(REPORTED, after);
    }

    private void setPassword(String name, String secret) {
        DashboardUser account = Objects.requireNonNullElseGet(
                accounts.find(name),
                () -> new DashboardUser(
                        name, "", List.of(Role.ADMINISTRATOR.toString()), null, null, 0, true, null, false));
        accounts.put(
                account.withPassword(accounts.hash(secret), accounts.clock().steadyNow()));
    }

    private static String fingerprint(String name, String secret) {
        return Hmac.hash(name + "\n" + secret);
    }
}
