package io.spirula.mgr.dashboard.account;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.oidc.OidcClientSettings;
import io.spirula.common.types.Errno;
import io.spirula.mgr.cluster.ModuleConfigKeyStore;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The dashboard's OpenID Connect provider in the monitors' store, and the commands {@code dashboard sso}. */
public record SsoSettings(ModuleConfigKeyStore store, RandomGenerator random) {
    /** The stored settings contain a random number, so that each setup ends the sessions of the previous one. */
    static final String KEY = DashboardUserStore.KEYS + "sso_oidc";

    public void register(CommandCatalog commands) {
        commands.on("dashboard sso setup oidc", this::setUp);
        commands.on("dashboard sso status", call -> status());
        commands.on("dashboard sso disable", call -> {
            store.remove(KEY);
            return CommandHandlerResult.committed("Single sign-on is disabled, and its sessions have ended");
        });
    }

    /** Returns the committed settings, or null if there are no valid ones. Any thread may call this. */
    public @Nullable OidcClientSettings find() {
        JsonNode stored = DashboardUserStore.parse(store.value(KEY));
        try {
            return new OidcClientSettings(
                    stored.path("issuer").asText(),
                    stored.path("client_id").asText(),
                    stored.path("client_secret").asText(),
                    stored.path("scopes").asText(),
                    stored.path("roles_claim").asText(),
                    stored.path("console_url").asText());
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private CommandHandlerResult setUp(CommandInvocation call) {
        OidcClientSettings settings;
        try {
            settings = new OidcClientSettings(
                    call.string("issuer"),
                    call.string("client_id"),
                    call.inputSecret(),
                    Objects.requireNonNullElse(call.find("scopes"), "openid profile email"),
                    Objects.requireNonNullElse(call.find("roles_claim"), "roles"),
                    call.string("console_url"));
        } catch (IllegalArgumentException e) {
            throw new CommandException(Errno.EINVAL, String.valueOf(e.getMessage()));
        }
        Json stored = withoutSecret(settings)
                .put("client_secret", settings.clientSecret())
                .put("generation", random.nextLong());
        store.put(KEY, Json.render(stored, "json"));
        return CommandHandlerResult.committed(
                "Single sign-on is enabled. The redirect URI is the console's /api/auth/oidc/callback");
    }

    private CommandHandlerResult status() {
        OidcClientSettings settings = find();
        Json status = settings == null ? Json.object() : withoutSecret(settings);
        return CommandHandlerResult.output(Json.render(status.put("enabled", settings != null), "json"));
    }

    private static Json withoutSecret(OidcClientSettings settings) {
        return Json.object()
                .put("issuer", settings.issuer())
                .put("client_id", settings.clientId())
                .put("scopes", settings.scopes())
                .put("roles_claim", settings.claim())
                .put("console_url", settings.consoleUrl());
    }
}
