package io.spirula.mon.daemon;

import static io.spirula.common.config.ClientConf.MON_HOST;

import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.config.DnsNameService;
import io.spirula.common.config.MonHostParser;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides from the DNS whether {@code ceph-mon} has moved, and where to. A monitor that can still use its address of
 * the monitor map keeps it, unless {@code public_addr} and the DNS agree on another. The port never changes.
 *
 * @param isLocal tells whether this host can listen at an address
 */
record NamedMonAddress(Config config, DnsNameService names, Predicate<InetAddress> isLocal) {
    /** The answer of one round of lookups. */
    sealed interface Decision {
        /** The monitor map or the configuration has the right address. */
        record Stay() implements Decision {}

        record Move(EntityAddrs addrs) implements Decision {}

        /** The DNS does not tell yet where the monitor is. */
        record Wait(String reason) implements Decision {}
    }

    /** Returns whether a configuration names monitors by DNS. */
    static boolean appliesTo(Config config) {
        return MonHostParser.hasNames(config.get(MON_HOST)) || LocalMonAddresses.isNamed(config);
    }

    /** Returns whether this host can listen at an address, as it may at a floating one that it does not have now. */
    static boolean canListenAt(InetAddress ip) {
        try (Socket socket = new Socket()) {
            socket.bind(new InetSocketAddress(ip, 0));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Looks up the names and decides. Blocks during the lookups.
     *
     * @param self the monitor's entry in its monitor map, or null if there is none
     */
    Decision decide(@Nullable MonInfo self) {
        boolean isNamed = LocalMonAddresses.isNamed(config);
        EntityAddr mapped =
                self == null || !self.isPlaced() ? null : self.addrs().msgr2();
        EntityAddrs given;
        try {
            given = LocalMonAddresses.configured(config, names);
        } catch (ConfigException e) {
            // The monitor reports a malformed address if it needs it. The DNS itself may depend on the cluster.
            boolean canStay = mapped != null && !isTranslated() && isUsable(mapped);
            return isNamed && !canStay ? new Decision.Wait(String.valueOf(e.getMessage())) : new Decision.Stay();
        }
        if (self == null || mapped == null) {
            return isNamed ? new Decision.Move(given) : new Decision.Stay();
        }
        EntityAddr wanted = given.isEmpty() || given.front().withPort(0).isBlank() ? null : given.front();
        if (isUsable(mapped) && (wanted == null || wanted.host().equals(mapped.host()))) {
            return new Decision.Stay();
        }
        if (isNamed && wanted != null) {
            return isPlausible(wanted, mapped)
                    ? move(self, wanted)
                    : new Decision.Wait("public_addr resolves to " + wanted.host() + ", where it cannot serve");
        }
        return byMonHost(self, mapped, wanted);
    }

    private Decision byMonHost(MonInfo self, EntityAddr mapped, @Nullable EntityAddr wanted) {
        MonHostParser.Resolved resolved = MonHostParser.resolvable(config.get(MON_HOST), names);
        List<EntityAddr> listed = resolved.monitors().stream()
                .flatMap(monitor -> MonHostParser.onlyMsgr2(MonHostParser.withUsualPort(monitor)).list().stream())
                .filter(addr -> addr.port() == mapped.port())
                .distinct()
                .toList();
        List<EntityAddr> candidates = (wanted == null ? listed : confirmed(wanted, listed))
                .stream().filter(addr -> isPlausible(addr, mapped)).toList();
        if (candidates.size() == 1) {
            return move(self, candidates.getFirst());
        }
        // Behind a translated address, only the DNS can tell that the address of the map is gone.
        if (isUsable(mapped) && (!isTranslated() || resolved.failures().isEmpty() || listed.contains(mapped))) {
            return new Decision.Stay();
        }
        StringBuilder reason = new StringBuilder("the monitor map has it at " + mapped.hostPort() + ", and ");
        reason.append(candidates.isEmpty() ? "no name in mon_host resolves" : "several names in mon_host resolve");
        reason.append(wanted == null ? " to this host" : " to its public_addr");
        reason.append(candidates.isEmpty() ? "" : ": choose with --public-addr");
        resolved.failures().forEach(failure -> reason.append("; ").append(failure.getMessage()));
        return new Decision.Wait(reason.toString());
    }

    /** Returns {@code public_addr} if a name resolves to it or to {@code public_bind_addr}, and otherwise nothing. */
    private List<EntityAddr> confirmed(EntityAddr wanted, List<EntityAddr> listed) {
        EntityAddrs bound = LocalMonAddresses.bound(config);
        String listening = bound.isEmpty() ? wanted.host() : bound.front().host();
        boolean isListed = listed.stream()
                .anyMatch(
                        addr -> addr.host().equals(wanted.host()) || addr.host().equals(listening));
        return isListed ? List.of(wanted) : List.of();
    }

    private boolean isTranslated() {
        return !LocalMonAddresses.bound(config).isEmpty();
    }

    private boolean isUsable(EntityAddr addr) {
        return isTranslated() || isLocal.test(ip(addr));
    }

    /** Excludes the other IP version, and the loopback address that {@code /etc/hosts} may give a host's own name. */
    private boolean isPlausible(EntityAddr addr, EntityAddr mapped) {
        return isUsable(addr)
                && ip(addr).getClass() == ip(mapped).getClass()
                && (!ip(addr).isLoopbackAddress() || ip(mapped).isLoopbackAddress());
    }

    private static InetAddress ip(EntityAddr addr) {
        return addr.toSocketAddress().getAddress();
    }

    private static Decision move(MonInfo self, EntityAddr to) {
        return new Decision.Move(new EntityAddrs(self.addrs().list().stream()
                .map(old -> new EntityAddr(old.kind(), old.nonce(), to.host(), old.port()))
                .toList()));
    }
}
