package io.spirula.mon.monitors;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.orInvalid;
import static io.spirula.common.command.CommandPreconditions.orMissing;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.config.ConfigException;
import io.spirula.common.config.MonHostParser;
import io.spirula.common.maps.dump.ClusterMapJson;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.Errno;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.quorum.QuorumStatus;
import io.spirula.mon.service.DaemonMetadata;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The commands of {@code ceph mon} that show and change the monitor map and show the monitors' metadata. Replies follow
 * Ceph's mon/MonmapMonitor.cc.
 */
public record MonmapCommands(MonmapService monmap, Supplier<QuorumStatus> quorum) {
    /** The default port of msgr2. Ceph: CEPH_MON_PORT_IANA. */
    private static final int MSGR2_PORT = 3300;

    private static final Pattern ADDRESSES = Pattern.compile(
            "\\[?((any:|v[12]:)?"
                    + "(\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-fA-F:.]+]|[0-9a-fA-F]*:[0-9a-fA-F:]+)(:\\d{1,5})?(/\\d{1,10})?,?)+]?");

    public void register(CommandCatalog commands) {
        commands.on("mon metadata", this::metadata);
        commands.json("mon count-metadata", c -> DaemonMetadata.count(allMetadata(), c.string("property")));
        commands.json("mon versions", c -> DaemonMetadata.count(allMetadata(), "ceph_version"));
        commands.on("mon dump", this::dump);
        commands.on("mon getmap", this::getMap);
        commands.on("mon add", this::add);
        commands.on("mon rm", this::remove);
    }

    private MonMap map() {
        return monmap.map();
    }

    private Map<String, String> metadata(String monitor) {
        return monmap.metadata(monitor);
    }

    private List<Map<String, String>> allMetadata() {
        return map().ranks().stream()
                .map(this::metadata)
                .filter(m -> !m.isEmpty())
                .toList();
    }

    private Json metadataJson(String monitor) {
        MonInfo info = map().monitors().get(monitor);
        Map<String, String> all = new TreeMap<>(metadata(monitor));
        if (info != null && !all.isEmpty()) {
            all.put("addrs", "[" + CommandOutputFormats.joined(info.addrs().list()) + "]");
        }
        return CommandOutputFormats.object(all);
    }

    private Json namedMetadata(String monitor) {
        return Json.object().put("name", monitor).putAll(metadataJson(monitor));
    }

    private CommandHandlerResult metadata(CommandInvocation call) {
        if (!call.has("id")) {
            return Json.answer(call, Json.list(map().ranks(), this::namedMetadata));
        }
        String id = call.string("id").replaceFirst("^mon\\.", "");
        return map().rank(id) < 0
                ? CommandHandlerResult.refused(Errno.ENOENT, "requested mon not found")
                : Json.answer(call, metadataJson(id));
    }

    private CommandHandlerResult dump(CommandInvocation call) {
        MonMap map = map(call);
        String text = "dumped monmap epoch " + map.epoch();
        if (call.format().equals("plain")) {
            return CommandHandlerResult.output(map.print()).withText(text);
        }
        Object json = ClusterMapJson.dumped(f -> {
            map.dumpWithNewerMembers(f);
            f.array("quorum", () -> quorum.get().quorum().forEach(rank -> f.put("mon", rank)));
        });
        return Json.answer(call, json).withText(text);
    }

    private CommandHandlerResult getMap(CommandInvocation call) {
        MonMap map = map(call);
        return CommandHandlerResult.output(map.encoded()).withText("got monmap epoch " + map.epoch());
    }

    /** Returns the map of the epoch that a command names, or the newest. */
    private MonMap map(CommandInvocation call) {
        long epoch = ClusterMapJson.epoch(call, 0);
        return epoch > 0 ? orMissing(monmap.mapOf(epoch), "there is no map for epoch " + epoch) : map();
    }

    /**
     * Parses literal addresses. Returns an empty list if they are invalid. Host names are not allowed, because a DNS
     * lookup would block the monitor.
     */
    static List<EntityAddrs> literals(String text) {
        try {
            return ADDRESSES.matcher(text).matches() ? MonHostParser.parse(text) : List.of();
        } catch (ConfigException e) {
            return List.of();
        }
    }

    private static EntityAddrs addrs(String text) {
        List<EntityAddrs> parsed = literals(text.contains("v2:") || text.contains("v1:") ? text : "v2:" + text);
        EntityAddr msgr2 =
                orInvalid(parsed.isEmpty() ? null : parsed.get(0).msgr2(), "addr " + text + " does not parse");
        return EntityAddrs.of(msgr2.port() == 0 ? msgr2.withPort(MSGR2_PORT) : msgr2);
    }

    /** Returns a monitor's addresses. Refuses them unless clients could connect to the monitor by each of them. */
    static EntityAddrs usable(EntityAddrs addrs) {
        List<InetAddress> hosts = addrs.list().stream()
                .map(one -> one.toSocketAddress().getAddress())
                .distinct()
                .toList();
        invalidIf(hosts.size() > 1, "a monitor listens at one IP address, so it cannot have " + addrs);
        invalidIf(
                hosts.stream().anyMatch(ip -> ip.isAnyLocalAddress() || ip.isMulticastAddress()),
                "clients cannot connect to " + addrs + ": give the address of the monitor's host");
        return addrs;
    }

    private CommandHandlerResult add(CommandInvocation call) {
        MonMap map = monmap.pendingMap();
        String name = call.string("name");
        EntityAddrs addrs = addrs(call.string("addr"));
        EntityAddrs known = map.addrs(name);
        if (known != null && known.equals(addrs)) {
            return CommandHandlerResult.text("mon." + name + " at " + addrs + " already exists");
        }
        int rank = map.rank(addrs);
        if (known != null || rank >= 0) {
            String who = known != null ? name : map.ranks().get(rank);
            return CommandHandlerResult.refused(
                    Errno.EEXIST, "mon." + who + " already exists at address " + map.addrs(who));
        }
        MonInfo added = MonInfo.of(name, addrs);
        if (call.has("location")) {
            added = added.withLocation(MonmapSettingCommands.location(call, "location"));
        }
        monmap.change(map.with(added));
        return CommandHandlerResult.committed("adding mon." + name + " at " + addrs);
    }

    private CommandHandlerResult remove(CommandInvocation call) {
        MonMap map = monmap.pendingMap();
        String name = call.string("name");
        if (map.rank(name) < 0) {
            return CommandHandlerResult.text("mon." + name + " does not exist or has already been removed");
        }
        invalidIf(map.size() == 1, "error: refusing removal of last monitor " + name);
        monmap.change(map.without(name));
        return CommandHandlerResult.committed("");
    }
}
