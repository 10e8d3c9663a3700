package io.spirula.simulator.hosts;

import io.spirula.common.maps.OsdState;
import io.spirula.librados.CommandResult;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.HostRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Checks that a refused order changes nothing, and that an accepted job ends unless an operator cancels it. */
final class OrderChecker {
    /**
     * An order in flight.
     *
     * @param number the number of orders that have begun up to this one
     * @param isAlone whether no other order was in flight
     */
    record Sent(ClusterCommand order, long number, boolean isAlone, int term, Set<String> wishes) {}

    /** A job that an order has begun. */
    private record Job(String host, long number, String what, Predicate<ClusterState> isDone) {}

    private final SimSite site;
    private final List<Job> jobs = new ArrayList<>();

    /** By host, the number of the last order that had begun when a cancellation ended. */
    private final Map<String, Long> cancelled = new TreeMap<>();

    private long sent;
    private int inFlight;

    OrderChecker(SimSite site) {
        this.site = site;
    }

    Sent begin(ClusterCommand order) {
        return new Sent(order, ++sent, inFlight++ == 0, site.term(), wishes(site.state()));
    }

    /** After an election the client repeats the order, whose first attempt may have taken effect. */
    void end(Sent order, CommandResult result) {
        inFlight--;
        if (result.code() != 0
                && order.isAlone
                && order.number == sent
                && order.term >= 0
                && order.term == site.term()) {
            Set<String> added = wishes(site.state());
            added.removeAll(order.wishes);
            if (!added.isEmpty()) {
                site.fail("'" + order.order + "' is refused with '" + result.status() + "', but adds " + added);
            }
        }
    }

    /** Returns what only the orders of operators add to the records and maps. */
    private static Set<String> wishes(ClusterState state) {
        Set<String> wishes = new TreeSet<>();
        state.hosts().forEach((host, record) -> {
            if (record.state() == HostRecord.State.DRAINING || record.state() == HostRecord.State.LEAVING) {
                wishes.add(host + " " + record.state());
            }
            if (!record.wantedAddress().isEmpty()) {
                wishes.add(host + " moves to " + record.wantedAddress());
            }
            record.stopped().forEach(daemon -> wishes.add("stop of " + daemon));
            record.restarts().forEach((daemon, number) -> wishes.add("restart " + number + " of " + daemon));
            record.orders().forEach(order -> wishes.add("order " + order.id() + " for " + host));
        });
        state.maintenances().forEach((host, record) -> wishes.add(host + " " + record.phase()));
        state.removals().stream()
                .filter(removal -> state.host(removal.host()).state() == HostRecord.State.SERVING)
                .filter(removal -> state.host(removal.host()).orders().stream()
                        .noneMatch(order -> order.replaces() == removal.osd()))
                .forEach(removal -> wishes.add("removal of osd." + removal.osd()));
        return wishes;
    }

    void accepted(Sent order, String host, Predicate<ClusterState> isDone) {
        jobs.add(new Job(host, order.number, order.order.toString(), isDone));
    }

    /** Notes the end of an order that may have cancelled the jobs of a host, whatever its result. */
    void cancelled(String host) {
        cancelled.put(host, sent);
    }

    boolean isIdle() {
        return inFlight == 0;
    }

    /** Returns the jobs that have yet to end. */
    List<String> unfinished() {
        ClusterState state = site.state();
        List<String> open = new ArrayList<>();
        jobs.stream()
                .filter(job -> job.number > cancelled.getOrDefault(job.host, 0L) && !job.isDone.test(state))
                .forEach(job -> open.add(job.what));
        state.removals().forEach(removal -> open.add(removal.toString()));
        state.maintenances().keySet().forEach(host -> open.add("the maintenance of " + host));
        state.records().keySet().stream()
                .filter(key -> key.matches("(erase|retired)/.*"))
                .forEach(open::add);
        if (state.upgrade().turn() != null) {
            open.add(state.upgrade().toString());
        }
        for (SimServer server : site.servers) {
            HostRecord record = state.host(server.name);
            if (record.state() == HostRecord.State.LEAVING
                    || record.state() != HostRecord.State.SERVING
                            && state.monitors().containsKey(server.name)
                    || !record.wantedAddress().isEmpty()
                    || !record.restarts().isEmpty()
                    || record.orders().stream().anyMatch(order -> order.outcome() == null)) {
                open.add(server.name + " " + record);
            }
            if (record.state() != HostRecord.State.GONE && !server.running.equals(site.release)) {
                open.add("the upgrade of " + server.name);
            }
            server.disks.values().stream()
                    .filter(disk -> disk.isIn(state))
                    .filter(disk -> !disk.serves()
                            || !state.map().isIn(disk.id())
                            || state.weightOf(disk.id()) == 0
                            || state.map().osd(disk.id()).has(OsdState.NOOUT))
                    .forEach(disk -> open.add("the return of " + disk.name()));
        }
        if (state.quorum().size() != 3 || !site.isClean()) {
            open.add("the recovery, with the monitors " + state.quorum() + " of "
                    + state.monitors().keySet());
        }
        return open;
    }
}
