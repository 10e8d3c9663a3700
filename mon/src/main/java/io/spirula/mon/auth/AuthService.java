package io.spirula.mon.auth;

import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.GlobalIdAllocator;
import io.spirula.common.auth.KeyServer;
import io.spirula.common.auth.KeyType;
import io.spirula.common.auth.KeyTypePolicy;
import io.spirula.common.auth.Keyring;
import io.spirula.common.auth.RevokedKeys;
import io.spirula.common.auth.RotatingKeys;
import io.spirula.common.auth.TicketLifetimes;
import io.spirula.common.command.CommandException;
import io.spirula.common.deployment.JoinKeyNames;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.env.Clock;
import io.spirula.common.message.mon.RevokedKeysMessage;
import io.spirula.common.mgrlink.MonitorStateSnapshot;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import io.spirula.mon.service.PaxosService;
import io.spirula.mon.session.MonSession;
import io.spirula.mon.session.MonSessionMap;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreTransaction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The authentication database: the keys and capabilities of all entities, the rotating secrets of the services, and the
 * global ids of clients. Ceph: AuthMonitor.
 */
public final class AuthService extends PaxosService implements GlobalIdAllocator {
    private static final String PREFIX = "auth";
    private static final String ENTITIES = "auth_entities";
    private static final String ROTATING = "rotating";
    private static final String FORMER_KEY = "former_key.";
    private static final String MAX_GLOBAL_ID = "max_global_id";
    private static final long FIRST_GLOBAL_ID = 4_100;
    /** The number of global ids that one commit reserves. Ceph: mon_globalid_prealloc. */
    private static final long GLOBAL_ID_PREALLOC = 10_000;

    private static final String NEW_CLUSTER = "mkfs";
    private static final int GLOBAL_IDS_A_SECOND = 1_000;
    private static final String GLOBAL_IDS_OF = "global_ids.";
    private static final EntityName MON = new EntityName(EntityType.MON, "");
    private static final List<String> BOOTSTRAP = List.of("mds", "mgr", "osd", "rbd", "rbd-mirror", "rgw");
    private static final Codec<EntityAuth> ENTITY = Codec.struct(
            1,
            1,
            (auth, out) ->
                    out.put(CryptoKey.CODEC, auth.key()).map(auth.caps(), (k, o) -> o.string(k), (v, o) -> o.string(v)),
            in -> new EntityAuth(in.get(CryptoKey.CODEC), in.map(Decoder::string, Decoder::string)));

    private final Clock clock;
    private final RandomGenerator random;
    private final Supplier<KeyTypePolicy> policy;
    private final KeyServer keyServer;
    private final QuorumLink quorum;
    private final RevokedOsdCaps revoked;
    private final MonSessionMap sessions;
    private final List<FormerKey> formerKeys = new ArrayList<>();
    private final Map<EntityType, RevocationList> revocations = new EnumMap<>(EntityType.class);
    private SortedMap<EntityName, EntityAuth> entities = new TreeMap<>();
    private final String self;
    private long maxGlobalId;
    /** The last global id that this monitor has assigned. It may assign those up to {@link #lastOwnGlobalId}. */
    private long lastGlobalId;

    private long lastOwnGlobalId;
    private boolean started;
    /** The uncommitted changes to auth entries, by entity name. An empty value means that the entity is removed. */
    private final TreeMap<EntityName, Optional<EntityAuth>> pendingEntities = new TreeMap<>();

    private @Nullable RotatingKeys pendingRotating;
    private long pendingMaxGlobalId;
    private final TreeMap<String, GlobalIdRange> pendingRanges = new TreeMap<>();
    private final Keyring initialKeyring;

    /**
     * A range of global ids that is reserved for one monitor to assign to clients. Ceph instead interleaves one common
     * range by monitor rank, which depends on the number of monitors.
     */
    private record GlobalIdRange(long first, long last) {
        static final Codec<GlobalIdRange> CODEC =
                Codec.of((r, out) -> out.u64(r.first).u64(r.last), in -> new GlobalIdRange(in.u64(), in.u64()));
    }

