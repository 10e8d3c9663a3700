package io.spirula.mgr.orch;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.orInvalid;
import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.Errno;
import io.spirula.common.types.IpNetwork;
import io.spirula.common.types.Uuid;
import io.spirula.mgr.plan.DiskOrder;
import io.spirula.mgr.plan.HostRecord;
import io.spirula.mgr.plan.KnownDisk;
import io.spirula.mgr.plan.Upgrade;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.random.RandomGenerator;

/** Reads the arguments of the commands of {@code ceph orch} that change records. */
final class OrchOrders {
    /** Ceph's label of a host that is being drained. */
    static final String NO_SCHEDULE = "_no_schedule";

    private OrchOrders() {}

    /** Returns, by its words, the check that turns each command into an order. */
    static Map<String, BiFunction<Inventory, CommandInvocation, Order>> all(RandomGenerator random) {
        Map<String, BiFunction<Inventory, CommandInvocation, Order>> all = new TreeMap<>();
        all.put(
                "orch host drain",
                (now, call) -> new HostRemovalJob(now)
                        .start(host(now, call), HostRecord.State.DRAINING, call.flag("zap_osd_devices")));
        all.put("orch host rm", OrchOrders::removeHost);
        all.put("orch host label rm", (now, call) -> {
            invalidIf(
                    !call.string("label").equals(NO_SCHEDULE),
                    "the only label is " + NO_SCHEDULE + ", which a drain sets");
            return new HostRemovalJob(now).cancel(server(now, call));
        });
        all.put(
                "orch host maintenance enter",
                (now, call) -> new MaintenanceJob(now)
                        .enter(server(now, call), call.flag("force") || call.flag("yes_i_really_mean_it")));
        all.put(
                "orch host maintenance exit",
                (now, call) -> new MaintenanceJob(now).exit(host(now, call), call.flag("offline")));
        all.put("orch host set-addr", (now, call) -> {
            InetAddress address = orInvalid(IpNetwork.literal(call.string("addr")), "addr needs an IP address");
            String canonical =
                    EntityAddr.msgr2(new InetSocketAddress(address, 0), 0).host();
            return new HostWishes(now).setAddress(server(now, call), canonical, call.flag("force"));
        });
        all.put(
                "orch host rescan",
                (now, call) -> new HostWishes(now)
                        .rescan(call.string("hostname").equals("*") ? now.servers() : List.of(server(now, call))));
        all.put("orch host run", (now, call) -> run(now, call, random.nextInt()));
        all.put("orch device add", OrchOrders::addDisks);
        all.put(
                "orch daemon",
                (now, call) -> new HostWishes(now)
                        .control(call.string("action"), call.string("name"), call.flag("force"), random.nextInt()));
        all.put("orch osd rm", (now, call) -> {
            invalidIf(
                    call.flag("force") || call.flag("no_destroy"),
                    "an OSD is always drained and destroyed: leave out --force and --no-destroy");
            List<Integer> osds = osds(now, call);
            invalidIf(
                    call.flag("zap")
                            && osds.stream()
                                    .anyMatch(osd -> now.state()
                                            .disk(osd)
                                            .filter(KnownDisk::isAttached)
                                            .isEmpty()),
                    "--zap is for devices: a directory loses its store in any case");
            return new DiskRemovalJob(now).start(osds, call.flag("replace"), call.flag("zap"));
        });
        all.put(
                "orch osd rm stop",
                (now, call) -> Order.of("Stopped OSD(s) removal", new DiskRemovalJob(now).cancel(osds(now, call))));
        all.put("orch osd replace", (now, call) -> {
            invalidIf(
                    !call.string("uuid").matches("\\p{XDigit}{8}(-\\p{XDigit}{4}){4}\\p{XDigit}{8}"),
                    "uuid is no uuid");
            return new DiskRemovalJob(now).replace(OsdIdParser.of(call), Uuid.parse(call.string("uuid")));
        });
        all.put(
                "orch upgrade pause",
                (now, _) -> Order.of(
                        "Paused upgrade", now.state().upgrade().paused("").store()));
        all.put("orch upgrade resume", (now, call) -> {
            long patience = call.integer("wait", Upgrade.IDLE.patienceSeconds());
            invalidIf(patience < 1 || patience > Integer.MAX_VALUE, "wait needs a positive number of seconds");
            return Order.of(
                    "Resumed upgrade",
                    new Upgrade(now.state().upgrade().turn(), false, "", call.flag("force"), patience).store());
        });
        return all;
    }

