package io.spirula.osd.daemon;

import static io.spirula.common.config.MonConf.MON_WARN_ON_SLOW_PING_RATIO;
import static io.spirula.common.config.MonConf.MON_WARN_ON_SLOW_PING_TIME;
import static io.spirula.common.config.OsdConf.OSD_HEARTBEAT_GRACE;

import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.env.Futures;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.message.mon.MonGetOsdMap;
import io.spirula.common.pg.dump.HeartbeatPingDump;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.types.EntityAddr;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/**
 * The commands that show an OSD's peers and the blocklist, and that trigger its reports. Source of the output:
 * osd/OSD.cc, OSD::asok_command.
 */
record OsdInspectionCommands(OsdCore core, OsdPgHost host, HeartbeatService heartbeats, OsdBeaconSender beacons) {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /**
     * The heartbeat times to one peer on one network, for {@code dump_osd_network}.
     *
     * @param microseconds the highest of the 1, 5 and 15 minute averages
     */
    private record PeerPingTimes(
            int peer, String network, long microseconds, int lastUpdate, OsdStat.NetworkPingTimes times) {}

    void register(OsdCommandRegistrar table) {
        table.show(
                "dump_osd_network name=value,type=CephInt,req=false",
                "Dump osd heartbeat network ping times",
                this::network);
        table.show("dump_blocklist", "dump blocklisted clients and times", this::blocklist);
        table.show("get_mapped_pools", "dump pools whose PG(s) are mapped to this OSD.", this::pools);
        table.commands()
                .add(
                        "flush_pg_stats",
                        "flush pg stats",
                        "osd",
                        "r",
                        c -> CommandHandlerResult.output(host.reports.reportNow() + "\n"));
        table.act("send_beacon", "send OSD beacon to mon immediately", "r", _ -> beacons.send());
        table.act("get_latest_osdmap", "force osd to update the latest map from the mon", "r", _ -> askForNewestMap());
        // An acknowledged write is durable: there is no journal to flush.
        table.act("flush_journal", "flush the journal to permanent store", "rw", _ -> {});
        table.act(
                "cluster_log name=level,type=CephChoices,strings=error name=message,type=CephString,n=N",
                "log a message to the cluster log",
                "rw",
                c -> host.clusterLog().error(String.join(" ", c.strings("message"))));
    }

    private void askForNewestMap() {
        Futures.whenDone(core.monitors.versions("osdmap", TIMEOUT), core.reactor, (versions, failure) -> {
            if (failure == null && versions.newest() > core.map().epoch()) {
                core.monitors.send(new MonGetOsdMap(0, 0, 0, core.map().epoch() + 1, (int) versions.newest()));
            }
        });
    }

    /**
     * Runs {@code dump_osd_network}: lists the heartbeat round-trip times above a threshold, by default the one at
     * which the monitors warn of slow pings.
     */
    private Object network(CommandInvocation call) {
        Duration grace = host.config().get(OSD_HEARTBEAT_GRACE);
        long threshold;
        if (call.has("value")) {
            threshold = Math.max(0, call.integer("value", 0));
        } else {
            double warn = host.config().get(MON_WARN_ON_SLOW_PING_TIME);
            threshold =
                    (long) (warn != 0 ? warn : grace.toMillis() * host.config().get(MON_WARN_ON_SLOW_PING_RATIO));
        }
        List<PeerPingTimes> pings = new ArrayList<>();
        heartbeats.pingTimes().forEach((peer, times) -> {
            add(peer, "back", times.lastUpdate(), times.back(), threshold, pings);
            add(peer, "front", times.lastUpdate(), times.front(), threshold, pings);
        });
        pings.sort(Comparator.comparingLong(PeerPingTimes::microseconds).reversed());
        long now = host.clock().now().getEpochSecond();
        return Json.object()
                .put("threshold", threshold)
                .put("entries", Json.list(pings, p -> entry(p, now - p.lastUpdate > grace.toSeconds() * 60)));
    }

    private static void add(
            int peer,
            String network,
            int lastUpdate,
            OsdStat.NetworkPingTimes times,
            long threshold,
            List<PeerPingTimes> pings) {
        long slowest = times.average().stream().mapToInt(i -> i).max().orElse(0);
        if (times.last() != 0 && slowest >= threshold * 1000) {
            pings.add(new PeerPingTimes(peer, network, slowest, lastUpdate, times));
        }
    }

    private Json entry(PeerPingTimes p, boolean stale) {
        return Json.object()
                .put("last update", HeartbeatPingDump.day(p.lastUpdate))
                .put("stale", stale)
                .put("from osd", host.whoami())
                .put("to osd", p.peer)
                .put("interface", p.network)
                .putAll(HeartbeatPingDump.network(p.times));
    }

    private Object blocklist(CommandInvocation call) {
        OsdMap map = host.map();
        List<Object> entries = new ArrayList<>();
        map.blocklist().forEach((addr, until) -> entries.add(blocked(addr, until)));
        map.rangeBlocklist().forEach((addr, until) -> entries.add(blocked(addr, until)));
        return entries;
    }

    private static Json blocked(EntityAddr addr, Instant until) {
        return Json.object().put("entity_addr_t", Json.address(addr)).put("expire_time", TimeFormats.iso(until));
    }

    private Object pools(CommandInvocation call) {
        TreeSet<Long> pools = new TreeSet<>();
        host.pgs.byId().keySet().forEach(id -> pools.add(id.pg().pool()));
        return pools;
    }
}