    /** The revoked keys of a service, and the version of the database since which they are the same. */
    private record RevocationList(RevokedKeys keys, long version) {}

    /**
     * The quorum's operations that the authentication service needs.
     *
     * @param isInQuorum tests whether this monitor is in the quorum. A monitor outside the quorum authenticates no
     *     clients, so that they try another monitor.
     * @param requestGlobalIds asks the leader to reserve more global ids for this monitor
     */
    public record QuorumLink(BooleanSupplier isInQuorum, Runnable requestGlobalIds) {}

    /**
     * Creates the monitor's authentication service.
     *
     * @param self the name of this monitor
     * @param initialKeyring the keyring of a new cluster. It supplies the key {@code mon.} until the monitors have
     *     committed that key.
     */
    public AuthService(
            String self,
            KeyValueStore store,
            Clock clock,
            RandomGenerator random,
            Supplier<TicketLifetimes> times,
            Supplier<KeyTypePolicy> policy,
            Keyring initialKeyring,
            QuorumLink quorum,
            RevokedOsdCaps revoked,
            MonSessionMap sessions) {
        super(PREFIX, store);
        this.self = self;
        this.clock = clock;
        this.random = random;
        this.initialKeyring = initialKeyring;
        this.policy = policy;
        this.quorum = quorum;
        this.revoked = revoked;
        this.sessions = sessions;
        keyServer = new KeyServer(this::committed, times, policy, random, clock);
    }

    private @Nullable EntityAuth committed(EntityName name) {
        EntityAuth auth = entities.get(name);
        return auth == null && name.equals(MON) ? initialKeyring.find(name) : auth;
    }

    /**
     * Returns the transaction that sets the next global id in a rebuilt monitor store. The id is derived from the time,
     * so that it exceeds all ids that were assigned before the store was lost. If a new client reused an id, OSDs could
     * mistake its writes for resent requests of the earlier client.
     */
    public static StoreTransaction globalIdsFrom(Instant now) {
        return new StoreTransaction().put(NEW_CLUSTER, MAX_GLOBAL_ID, now.getEpochSecond() * GLOBAL_IDS_A_SECOND);
    }

    /**
     * Returns whether backups omit a store key: the rotating service secrets, the former keys whose tickets these have
     * encrypted, and the per-monitor global id ranges.
     */
    public static boolean isShortLived(String prefix, String key) {
        return prefix.equals(PREFIX)
                && (key.equals(ROTATING) || key.startsWith(FORMER_KEY) || key.startsWith(GLOBAL_IDS_OF));
    }

    /** Reads the committed keys and caps of all entities from a monitor store. */
    public static Keyring entities(KeyValueStore store) {
        TreeMap<EntityName, EntityAuth> all = new TreeMap<>();
        store.scan(ENTITIES, "", (name, value) -> {
            all.put(EntityName.parse(name), ENTITY.fromBytes(value));
            return true;
        });
        return new Keyring(all);
    }

    /**
     * Returns the transaction that writes {@code keys} as the auth entries of a store that is restored from a backup.
     * The transaction also raises the next global id above all earlier ones (see {@link #globalIdsFrom}).
     */
    public static StoreTransaction restoration(KeyValueStore backup, Keyring keys, Instant now) {
        StoreTransaction changes = new StoreTransaction();
        entities(backup).entries().keySet().forEach(name -> changes.erase(ENTITIES, name.toString()));
        keys.entries().forEach((name, auth) -> changes.put(ENTITIES, name.toString(), ENTITY.toBytes(auth)));
        long unused = Math.max(now.getEpochSecond() * GLOBAL_IDS_A_SECOND, backup.number(PREFIX, MAX_GLOBAL_ID));
        return changes.put(PREFIX, MAX_GLOBAL_ID, unused);
    }

    /** Returns the cephx key server, which issues and verifies tickets with the committed keys. */
    public KeyServer keyServer() {
        return keyServer;
    }

