package io.spirula.mon.pool;

import static io.spirula.common.config.MgrConf.MGR_PG_AUTOSCALER_NOAUTOSCALE;
import static io.spirula.common.config.MgrConf.MGR_PG_AUTOSCALER_SLEEP_INTERVAL;
import static io.spirula.common.config.MonConf.MON_TARGET_PG_PER_OSD;

import io.spirula.common.command.CommandCall;
import io.spirula.common.command.Json;
import io.spirula.common.command.Outcome;
import io.spirula.common.config.Config;
import io.spirula.common.format.Numbers;
import io.spirula.common.format.TextTable;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.mon.balancer.Autoscaler;
import io.spirula.mon.config.ConfigService;
import io.spirula.mon.mgr.PgMap;
import io.spirula.mon.osdmap.OsdmapService;
import io.spirula.mon.service.Answers;
import io.spirula.mon.service.Columns;
import io.spirula.mon.service.CommandCatalog;
import io.spirula.mon.service.Periodic;
import java.util.List;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The manager's module pg_autoscaler with its commands. Sets the target number of placement groups of pools with the
 * autoscaler mode {@code on}, if it differs much from the recommended one. {@link PgNumSteps} then performs the change.
 *
 * @param config the manager's configuration
 */
public record AutoscaleModule(OsdmapService osdmap, PgMap pgMap, ConfigService options, Config config, Periodic beat) {
    private static final Logger LOG = LoggerFactory.getLogger(AutoscaleModule.class);

    public void register(CommandCatalog commands) {
        commands.on("osd pool autoscale-status", this::status);
        commands.on("osd pool get noautoscale", c -> Outcome.text("noautoscale is " + (isOff() ? "on" : "off")));
        commands.on(
                "osd pool unset noautoscale",
                c -> isOff() ? all("on", "unset") : Outcome.text("noautoscale is already unset!"));
        commands.on(
                "osd pool set noautoscale",
                c -> isOff() ? Outcome.text("noautoscale is already set!") : all("off", "set"));
    }

    /** Runs the autoscaler if it is due. Must be called when a proposal is possible. Ceph: _maybe_adjust. */
    public void tick() {
        if (!beat.isDue(config.get(MGR_PG_AUTOSCALER_SLEEP_INTERVAL)) || isOff()) {
            return;
        }
        PoolPgNums numbers = new PoolPgNums(config);
        for (Autoscaler.Advice advice : advise(osdmap.pendingMap())) {
            if (advice.wouldAdjust() && numbers.change(osdmap, advice.pool(), "pg_num", advice.finalPgNum())) {
                LOG.info("pool {}: pg_num {} -> {}", advice.name(), advice.pgNumTarget(), advice.finalPgNum());
            }
        }
    }

    private List<Autoscaler.Advice> advise(OsdMap map) {
        return Autoscaler.advise(map, pgMap, pgMap::usedBytes, config.get(MON_TARGET_PG_PER_OSD));
    }

    private boolean isOff() {
        return config.get(MGR_PG_AUTOSCALER_NOAUTOSCALE);
    }

    /** Sets the autoscaler mode of all existing and future pools. */
    private Outcome all(String mode, String done) {
        options.put("mgr/" + MGR_PG_AUTOSCALER_NOAUTOSCALE.name(), Boolean.toString(mode.equals("off")));
        options.put("global/osd_pool_default_pg_autoscale_mode", mode);
        int number = PgPool.AUTOSCALE_MODES.indexOf(mode);
        osdmap.pendingMap()
                .pools()
                .forEach((id, pool) -> osdmap.changePool(id, pool.toBuilder().autoscaleMode(number)));
        return Outcome.committed("noautoscale is " + done + ", all pools now have autoscale " + mode);
    }

    private Outcome status(CommandCall call) {
        List<Autoscaler.Advice> advices = advise(osdmap.map());
        if (!call.format().equals("plain")) {
            return Answers.indented(Json.list(advices, AutoscaleModule::json));
        }
        TextTable table = new Columns<Autoscaler.Advice>(TextTable.Align.RIGHT)
                .left("POOL", a -> a.name())
                .right("SIZE", a -> Numbers.inWidth(a.storedBytes(), 6))
                .right("TARGET SIZE", a -> a.targetBytes() > 0 ? Numbers.inWidth(a.targetBytes(), 6) : "")
                .right("RATE", a -> a.rate())
                .right("RAW CAPACITY", a -> Numbers.inWidth(a.capacity(), 6))
                .right("RATIO", a -> ratio(a.ratio()))
                .right("TARGET RATIO", a -> a.targetRatio() > 0 ? ratio(a.targetRatio()) : "")
                .right("EFFECTIVE RATIO", a -> a.effectiveTargetRatio() > 0 ? ratio(a.effectiveTargetRatio()) : "")
                .right("BIAS", a -> a.bias())
                .right("PG_NUM", a -> a.pgNumTarget())
                .right("NEW PG_NUM", a -> a.wouldAdjust() ? a.finalPgNum() : "")
                .left("AUTOSCALE", a -> a.mode())
                .left("BULK", a -> a.bulk() ? "True" : "False")
                .fill(advices);
        return Outcome.output(table.toString().replace("\n", "  \n"));
    }

    private static String ratio(double value) {
        return String.format(Locale.ROOT, "%.4f", value);
    }

    private static Json json(Autoscaler.Advice a) {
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

    /** Formats a number as Python does, always with a decimal point. */
    private static Object floating(double value) {
        boolean whole = value == Math.rint(value) && Math.abs(value) < 1e16;
        return Json.raw(whole ? String.format(Locale.ROOT, "%.1f", value) : Json.number(value, 17));
    }
}
