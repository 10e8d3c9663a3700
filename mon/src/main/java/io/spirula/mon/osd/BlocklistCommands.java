package io.spirula.mon.osd;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.config.MonConf.MON_OSD_BLOCKLIST_DEFAULT_EXPIRE;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.Errno;
import io.spirula.common.value.CephAddress;
import io.spirula.common.value.InvalidValueException;
import io.spirula.mon.auth.AuthService;
import io.spirula.mon.mgrmap.ManagerReportCache;
import io.spirula.mon.osdmap.OsdmapService;
import io.spirula.mon.session.MonSessionMap;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * The commands of {@code ceph osd blocklist} and its old alias {@code blacklist}. Replies follow Ceph's
 * mon/OSDMonitor.cc.
 */
public final class BlocklistCommands {
    /** The latest time that an OSD map can hold. */
    private static final Instant LAST_TIME = Instant.ofEpochSecond(0xffff_ffffL);

    private final OsdmapService osdmap;
    private final BlocklistFencingPolicy fencing;
    private final Config config;
    private final Clock clock;

    public BlocklistCommands(
            OsdmapService osdmap,
            AuthService auth,
            ManagerReportCache reports,
            MonSessionMap sessions,
            Config config,
            Clock clock) {
        this.osdmap = osdmap;
        fencing = new BlocklistFencingPolicy(auth, reports, sessions);
        this.config = config;
        this.clock = clock;
    }

    public void register(CommandCatalog commands) {
        for (String name : List.of("blocklist", "blacklist")) {
            commands.on("osd " + name, c -> change(c, c.string(name + "op")));
            commands.on("osd " + name + " ls", this::list);
            commands.on("osd " + name + " clear", this::clear);
        }
    }

    /** Parses an address. Its protocol does not matter, because an entry applies to all protocols. */
    private static EntityAddr address(String text) {
        try {
            return CephAddress.parseOrNetwork(text).literal().withKind(EntityAddr.Kind.ANY);
        } catch (IllegalArgumentException e) {
            throw new CommandException(Errno.EINVAL, "unable to parse address " + text);
        }
    }

    /**
     * Validates the argument of {@code osd blocklist range}, and returns it as a CIDR address. In the parsed address,
     * the nonce holds the prefix length.
     */
    private static EntityAddr network(EntityAddr network, String text) {
        invalidIf(
                text.indexOf('/') < 0,
                "You specified a range command, but v2:" + network.hostPortNonce() + " does not parse as a CIDR range");
        if (Integer.compareUnsigned(network.nonce(), network.host().contains(":") ? 128 : 32) > 0) {
            throw new CommandException(Errno.EINVAL, "Too many bits in range for that protocol!");
        }
        return network.withKind(EntityAddr.Kind.CIDR);
    }

    private static void refuseNetwork(String text) {
        try {
            CephAddress.parse(text);
        } catch (InvalidValueException e) {
            throw new CommandException(Errno.EINVAL, e.getMessage() + "; 'osd blocklist range add' takes a network");
        }
    }

    private CommandHandlerResult change(CommandInvocation call, String op) {
        boolean range = call.has("range");
        EntityAddr named = address(call.string("addr"));
        EntityAddr addr = range ? network(named, call.string("addr")) : named;
        OsdMap map = osdmap.pendingMap();
        String shown = (range ? "cidr:" : "") + addr.hostPortNonce();
        if (op.equals("add")) {
            if (!range) {
                refuseNetwork(call.string("addr"));
            }
            double given = call.real("expire", 0);
            if (!range && !call.sender().caps().allows("osd", call.prefix(), Map.of(), "rw")) {
                fencing.admit(call, addr, given, map);
            }
            double seconds = given == 0 ? config.get(MON_OSD_BLOCKLIST_DEFAULT_EXPIRE) : given;
            Instant wanted =
                    Collections.min(List.of(LAST_TIME, clock.latestNow().plusNanos((long) (seconds * 1e9))));
            Instant before = osdmap.blocklistExpiryTimes()
                    .of(addr, (range ? map.rangeBlocklist() : map.blocklist()).getOrDefault(addr, wanted));
            // An earlier expiry amounts to a removal, which the profiles of clients do not permit.
            Instant until = before.isAfter(wanted) && !call.sender().caps().allows("osd", "w") ? before : wanted;
            osdmap.change(range ? inc -> inc.blockRange(addr, until) : inc -> inc.block(addr, until));
            osdmap.blocklistExpiryTimes().set(addr, until);
            return CommandHandlerResult.committed("blocklisting " + shown + " until " + TimeFormats.iso(until) + " ("
                    + Json.number(seconds, 6) + " sec)");
        }
        if (!(range ? map.rangeBlocklist() : map.blocklist()).containsKey(addr)) {
            return CommandHandlerResult.text(shown + " isn't blocklisted");
        }
        osdmap.change(range ? inc -> inc.unblockRange(addr) : inc -> inc.unblock(addr));
        return CommandHandlerResult.committed("un-blocklisting " + shown);
    }

    private CommandHandlerResult list(CommandInvocation call) {
        OsdMap map = osdmap.map();
        String summary =
                "listed " + (map.blocklist().size() + map.rangeBlocklist().size()) + " entries";
        if (!call.format().equals("plain")) {
            // Pacific prints two JSON lists one after the other: single clients, then networks.
            Bytes clients = Json.render(json("addr", map.blocklist()), call.format());
            Bytes networks = Json.render(json("range", map.rangeBlocklist()), call.format());
            return CommandHandlerResult.output(Bytes.concat(List.of(clients, networks)))
                    .withText(summary);
        }
        StringBuilder out = new StringBuilder();
        text("", map.blocklist(), out);
        text("cidr:", map.rangeBlocklist(), out);
        return CommandHandlerResult.output(out.toString()).withText(summary);
    }

    private void text(String kind, Map<EntityAddr, Instant> entries, StringBuilder out) {
        entries.forEach((addr, until) -> out.append(kind + addr.hostPortNonce() + " " + end(addr, until) + "\n"));
    }

    private List<Object> json(String name, Map<EntityAddr, Instant> entries) {
        return Json.list(
                entries.entrySet(),
                e -> Json.object().put(name, e.getKey().hostPortNonce()).put("until", end(e.getKey(), e.getValue())));
    }

    private String end(EntityAddr addr, Instant mapped) {
        return TimeFormats.iso(osdmap.blocklistExpiryTimes().of(addr, mapped));
    }

    private CommandHandlerResult clear(CommandInvocation call) {
        OsdMap map = osdmap.pendingMap();
        osdmap.change(inc -> {
            map.blocklist().keySet().forEach(inc::unblock);
            map.rangeBlocklist().keySet().forEach(inc::unblockRange);
        });
        return CommandHandlerResult.committed(" removed all blocklist entries");
    }
}