    @Override
    protected void updateFromPaxos(long version) {
        entities = Collections.unmodifiableSortedMap(entities(store()).entries());
        Bytes rotating = stored(ROTATING);
        if (rotating != null) {
            keyServer.setRotating(RotatingKeys.CODEC.fromBytes(rotating));
        }
        loadRevocations(version);
        maxGlobalId = store().number(prefix(), MAX_GLOBAL_ID);
        GlobalIdRange own = stored(GLOBAL_IDS_OF + self, GlobalIdRange.CODEC);
        if (own != null && own.last() > lastOwnGlobalId) {
            lastOwnGlobalId = own.last();
            // Ids that were reserved before a restart may have been assigned, so none of them is used again.
            lastGlobalId = started ? own.first() - 1 : own.last();
        }
    }

    private void loadRevocations(long version) {
        formerKeys.clear();
        store().scan(
                        prefix(),
                        FORMER_KEY,
                        (key, value) -> key.startsWith(FORMER_KEY) && formerKeys.add(FormerKey.CODEC.fromBytes(value)));
        for (EntityType service : FormerKey.SERVICES) {
            var now = new RevocationList(FormerKey.revoked(service, formerKeys, entities), version);
            revocations.merge(service, now, (old, _) -> old.keys.equals(now.keys) ? old : now);
        }
    }

    /** Returns the committed changes of keys whose tickets for a service may still be valid. */
    public RevokedKeys revokedKeys(EntityType service) {
        RevocationList list = revocations.get(service);
        return list == null ? RevokedKeys.NONE : list.keys;
    }

    /** Sends a subscribed daemon the revoked keys of its service, unless it has them. Clients get nothing. */
    public void sendRevoked(MonSession session) {
        RevocationList list = revocations.get(session.name().type());
        if (list != null) {
            session.sendIfNewer(
                    RevokedKeys.SUBSCRIPTION,
                    list.version,
                    () -> new RevokedKeysMessage(RevokedKeys.CODEC.toBytes(list.keys)));
        }
    }

    @Override
    protected void afterCommit() {
        sessions.subscribers(RevokedKeys.SUBSCRIPTION, this::sendRevoked);
    }

    /**
     * Sets whether the monitor has finished loading its store. A range of global ids that is found during loading is
     * not used, because the monitor may have assigned ids from it before it restarted.
     */
    public void started(boolean now) {
        started = now;
    }

    @Override
    protected void createPending() {
        pendingEntities.clear();
        pendingRotating = null;
        pendingMaxGlobalId = 0;
        pendingRanges.clear();
    }

    @Override
    protected void createInitial() {
        initialKeyring.entries().forEach(this::put);
        for (String service : BOOTSTRAP) {
            EntityName name = EntityName.client("bootstrap-" + service);
            if (!initialKeyring.entries().containsKey(name)) {
                put(name, new EntityAuth(newKey(), Map.of("mon", "allow profile bootstrap-" + service)));
            }
        }
        pendingMaxGlobalId = Math.max(FIRST_GLOBAL_ID, store().number(NEW_CLUSTER, MAX_GLOBAL_ID));
        reserveGlobalIds(self);
        pendingRotating = keyServer.dueRotation();
        propose();
    }

    @Override
    protected void encodePending(StoreTransaction transaction, long version) {
        RotatingKeys secrets = keyServer.rotating();
        formerKeys.stream()
                .filter(former -> former.isObsolete(secrets))
                .forEach(former -> transaction.erase(prefix(), FORMER_KEY + former.id()));
        pendingEntities.forEach((name, auth) -> {
            EntityAuth before = entities.get(name);
            if (before != null) {
                FormerKey.of(name, before, auth.orElse(null), secrets)
                        .forEach(former ->
                                transaction.put(prefix(), FORMER_KEY + former.id(), FormerKey.CODEC.toBytes(former)));
            }
            if (auth.isEmpty()) {
                transaction.erase(ENTITIES, name.toString());
            } else {
                transaction.put(ENTITIES, name.toString(), ENTITY.toBytes(auth.get()));
            }
        });
        if (pendingRotating != null) {
            transaction.put(prefix(), ROTATING, RotatingKeys.CODEC.toBytes(pendingRotating));
        }
        if (pendingMaxGlobalId != 0) {
            transaction.put(prefix(), MAX_GLOBAL_ID, pendingMaxGlobalId);
        }
        pendingRanges.forEach((monitor, range) ->
                transaction.put(prefix(), GLOBAL_IDS_OF + monitor, GlobalIdRange.CODEC.toBytes(range)));
    }

