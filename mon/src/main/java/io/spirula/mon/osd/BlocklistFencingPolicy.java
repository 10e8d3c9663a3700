package io.spirula.mon.osd;

import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.auth.caps.MonCaps;
import io.spirula.common.auth.caps.OsdCaps;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.mgrlink.MgrModuleIdentity;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import io.spirula.mon.auth.AuthService;
import io.spirula.mon.mgrmap.ManagerReportCache;
import io.spirula.mon.session.MonSessionMap;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Restricts the blocklist entries of clients that may blocklist only in order to fence lock holders, such as those with
 * {@code profile rbd}. Such a sender may blocklist a connected client only if both can write the same objects. The
 * number of its entries is limited, too, because every OSD map carries them.
 */
final class BlocklistFencingPolicy {
    private static final int ENTRIES_MAX = 10_000;
    private static final int ENTRIES_OF_A_KEY_MAX = 1_000;
    private static final int ENTRIES_OF_A_NAMESPACE_MAX = 250;
    private static final int ENTRIES_GUARANTEED = 16;
    private static final Duration EXPIRY_MAX = Duration.ofDays(366);

    /**
     * The client that adds a blocklist entry. Normally {@code pool} and {@code namespace} are empty. The manager's rbd
     * module, however, breaks locks on behalf of tenants. It names the tenant's {@code POOL_ID/NAMESPACE} in the
     * command's input, and gets only the rights and the quota of that namespace.
     */
    private record Sender(EntityName key, String pool, String namespace) {
        static Sender of(CommandInvocation call) {
            EntityName key = call.sender().name();
            if (!key.equals(MgrModuleIdentity.RBD.entity())) {
                return new Sender(key, "", "");
            }
            String[] place = call.input().utf8().split("/", 2);
            refuseIf(place.length < 2, Errno.EACCES, "access denied: the manager must name a namespace");
            return new Sender(key, place[0], place[1]);
        }

        boolean actsIn(long id, OsdCaps.NamespaceAndPrefix part) {
            return pool.isEmpty()
                    || pool.equals(Long.toString(id))
                            && part.contains(new OsdCaps.NamespaceAndPrefix(namespace, part.prefix()));
        }
    }

    private final AuthService auth;
    private final ManagerReportCache reports;
    private final MonSessionMap sessions;

    /**
     * The client that added each blocklist entry, for the per-client limits. Has only the entries that were added
     * through this monitor.
     */
    private final Map<EntityAddr, Sender> addedBy = new LinkedHashMap<>();

    BlocklistFencingPolicy(AuthService auth, ManagerReportCache reports, MonSessionMap sessions) {
        this.auth = auth;
        this.reports = reports;
        this.sessions = sessions;
    }

    /**
     * Checks that the sender may blocklist an address, and counts the new entry towards the sender's limit.
     *
     * @throws CommandException if the sender may not blocklist the address, or has too many entries
     */
    void admit(CommandInvocation call, EntityAddr addr, double seconds, OsdMap map) {
        Sender sender = Sender.of(call);
        refuseIf(addr.port() != 0, Errno.EACCES, "access denied: an address with a port is a daemon's");
        refuseIf(
                reports.latest().serviceMap().isGateway(addr),
                Errno.EACCES,
                "access denied: this is the address of a gateway");
        refuseIf(
                !sessions.keysAt(addr).stream().allMatch(key -> mayFence(sender, key, map)),
                Errno.EACCES,
                "access denied: this client is connected, and shares no images with this key");
        refuseIf(
                seconds > EXPIRY_MAX.toSeconds(),
                Errno.EACCES,
                "access denied: this key may blocklist for at most " + EXPIRY_MAX.toDays() + " days");
        if (!map.blocklist().containsKey(addr)) {
            addedBy.keySet().retainAll(map.blocklist().keySet());
            refuseIf(!isWithinQuota(sender, map), Errno.EDQUOT, "too many blocklist entries; wait until some expire");
            addedBy.put(addr, sender);
        }
    }

    private boolean isWithinQuota(Sender sender, OsdMap map) {
        List<Sender> own = addedBy.values().stream()
                .filter(other -> other.key.equals(sender.key) && other.pool.equals(sender.pool))
                .toList();
        return own.size() < (map.blocklist().size() < ENTRIES_MAX ? ENTRIES_OF_A_KEY_MAX : ENTRIES_GUARANTEED)
                && (sender.pool.isEmpty() || Collections.frequency(own, sender) < ENTRIES_OF_A_NAMESPACE_MAX);
    }

    private boolean mayFence(Sender sender, EntityName target, OsdMap map) {
        return target.equals(sender.key)
                || target.type() == EntityType.CLIENT && !isGatewayKey(target) && sharesObjects(sender, target, map);
    }

    /**
     * Returns whether a key's caps look like an RGW's: it has their profile, or it may create pools and write all of
     * them, but is neither an administrator nor an rbd client.
     */
    private boolean isGatewayKey(EntityName key) {
        MonCaps mon = MonCaps.of(auth.caps(key, "mon"), key, null);
        String osd = auth.caps(key, "osd");
        return mon.hasGatewayProfile()
                || mon.allows("osd", "w")
                        && !mon.managesKeys()
                        && !osd.contains("profile rbd")
                        && !OsdCaps.fromAnyAddress(osd)
                                .writableScopes(null, Map.of())
                                .isEmpty();
    }

    private boolean sharesObjects(Sender sender, EntityName target, OsdMap map) {
        OsdCaps own = OsdCaps.fromAnyAddress(auth.caps(sender.key, "osd"));
        OsdCaps other = OsdCaps.fromAnyAddress(auth.caps(target, "osd"));
        for (Map.Entry<Long, PgPool> pool : map.pools().entrySet()) {
            String name = map.poolName(pool.getKey());
            var tags = pool.getValue().applications();
            for (OsdCaps.NamespaceAndPrefix part : other.writableScopes(name, tags)) {
                if (sender.actsIn(pool.getKey(), part)
                        && own.writableScopes(name, tags).stream().anyMatch(part::overlaps)) {
                    return true;
                }
            }
        }
        return false;
    }
}
