package io.spirula.mon.daemon;

import static io.spirula.common.config.ClientConf.MON_HOST;
import static io.spirula.common.config.GlobalConf.PUBLIC_ADDR;
import static io.spirula.common.config.GlobalConf.PUBLIC_ADDRV;
import static io.spirula.common.config.GlobalConf.PUBLIC_BIND_ADDR;
import static io.spirula.common.config.MonConf.MON_ADDR;

import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.config.DnsNameService;
import io.spirula.common.config.IpLiteralOnlyNameService;
import io.spirula.common.config.MonHostParser;
import io.spirula.common.config.Setting;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.msgr.LocalAddresses;
import io.spirula.common.msgr.Messenger;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.mon.store.StoreFailure;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The addresses of one monitor. Ceph: ceph_mon.cc.
 *
 * @param announced the addresses in the monitor map, by which clients and other monitors connect
 * @param listening the address to listen on; it differs from the announced one if {@code public_bind_addr} is set
 */
record LocalMonAddresses(EntityAddrs announced, EntityAddr listening) {
    private static final Logger LOG = LoggerFactory.getLogger(LocalMonAddresses.class);
    /**
     * The options that give a monitor its address while the monitor map does not contain it. The last option,
     * {@code mon_addr}, dates from before Nautilus.
     */
    private static final List<Setting<String>> OPTIONS = List.of(PUBLIC_ADDRV, PUBLIC_ADDR, MON_ADDR);

    /**
     * Returns the addresses of a monitor. The monitor map has priority, because clients use its addresses. The
     * configuration applies only if the map has none.
     *
     * @param followed the addresses of a monitor that follows its DNS name, which override both; otherwise empty
     * @throws StoreFailure if neither has an address
     */
    static LocalMonAddresses of(String name, MonMap map, Config config, EntityAddrs followed) {
        MonInfo mapped = map.monitors().get(name);
        EntityAddrs announced;
        if (!followed.isEmpty()) {
            announced = followed;
            if (mapped != null && mapped.isPlaced() && map.rank(followed) != map.rank(name)) {
                LOG.info("mon.{} has moved from {} to {}", name, mapped.addrs(), followed);
            }
        } else if (mapped != null && mapped.isPlaced()) {
            announced = mapped.addrs();
            warnOfOthers(name, announced, map.epoch() == 0, config);
        } else {
            announced = configured(config, new IpLiteralOnlyNameService());
            if (announced.isEmpty() && mapped != null) {
                throw new StoreFailure("the monitor map has no address for monitor '" + name
                        + "' yet: say where it listens (--public-addr)");
            } else if (announced.isEmpty()) {
                throw new StoreFailure("no monitor '" + name + "' in the monitor map " + map.ranks()
                        + ": start it with the name it was made with (-i), or say where a new one listens"
                        + " (--public-addr)");
            }
            LOG.info("mon.{} has no address in the monitor map and will ask to be added with {}", name, announced);
        }
        EntityAddr msgr2 = announced.msgr2();
        if (msgr2 == null) {
            throw new StoreFailure("monitor '" + name + "' has no address that speaks msgr2: " + announced);
        }
        EntityAddrs bind = bound(config);
        return new LocalMonAddresses(announced, bind.isEmpty() ? msgr2 : bind.front());
    }

    /**
     * Makes a monitor's messenger listen.
     *
     * @throws UncheckedIOException if the address is not available
     */
    void bind(Messenger messenger, String name) {
        try {
            messenger.bind(listening, announcedMsgr2());
        } catch (UncheckedIOException e) {
            if (LocalAddresses.contains(listening.toSocketAddress().getAddress())) {
                throw e;
            }
            throw new UncheckedIOException(
                    e.getMessage() + ": the monitor map has mon." + name
                            + " there, and this host is elsewhere: if it has"
                            + " moved, change the map (--extract-monmap, monmaptool, --inject-monmap),"
                            + " or list the monitors by DNS names in mon_host",
                    e.getCause());
        }
    }