    static String host(Inventory now, CommandInvocation call) {
        return host(now, call.string("hostname"));
    }

    private static String host(Inventory now, String name) {
        if (!now.knows(name)) {
            refuseIf(
                    now.report(name).isPresent() && !now.state().hosts().containsKey(name),
                    Errno.EAGAIN,
                    name + " is joining, try again");
            SortedSet<String> known = now.servers();
            throw new CommandException(
                    Errno.ENOENT,
                    "the cluster has no host " + CommandInvocation.shown(name) + "; it has "
                            + (known.isEmpty() ? "none with a server" : String.join(", ", known)));
        }
        return name;
    }

    private static String server(Inventory now, CommandInvocation call) {
        return server(now, call.string("hostname"));
    }

    private static String server(Inventory now, String name) {
        refuseIf(
                !now.servers().contains(host(now, name)),
                now.report(name).isPresent() ? Errno.EAGAIN : Errno.EINVAL,
                name + " runs no server: run 'spirula adopt', or 'spirula add-host' with its address");
        return name;
    }

    private static List<Integer> osds(Inventory now, CommandInvocation call) {
        List<String> ids = call.strings("osd_id");
        for (String id : ids) {
            refuseIf(
                    !OsdIdParser.isOne(id) || !now.map().exists(OsdIdParser.parse(id)),
                    Errno.ENOENT,
                    "the cluster has no osd." + CommandInvocation.shown(id.replaceFirst("^osd\\.", "")));
        }
        return ids.stream().map(OsdIdParser::parse).distinct().toList();
    }

    private static Order removeHost(Inventory now, CommandInvocation call) {
        String host = host(now, call);
        refuseIf(
                !call.flag("force")
                        && !call.flag("offline")
                        && now.state().host(host).state() == HostRecord.State.SERVING
                        && !now.daemonsOf(host).isEmpty(),
                Errno.EINVAL,
                host + " has daemons: run 'ceph orch host drain " + host
                        + "' first, or add --force to drain and remove it");
        refuseIf(
                call.flag("offline") && now.report(host).isPresent(),
                Errno.EINVAL,
                host + " is online: leave out --offline");
        return new HostRemovalJob(now).start(host, HostRecord.State.LEAVING, false);
    }

    private static Order run(Inventory now, CommandInvocation call, int number) {
        String host = server(now, call);
        HostWishes wishes = new HostWishes(now);
        String frontends = call.string("frontends");
        invalidIf(!frontends.matches("[\\w /.@+:=\\[\\]-]{0,2048}"), "frontends has special characters");
        return switch (call.string("what")) {
            case "mon" -> wishes.wantMonitor(host);
            case "mds" -> wishes.wantMds(host);
            default -> wishes.wantGateway(host, call.string("what").equals("rgw"), frontends, number);
        };
    }

    private static Order addDisks(Inventory now, CommandInvocation call) {
        int replaces = (int) call.integer("replaces", -1);
        refuseIf(
                replaces >= 0 && !now.map().exists(replaces),
                Errno.ENOENT,
                "the cluster has no osd." + replaces + ": see 'ceph osd tree'");
        String host = server(now, replaces >= 0 ? now.hostOf(replaces) : call.string("hostname"));
        List<String> paths = call.has("paths") ? call.strings("paths") : List.of();
        boolean activates = call.flag("activate");
        invalidIf(
                paths.isEmpty() && !activates || replaces >= 0 && (paths.size() != 1 || activates),
                "name one disk for a replacement, and otherwise at least one");
        DiskOrder.mistake(paths, call.string("db"), call.flag("raw")).ifPresent(mistake -> {
            throw new CommandException(Errno.EINVAL, mistake);
        });
        return new HostWishes(now)
                .order(
                        host,
                        new DiskOrder(
                                0,
                                activates ? DiskOrder.Kind.ACTIVATE : DiskOrder.Kind.ADD,
                                paths,
                                call.string("db"),
                                call.flag("raw"),
                                call.flag("dmcrypt"),
                                replaces,
                                call.flag("check_only"),
                                null));
    }
}
