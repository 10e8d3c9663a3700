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
    /** The start of the store's keys, which are those of Ceph's module. */
    public static final String KEYS = "mgr/dashboard/";

    private static final String USERS = KEYS + "accessdb_v2";
    private static final String SECRET = KEYS + "jwt_secret";
    private static final String ENDED = KEYS + "jwt_token_block_list";
    /** The limit for the list of ended tokens, which every request reads. */
    private static final int ENDED_MAX = 128;
    /** The hash of no known password, which is compared when a user does not exist, so that this takes as long. */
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

    /** Stores a user. */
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

    /** Returns whether a password is that of an account, which is null if the user does not exist. Takes a while. */
    public static boolean matches(String password, @Nullable Account account) {
        boolean equal = Bcrypt.matches(password, account == null ? NOBODY : account.password());
        return equal && account != null;
    }

    /** Returns whether there is a secret for tokens. */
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

    /** Returns a token for a user who has logged in. It is valid only with the password that was compared. */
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

    /** Returns the user of a token, or null if the token is invalid or has ended. */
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

    /** Ends a token. If the list of ended tokens is full, ends the user's older tokens with it. */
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