    @Override
    public void tick() {
        entities.keySet().stream()
                .filter(name -> JoinKeyNames.hasExpired(name, clock))
                .toList()
                .forEach(this::remove);
        RotatingKeys due = keyServer.dueRotation();
        if (due != null) {
            pendingRotating = due;
            propose();
        }
        if (needsGlobalIds()) {
            reserveGlobalIds(self);
        }
    }

    public boolean needsGlobalIds() {
        return lastOwnGlobalId - lastGlobalId < GLOBAL_ID_PREALLOC / 2;
    }

    /**
     * Reserves the next range of global ids for a monitor, which may assign them once the reservation is committed.
     * Must be called on the leader.
     */
    public void reserveGlobalIds(String monitor) {
        if (!pendingRanges.containsKey(monitor)) {
            long first = Math.max(maxGlobalId, pendingMaxGlobalId) + 1;
            pendingMaxGlobalId = first + GLOBAL_ID_PREALLOC - 1;
            pendingRanges.put(monitor, new GlobalIdRange(first, pendingMaxGlobalId));
            propose();
        }
    }

    public long lastGlobalId() {
        return lastGlobalId;
    }

    @Override
    public boolean isServing() {
        return quorum.isInQuorum().getAsBoolean();
    }

    @Override
    public long assign() {
        if (needsGlobalIds()) {
            quorum.requestGlobalIds().run();
        }
        return lastGlobalId >= lastOwnGlobalId ? 0 : ++lastGlobalId;
    }

    public SortedMap<EntityName, EntityAuth> entities() {
        return entities;
    }

    /** Returns an entity's key and caps, including uncommitted changes, or null if the entity does not exist. */
    public @Nullable EntityAuth find(EntityName name) {
        return pendingEntities
                .getOrDefault(name, Optional.ofNullable(entities.get(name)))
                .orElse(null);
    }

    /** Returns an entity's committed capabilities for a service. A ticket contains those for one service only. */
    public String caps(EntityName name, String service) {
        EntityAuth key = entities.get(name);
        return key == null ? "" : key.caps().getOrDefault(service, "");
    }

    /** Returns a new key for a client, of the cluster's preferred type. */
    public CryptoKey newKey() {
        return newKey(defaultType(EntityType.CLIENT));
    }

    /**
     * Returns a new key.
     *
     * @throws CommandException if the cluster forbids its type
     */
    public CryptoKey newKey(KeyType type) {
        requireAllowed(type);
        return CryptoKey.generate(type, random, clock.now());
    }

    KeyType defaultType(EntityType entity) {
        return policy.get().ofNewKey(entity);
    }

    /**
     * Checks that {@code auth_allowed_ciphers} allows a key type.
     *
     * @throws CommandException if it does not
     */
    public void requireAllowed(KeyType type) {
        if (!policy.get().allows(type)) {
            throw new CommandException(Errno.EINVAL, "auth_allowed_ciphers forbids the type " + type + ": use aes256k");
        }
    }

    /** Returns the committed OSD caps of all keys, and the {@linkplain RevokedOsdCaps revoked ones}. */
    public Stream<String> presentAndRevokedOsdCaps() {
        return MonitorStateSnapshot.presentAndRevokedOsdCaps(
                entities, revoked.configKeys().managerValues());
    }

    public void put(EntityName name, EntityAuth auth) {
        change(name, auth);
    }

    public void remove(EntityName name) {
        change(name, null);
    }

    private void change(EntityName name, @Nullable EntityAuth auth) {
        propose();
        EntityAuth old = find(name);
        if (old != null) {
            revoked.changed(
                    name,
                    old.caps().getOrDefault("osd", ""),
                    auth == null ? "" : auth.caps().getOrDefault("osd", ""));
        }
        pendingEntities.put(name, Optional.ofNullable(auth));
    }
}
