package io.spirula.host;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.config.ConfigException;
import io.spirula.common.deployment.LayoutRequest;
import io.spirula.common.deployment.S3Pools;
import io.spirula.common.env.Futures;
import io.spirula.common.format.NumberFormats;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterFollower;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.Layout;
import io.spirula.mgr.plan.LayoutChoice;
import io.spirula.mgr.plan.LayoutPlan;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The command {@code spirula change-layout}. It only changes records and shows the progress: the manager and the
 * gateways do the work.
 */
public final class LayoutChange {
    private static final Duration POLL = Duration.ofSeconds(1);

    /** The number of polls between two lines about the progress. */
    private static final int POLLS_PER_LINE = 10;

    private final ClusterAdmin admin;
    private final PrintStream out;

    private LayoutChange(ClusterAdmin admin, PrintStream out) {
        this.admin = admin;
        this.out = out;
    }

    private static ClusterAdmin connect(Path conf) {
        return new ClusterAdmin(
                ClusterAdmin.secure(Rados.builder().isolated().conf(conf)).connect());
    }

    /** Makes old data stay where it is for now, or move again. */
    public static void pause(Path conf, boolean isPaused, PrintStream out) {
        try (ClusterAdmin admin = connect(conf)) {
            admin.run(LayoutPlan.pause(isPaused));
            out.println(
                    isPaused
                            ? "old data stays where it is until 'spirula change-layout DISK --resume'"
                            : "old data may move");
        }
    }

    /**
     * Pins a layout, and waits until all data has it. Or lets the manager choose.
     *
     * @param conf a ceph.conf with the administrator's key
     * @param layout null to let the manager choose
     * @throws ConfigException if the change is refused
     * @throws RadosException if the cluster does not answer
     */
    public static void run(Path conf, @Nullable Layout layout, boolean isDryRun, PrintStream out)
            throws InterruptedException {
        try (ClusterAdmin admin = connect(conf)) {
            new LayoutChange(admin, out).run(layout, isDryRun);
        }
    }

    private void run(@Nullable Layout pinned, boolean isDryRun) throws InterruptedException {
        ClusterState state = admin.state();
        LayoutChoice best = LayoutChoice.of(state);
        LayoutPlan plan = LayoutPlan.of(state, pinned == null ? best.layout() : pinned);
        if (pinned == null) {
            out.println("the manager prefers " + best.layout() + ": " + best.reason());
            if (!isDryRun) {
                LayoutPlan.unpin(state).forEach(admin::run);
            }
            return;
        }
        long stored = storedBytes(name -> true);
        long lacking = LayoutPlan.lackingBytes(state, pinned, stored);
        if (lacking > 0 && !LayoutPlan.wanted(state).equals(Optional.of(pinned))) {
            throw new ConfigException("the layout " + pinned + " would lack room for " + NumberFormats.bytes(lacking)
                    + ": add disks, or delete data");
        }
        out.println("to move to " + plan.pool() + ": "
                + NumberFormats.bytes(storedBytes(name -> !name.equals(plan.pool()))));
        out.println("there is enough space");
        if (!isDryRun) {
            LayoutPlan.pin(state, pinned).forEach(admin::run);
            out.println("the change goes on in the background, even if this command ends");
            follow(plan);
        }
    }

    private void follow(LayoutPlan plan) throws InterruptedException {
        ClusterState state = admin.state();
        var follower = new ClusterFollower(admin.rados().async(), () -> {});
        for (int poll = 1; LayoutPlan.next(state).equals(Optional.of(plan.layout())); poll++) {
            Thread.sleep(POLL);
            state = Futures.await(follower.refresh()).orElse(state);
            if (poll % POLLS_PER_LINE == 0) {
                out.println(NumberFormats.bytes(storedBytes(name -> !name.equals(plan.pool()))) + " are left"
                        + obstacle(state));
            }
        }
        if (!LayoutPlan.wanted(state).equals(Optional.of(plan.layout()))) {
            throw new ConfigException("another command has changed the layout meanwhile");
        }
        out.println("the layout is " + plan.layout());
    }

    private String obstacle(ClusterState state) {
        if (LayoutRequest.isPaused(state.map())) {
            return ", and wait for 'spirula change-layout DISK --resume'";
        }
        JsonNode health = admin.ask(ClusterCommand.of("health"));
        return admin.ask(ClusterCommand.of("rgw gateway ls")).isEmpty()
                ? ", and no gateway runs to move them"
                : health.path("checks").isEmpty() ? "" : "; if that stays so, see 'ceph health detail'";
    }

    private long storedBytes(Predicate<String> isWanted) {
        return admin.ask(ClusterCommand.of("df"))
                .path("pools")
                .valueStream()
                .filter(pool -> pool.path("name").asText().startsWith(S3Pools.DATA)
                        && isWanted.test(pool.path("name").asText()))
                .mapToLong(pool -> pool.at("/stats/stored").asLong())
                .sum();
    }
}
