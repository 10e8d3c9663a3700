package io.spirula.mgr.autoscaler;

import static io.spirula.common.config.MgrConf.MGR_PG_AUTOSCALER_NOAUTOSCALE;
import static io.spirula.common.config.MgrConf.MGR_PG_AUTOSCALER_SLEEP_INTERVAL;
import static io.spirula.common.config.MonConf.MON_TARGET_PG_PER_OSD;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.command.TableColumns;
import io.spirula.common.config.Config;
import io.spirula.common.format.NumberFormats;
import io.spirula.common.format.TextTable;
import io.spirula.common.health.HealthWarningFactory;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.timer.PeriodicTrigger;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.cluster.LocalMonitorClient;
import io.spirula.mgr.module.ManagerCommandDispatcher;
import io.spirula.mgr.module.ManagerModule;
import io.spirula.mgr.stats.PgMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The manager's module pg_autoscaler with its commands. Sets the target number of placement groups of pools with the
 * autoscaler mode {@code on}, if it differs much from the recommended one. {@link PgNumAdjuster} then splits or merges
 * the PGs.
 *
 * @param config the manager's configuration
 */
public record PgAutoscalerModule(
        ClusterView cluster, PgMap pgMap, LocalMonitorClient monitor, Config config, PeriodicTrigger interval)
        implements ManagerModule {
    private static final Logger LOG = LoggerFactory.getLogger(PgAutoscalerModule.class);

    @Override
    public void register(ManagerCommandDispatcher manager) {
        CommandCatalog commands = manager.catalog();
        commands.on("osd pool autoscale-status", this::status);
        commands.on(
                "osd pool get noautoscale",
                c -> CommandHandlerResult.text("noautoscale is " + (isOff() ? "on" : "off")));
        commands.on(
                "osd pool unset noautoscale",
                c -> isOff()
                        ? setModeOfAllPools("on", "unset")
                        : CommandHandlerResult.text("noautoscale is already unset!"));
        commands.on(
                "osd pool set noautoscale",
                c -> isOff()
                        ? CommandHandlerResult.text("noautoscale is already set!")
                        : setModeOfAllPools("off", "set"));
    }

    /** Runs the autoscaler if it is due. Ceph: _maybe_adjust. */
    @Override
    public void tick() {
        if (!interval.isDue(config.get(MGR_PG_AUTOSCALER_SLEEP_INTERVAL)) || isOff()) {
            return;
        }

        for (PgAutoscaler.PgNumRecommendation advice : advise(cluster.osdMap())) {
            if (advice.wouldAdjust()) {
                monitor.setPool(advice.name(), "pg_num", advice.finalPgNum());
                LOG.info("pool {}: pg_num {} -> {}", advice.name(), advice.pgNumTarget(), advice.finalPgNum());
            }
        }
    }

    /** Checks for pools with far too few or far too many PGs that the autoscaler does not correct. */
    @Override
    public void check(Consumer<HealthCheck> checks) {
        List<String> few = new ArrayList<>();
        List<String> many = new ArrayList<>();
        for (PgAutoscaler.PgNumRecommendation a : advise(cluster.osdMap())) {
            if (a.mode().equals("warn") && a.isFarOff()) {
                String line = "Pool " + a.name() + " has " + a.pgNumTarget() + " placement groups, should have "
                        + a.finalPgNum();
                (a.finalPgNum() > a.pgNumTarget() ? few : many).add(line);
            }
        }
        HealthWarningFactory.ifAny(
                checks, "POOL_TOO_FEW_PGS", few.size() + " pools have too few placement groups", few);
        HealthWarningFactory.ifAny(
                checks, "POOL_TOO_MANY_PGS", many.size() + " pools have too many placement groups", many);
    }

    private List<PgAutoscaler.PgNumRecommendation> advise(OsdMap map) {
        return PgAutoscaler.advise(map, pgMap, pgMap::usedBytes, config.get(MON_TARGET_PG_PER_OSD));
    }

    private boolean isOff() {
        return config.get(MGR_PG_AUTOSCALER_NOAUTOSCALE);
    }

    /** Sets the autoscaler mode of all existing and future pools. */
    private CommandHandlerResult setModeOfAllPools(String mode, String done) {
        monitor.setOption("mgr", MGR_PG_AUTOSCALER_NOAUTOSCALE.name(), Boolean.toString(mode.equals("off")));
        monitor.setOption("global", "osd_pool_default_pg_autoscale_mode", mode);
        cluster.osdMap().poolNames().values().forEach(pool -> monitor.setPool(pool, "pg_autoscale_mode", mode));
        return CommandHandlerResult.committed("noautoscale is " + done + ", all pools now have autoscale " + mode);
    }

    private CommandHandlerResult status(CommandInvocation call) {
        List<PgAutoscaler.PgNumRecommendation> advices = advise(cluster.osdMap());
        if (!call.format().equals("plain")) {
            return CommandOutputFormats.indented(Json.list(advices, PgAutoscalerModule::json));
        }
        TextTable table = new TableColumns<PgAutoscaler.PgNumRecommendation>(TextTable.Align.RIGHT)
                .left("POOL", a -> a.name())
                .right("SIZE", a -> NumberFormats.inWidth(a.storedBytes(), 6))
                .right("TARGET SIZE", a -> a.targetBytes() > 0 ? NumberFormats.inWidth(a.targetBytes(), 6) : "")
                .right("RATE", a -> a.rate())
                .right("RAW CAPACITY", a -> NumberFormats.inWidth(a.capacity(), 6))
                .right("RATIO", a -> ratio(a.ratio()))
                .right("TARGET RATIO", a -> a.targetRatio() > 0 ? ratio(a.targetRatio()) : "")
                .right("EFFECTIVE RATIO", a -> a.effectiveTargetRatio() > 0 ? ratio(a.effectiveTargetRatio()) : "")
                .right("BIAS", a -> a.bias())
                .right("PG_NUM", a -> a.pgNumTarget())
                .right("NEW PG_NUM", a -> a.wouldAdjust() ? a.finalPgNum() : "")
                .left("AUTOSCALE", a -> a.mode())
                .left("BULK", a -> a.bulk() ? "True" : "False")
                .fill(advices);
        return CommandHandlerResult.output(table.toString().replace("\n", "  \n"));
    }

    private static String ratio(double value) {
        return String.format(Locale.ROOT, "%.4f", value);
    }

    private static Json json(PgAutoscaler.PgNumRecommendation a) {
        return Json.object()
                .put("actual_capacity_ratio", floating(a.actualRatio()))
                .put("actual_raw_used", floating(a.actualRawUsed()))
                .put("bias", floating(a.bias()))
                .put("bulk", a.bulk())
                .put("capacity_ratio", floating(a.ratio()))
                .put("crush_root_id", a.root())
                .put("effective_target_ratio", floating(a.effectiveTargetRatio()))
                .put("logical_used", a.storedBytes())
                .put("pg_autoscale_mode", a.mode())
                .put("pg_num_final", a.finalPgNum())
                .put("pg_num_ideal", a.ideal())
                .put("pg_num_target", a.pgNumTarget())
                .put("pool_id", a.pool())
                .put("pool_name", a.name())
                .put("raw_used", floating(a.rawUsed()))
                .put("raw_used_rate", floating(a.rate()))
                .put("subtree_capacity", a.capacity())
                .put("target_bytes", a.targetBytes())
                .put("target_ratio", floating(a.targetRatio()))
                .put("would_adjust", a.wouldAdjust());
    }

    /** Returns a JSON number formatted as Python prints a float: always with a decimal point. */
    private static Object floating(double value) {
        boolean whole = value == Math.rint(value) && Math.abs(value) < 1e16;
        return Json.raw(whole ? String.format(Locale.ROOT, "%.1f", value) : Json.number(value, 17));
    }
}