    /** Returns the host on which the manager in the monitor's process listens. */
    String managerHost() {
        boolean anywhere = listening.withPort(0).isBlank();
        return anywhere ? announcedMsgr2().host() : listening.host();
    }

    private EntityAddr announcedMsgr2() {
        return Objects.requireNonNull(announced.msgr2());
    }

    /**
     * Returns this monitor's addresses from the configuration, possibly none.
     *
     * @throws ConfigException if they are invalid
     */
    static EntityAddrs configured(Config config, DnsNameService names) {
        return OPTIONS.stream()
                .map(option -> configured(config, option, names))
                .filter(addrs -> !addrs.isEmpty())
                .findFirst()
                .orElse(EntityAddrs.NONE);
    }

    /** Returns whether the configuration gives this monitor's address as a host name. */
    static boolean isNamed(Config config) {
        return OPTIONS.stream()
                .map(config::get)
                .filter(text -> !isUnset(text))
                .findFirst()
                .filter(MonHostParser::hasNames)
                .isPresent();
    }

    /** Returns the address in {@code public_bind_addr}, possibly none. */
    static EntityAddrs bound(Config config) {
        return configured(config, PUBLIC_BIND_ADDR, new IpLiteralOnlyNameService());
    }

    private static boolean isUnset(String text) {
        return text.isBlank() || text.equals("-") || text.equals("[]");
    }

    private static EntityAddrs configured(Config config, Setting<String> option, DnsNameService names) {
        String text = config.get(option);
        if (isUnset(text)) {
            return EntityAddrs.NONE;
        }
        try {
            for (EntityAddrs addrs : MonHostParser.all(text, names)) {
                EntityAddrs msgr2 = MonHostParser.onlyMsgr2(MonHostParser.withUsualPort(addrs));
                if (!msgr2.isEmpty()) {
                    return msgr2;
                }
            }
        } catch (ConfigException e) {
            throw new ConfigException(option + " = '" + text + "' is not an address: " + e.getMessage(), e);
        }
        throw new ConfigException(option + " = '" + text + "' is not an address for msgr2, like v2:10.0.0.1:3300");
    }

    /**
     * Logs a warning if the configuration has another address for this monitor than the map. The monitor starts
     * nevertheless.
     *
     * @param isNew whether the monitor has yet to join a cluster, so that {@code mon_host} may name only the others
     */
    private static void warnOfOthers(String name, EntityAddrs mapped, boolean isNew, Config config) {
        String hosts = config.get(MON_HOST);
        try {
            EntityAddrs configured = configured(config, new IpLiteralOnlyNameService());
            if (!configured.isEmpty() && !isAmong(mapped, configured)) {
                warn(name, mapped, "this monitor's address is " + configured + " in the configuration");
            } else if (!isNew
                    && !hosts.isBlank()
                    && MonHostParser.all(hosts, new IpLiteralOnlyNameService()).stream()
                            .map(MonHostParser::withUsualPort)
                            .noneMatch(host -> isAmong(mapped, host))) {
                warn(name, mapped, "mon_host = '" + hosts + "' does not name that address");
            }
        } catch (ConfigException e) {
            LOG.debug("the address in the monitor map is not compared with the configuration: {}", e.getMessage());
        }
    }

    private static boolean isAmong(EntityAddrs mapped, EntityAddrs configured) {
        return mapped.list().stream().anyMatch(a -> configured.list().contains(a.withNonce(0)));
    }

    private static void warn(String name, EntityAddrs mapped, String instead) {
        LOG.warn(
                "WARNING: mon.{} listens at {}, where the monitor map has it, but {}: to move it, change the map (ceph"
                        + " mon set-addrs, or --extract-monmap and --inject-monmap where there is no quorum)",
                name,
                mapped,
                instead);
    }
}
