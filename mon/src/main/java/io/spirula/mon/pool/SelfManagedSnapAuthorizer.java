package io.spirula.mon.pool;

import io.spirula.common.auth.caps.OsdCaps;
import io.spirula.common.command.CommandException;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.mon.PoolOp;
import io.spirula.common.mgrlink.MgrModuleIdentity;
import io.spirula.common.types.Errno;
import io.spirula.mon.auth.AuthService;
import io.spirula.mon.osdmap.OsdmapService;
import io.spirula.mon.service.PaxosProposalQueue;
import io.spirula.mon.session.MonSession;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreTransaction;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Authorizes the creation and removal of self-managed snapshots. Snapshot ids are pool-wide, so one tenant could
 * otherwise remove another tenant's snapshots. The monitor store therefore has an owner record for each id: the
 * namespaces and object prefixes for which the id was created. A client may remove only the ids whose owner record its
 * caps cover.
 *
 * <p>A client that may write the whole pool can name the owning namespace in the request's name field, as Spirula's
 * client does.
 */
record SelfManagedSnapAuthorizer(
        OsdmapService osdmap, AuthService auth, PaxosProposalQueue proposals, KeyValueStore store) {
    private static final String PREFIX = "osd_snap_owner";
    private static final List<OsdCaps.NamespaceAndPrefix> WHOLE = List.of(OsdCaps.NamespaceAndPrefix.WHOLE);
    private static final int NAMESPACE_CHARACTERS_MAX = 256;
    private static final int PRUNE_BATCH_SIZE = 1000;

    /** Returns the namespaces and object prefixes of the pool for which a client may manage snapshots. */
    List<OsdCaps.NamespaceAndPrefix> partsOf(MonSession session, PoolOp m) {
        if (session.caps().text().isEmpty()) {
            return List.of(); // The session was opened with a ticket alone; the key may have been rotated since.
        }
        String pool = osdmap.map().poolName(m.pool());
        Map<String, String> arguments = pool == null ? Map.of() : Map.of("poolname", pool);
        return session.caps().allows("osd", "osd pool op unmanaged-snap", arguments, "w")
                ? WHOLE
                : OsdCaps.of(
                                auth.caps(session.name(), "osd"),
                                session.connection().socketAddr().ip())
                        .snapshotScopes(pool);
    }

    void created(MonSession session, PoolOp m, long snap) {
        List<OsdCaps.NamespaceAndPrefix> parts = partsOf(session, m);
        if (parts.contains(OsdCaps.NamespaceAndPrefix.WHOLE)) {
            if (m.name().isEmpty() || m.name().length() > NAMESPACE_CHARACTERS_MAX) {
                return;
            }
            parts = List.of(new OsdCaps.NamespaceAndPrefix(m.name(), ""));
        }
        Encoder value = new Encoder()
                .list(parts, (part, out) -> out.string(part.namespace()).string(part.prefix()));
        proposals.commitUnversioned(new StoreTransaction().put(PREFIX, m.pool() + "_" + snap, value.toBytes()));
    }

    /**
     * Deletes the record of the namespaces for which a self-managed snapshot was created, because the snapshot is being
     * removed.
     *
     * @throws CommandException if the client's caps do not cover those namespaces
     */
    void remove(MonSession session, PoolOp m) {
        String key = m.pool() + "_" + m.snap();
        Bytes stored = store.get(PREFIX, key);
        List<OsdCaps.NamespaceAndPrefix> owners = stored == null
                ? WHOLE
                : new Decoder(stored).list(in -> new OsdCaps.NamespaceAndPrefix(in.string(), in.string()));
        Predicate<List<OsdCaps.NamespaceAndPrefix>> covers =
                parts -> owners.stream().allMatch(owner -> parts.stream().anyMatch(part -> part.contains(owner)));
        // The manager takes the id from an image's header, which every writer of the namespace can change.
        if (!covers.test(partsOf(session, m))
                || session.name().equals(MgrModuleIdentity.RBD.entity())
                        && !writersOfNamespace(m).allMatch(covers)) {
            throw new CommandException(Errno.EPERM, "the snapshot belongs to another part of the pool");
        }
        if (stored != null) {
            proposals.commitUnversioned(new StoreTransaction().erase(PREFIX, key));
        }
    }

    /**
     * Deletes a batch of the records that tell who created the self-managed snapshots of pools that no longer exist.
     */
    void prune() {
        StoreTransaction erased = new StoreTransaction();
        // All store keys of a pool sort before "POOL_~".
        for (long pool = firstPoolFrom(""); pool >= 0 && erased.isEmpty(); pool = firstPoolFrom(pool + "_~")) {
            String start = pool + "_";
            if (osdmap.map().pool(pool) == null) {
                store.scan(
                        PREFIX,
                        start,
                        (key, value) -> key.startsWith(start)
                                && erased.erase(PREFIX, key).changes().size() < PRUNE_BATCH_SIZE);
            }
        }
        proposals.commitUnversioned(erased);
    }

    /** Returns the pool id of the first snapshot owner record at or after the store key {@code start}, or -1. */
    private long firstPoolFrom(String start) {
        long[] pool = {-1};
        store.scan(PREFIX, start, (key, value) -> {
            pool[0] = Long.parseLong(key.substring(0, key.indexOf('_')));
            return false;
        });
        return pool[0];
    }

    private Stream<List<OsdCaps.NamespaceAndPrefix>> writersOfNamespace(PoolOp m) {
        String pool = osdmap.map().poolName(m.pool());
        OsdCaps.NamespaceAndPrefix namespace = new OsdCaps.NamespaceAndPrefix(m.name(), "");
        return auth.presentAndRevokedOsdCaps()
                .map(caps -> OsdCaps.reachableScopes(caps, pool))
                .filter(parts -> parts.stream().anyMatch(part -> part.contains(namespace)));
    }
}
