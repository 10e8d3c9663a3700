package io.spirula.mgr.dashboard.account;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.json.Jackson;
import io.spirula.mgr.cluster.ModuleStore;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The users of the management API in the monitors' store, with the secret that signs their tokens. Used on the reactor;
 * {@link #matches} may be called by any thread.
 */
public record Accounts(ModuleStore store, Clock clock, RandomGenerator random) {
    /** The prefix of the dashboard's keys in the config-key store, the same as in Ceph's module. */
    public static final String KEYS = "mgr/dashboard/";

    private static final String USERS = KEYS + "accessdb_v2";
    private static final String SECRET = KEYS + "jwt_secret";
    private static final String ENDED = KEYS + "jwt_token_block_list";
    /** The maximum length of the list of revoked tokens, which every request reads. */
    private static final int ENDED_MAX = 128;
    /** A dummy bcrypt hash that is checked for unknown users, so that timing does not reveal whether a user exists. */
    static final String NOBODY = "$2b$10$" + ".".repeat(53);

    private static final ObjectMapper JSON = Jackson.mapper();

    /** Returns all users by their names. */
    public Map<String, Account> all() {
        Map<String, Account> users = new TreeMap<>();
        read(USERS).path("users").valueStream().map(Account::of).forEach(user -> users.put(user.username(), user));
        return users;
    }

    public @Nullable Account find(String username) {
        return all().get(username);
    }

    private JsonNode read(String key) {
        Bytes stored = store.latest(key);
        try {
            return JSON.readTree(stored == null ? "{}" : stored.utf8());
        } catch (JsonProcessingException e) {
            return JSON.createObjectNode();
        }
    }

    /** Adds or replaces a dashboard user, as a staged write to the config-key store. */
    void put(Account account) {
        Map<String, Account> users = all();
        users.put(account.username(), account);
        store(users);
    }

    void remove(String username) {
        Map<String, Account> users = all();
        users.remove(username);
        store(users);
    }

    private void store(Map<String, Account> users) {
        Json all = Json.object();
        users.forEach((name, account) -> all.put(name, account.json()));
        // Roles that were defined in Ceph are kept, although Spirula does not apply them.
        JsonNode roles = read(USERS).path("roles");
        Json database = Json.object()
                .put("users", all)
                .put("roles", Json.raw(roles.isObject() ? roles.toString() : "{}"))
                .put("version", 2);
        store.put(USERS, Json.render(database, "json"));
    }

    String hash(String password) {
        byte[] salt = new byte[16];
        random.nextBytes(salt);
        return Bcrypt.hash(password, salt);
    }

    /**
     * Returns whether a password matches an account's bcrypt hash, which takes about 50 ms. Returns false after the
     * same time if the account is null.
     */
    public static boolean matches(String password, @Nullable Account account) {
        boolean equal = Bcrypt.matches(password, account == null ? NOBODY : account.password());
        return equal && account != null;
    }

    /** Returns whether the secret that signs JSON Web Tokens has been created. */
    public boolean hasSecret() {
        return store.latest(SECRET) != null;
    }

    /** Creates the secret that signs the tokens of all managers. */
    public void createSecret() {
        byte[] secret = new byte[32];
        random.nextBytes(secret);
        store.put(SECRET, Bytes.of(java.util.Base64.getEncoder().encodeToString(secret)));
    }

    private Tokens tokens() {
        Bytes secret = store.latest(SECRET);
        if (secret == null) {
            throw new IllegalStateException("the store has no secret for tokens");
        }
        return new Tokens(secret.toArray());
    }

    /**
     * Issues a JSON Web Token for an authenticated user. The token becomes invalid when the user's password changes.
     */
    public String login(Account account, long lifetimeSeconds) {
        byte[] id = new byte[12];
        random.nextBytes(id);
        long now = clock.now().getEpochSecond();
        return tokens().sign(new Tokens.Claims(
                java.util.HexFormat.of().formatHex(id) + tokens().markOf(account.password()),
                account.username(),
                now,
                now + lifetimeSeconds));
    }

    /** Returns the user of a token, or null if the token is invalid, expired or revoked. */
    public @Nullable Account byToken(String token) {
        Tokens.Claims claims = tokens().verify(token, clock.now());
        if (claims == null || read(ENDED).has(claims.id())) {
            return null;
        }
        Account account = find(claims.username());
        return account != null
                        && account.isValid(clock.now())
                        && account.updatedAt() <= claims.issuedAt()
                        && claims.id().endsWith(tokens().markOf(account.password()))
                ? account
                : null;
    }

    /**
     * Revokes a token. If the list of revoked tokens is full, revokes all of the user's tokens up to this one instead.
     */
    public void logout(String token) {
        Tokens.Claims claims = tokens().verify(token, clock.now());
        if (claims == null) {
            return;
        }
        var listed = read(ENDED).properties().stream()
                .filter(e -> e.getValue().asLong() > clock.now().getEpochSecond())
                .toList();
        Account account = find(claims.username());
        if (listed.size() < ENDED_MAX) {
            Json ended = Json.object();
            listed.forEach(e -> ended.put(e.getKey(), e.getValue().asLong()));
            store.put(ENDED, Json.render(ended.put(claims.id(), claims.expiresAt()), "json"));
        } else if (account != null) {
            put(account.withoutTokensUpTo(claims.issuedAt()));
        }
    }
}
