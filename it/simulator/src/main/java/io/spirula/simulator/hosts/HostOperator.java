package io.spirula.simulator.hosts;

import io.spirula.common.types.Errno;
import io.spirula.librados.AsyncRados;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.HostRecord;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;

/** An operator with a client of their own, who gives the orders of {@code ceph orch} and never forces one. */
final class HostOperator {
    private static final int ATTEMPTS = 5;

    private final SimSite site;
    private final OrderChecker checker;
    private final AsyncRados rados;
    private final RandomGenerator random;

    HostOperator(SimSite site, OrderChecker checker, String name) {
        this.site = site;
        this.checker = checker;
        rados = site.connect(name);
        random = site.simulation.newRandom();
    }

    void addDisk(SimServer server) {
        give(ClusterCommand.of("orch device add", "hostname", server.name, "paths", List.of(server.newPath())));
    }

    void replace(SimDisk disk) {
        List<String> paths = List.of(disk.server.newPath());
        give(ClusterCommand.of("orch device add", "hostname", disk.server.name, "paths", paths, "replaces", disk.id()));
    }

    void remove(SimDisk disk, boolean keepsId) {
        give(
                ClusterCommand.of("orch osd rm", "osd_id", List.of("" + disk.id()), "replace", keepsId),
                (order, isAccepted) -> {
                    if (isAccepted) {
                        checker.accepted(order, disk.server.name, state -> !disk.isIn(state));
                    }
                });
    }

    void cancelRemoval(int osd, String host) {
        give(ClusterCommand.of("orch osd rm stop", "osd_id", List.of("" + osd)), (_, _) -> checker.cancelled(host));
    }

    void drain(SimServer server) {
        String host = server.name;
        give(ClusterCommand.of("orch host drain", "hostname", host), (order, isAccepted) -> {
            if (isAccepted) {
                checker.accepted(
                        order,
                        host,
                        state -> state.host(host).state() != HostRecord.State.SERVING
                                && state.disks().stream()
                                        .noneMatch(disk -> disk.host().equals(host)));
            }
        });
    }

    void remove(SimServer server) {
        String host = server.name;
        give(
                ClusterCommand.of("orch host rm", "hostname", host, server.isLost ? "offline" : "force", true),
                (order, isAccepted) -> {
                    if (isAccepted) {
                        checker.accepted(order, host, state -> state.host(host).state() == HostRecord.State.GONE);
                    }
                });
    }

    void cancelDrain(String host) {
        give(
                ClusterCommand.of("orch host label rm", "hostname", host, "label", "_no_schedule"),
                (_, _) -> checker.cancelled(host));
    }

    void enterMaintenance(String host) {
        give(ClusterCommand.of("orch host maintenance enter", "hostname", host));
    }

    void exitMaintenance(String host, boolean isOffline) {
        give(ClusterCommand.of("orch host maintenance exit", "hostname", host, "offline", isOffline));
    }

    void move(SimServer server, String address) {
        give(ClusterCommand.of("orch host set-addr", "hostname", server.name, "addr", address));
    }

    void control(String action, String daemon) {
        give(ClusterCommand.of("orch daemon", "action", action, "name", daemon));
    }

    void resumeUpgrade() {
        give(ClusterCommand.of("orch upgrade resume", "wait", 60));
    }

    void pauseUpgrade() {
        give(ClusterCommand.of("orch upgrade pause"));
    }

    private void give(ClusterCommand order) {
        give(order, (_, _) -> {});
    }

    private void give(ClusterCommand order, BiConsumer<OrderChecker.Sent, Boolean> answered) {
        attempt(order, answered, ATTEMPTS);
    }

    private void attempt(ClusterCommand order, BiConsumer<OrderChecker.Sent, Boolean> answered, int attempts) {
        site.faults.beforeManagerWorks();
        OrderChecker.Sent sent = checker.begin(order);
        site.simulation.expect(order.toString(), rados.monCommand(order.json()), result -> {
            checker.end(sent, result);
            answered.accept(sent, result.code() == 0);
            site.note(result.code() == 0 ? order.prefix() : "refusal", order + " " + result.status());
            if (result.code() == -Errno.EIO) {
                site.fail("'" + order + "' fails: " + result.status());
            } else if (result.code() == -Errno.EAGAIN && attempts > 1) {
                site.cluster.later(
                        Duration.ofMillis(random.nextInt(3000)), () -> attempt(order, answered, attempts - 1));
            }
        });
    }
}
