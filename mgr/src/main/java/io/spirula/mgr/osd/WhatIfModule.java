package io.spirula.mgr.osd;

import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.env.Reactor;
import io.spirula.common.format.NumberFormats;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.types.Errno;
import io.spirula.common.types.PgId;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.cluster.LocalMonitorClient;
import io.spirula.mgr.module.ManagerCommandDispatcher;
import io.spirula.mgr.module.ManagerModule;
import io.spirula.mgr.stats.PgMap;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The command {@code what-if}, which tells the effects of a change of the OSD map. Ceph has no such command. */
public final class WhatIfModule implements ManagerModule {
    private static final Logger LOG = LoggerFactory.getLogger(WhatIfModule.class);
    private static final int LISTED_PGS_MAX = 20;

    private final ClusterView cluster;
    private final LocalMonitorClient monitor;
    private final PgMap pgMap;
    private final Reactor reactor;

    /** Whether a preview is in progress. Each one maps all PGs, so callers must not pile them up. */
    private boolean isBusy;

    public WhatIfModule(ClusterView cluster, LocalMonitorClient monitor, PgMap pgMap, Reactor reactor) {
        this.reactor = reactor;
        this.cluster = cluster;
        this.monitor = monitor;
        this.pgMap = pgMap;
    }

    @Override
    public void register(ManagerCommandDispatcher commands) {
        commands.delegate("what-if", (call, _, reply) -> handle(call, reply));
    }

    private void handle(CommandInvocation call, Consumer<CommandHandlerResult> reply) {
        List<String> words = call.strings("command");
        refuseIf(isBusy, Errno.EBUSY, "another what-if is in progress");
        isBusy = true;
        Consumer<CommandHandlerResult> end = result -> {
            isBusy = false;
            reply.accept(result);
        };
        monitor.previewOsdMap(words, preview -> {
            if (preview.result() < 0) {
                end.accept(preview);
            } else {
                proceed(
                        call,
                        () -> new PlacementForecast(cluster.osdMap(), OsdMap.CODEC.fromBytes(preview.output()), pgMap),
                        end);
            }
        });
    }

    /** Computes one slice of the forecast in each turn of the reactor, at the caller's expense. */
    private void proceed(
            CommandInvocation call, Supplier<PlacementForecast> begun, Consumer<CommandHandlerResult> end) {
        monitor.runChargedTo(call.sender().name(), () -> {
            try {
                PlacementForecast forecast = begun.get();
                if (!cluster.isActive()) {
                    end.accept(LocalMonitorClient.NOT_READY);
                } else if (forecast.advance()) {
                    reactor.schedule(Duration.ZERO, () -> proceed(call, () -> forecast, end));
                } else {
                    end.accept(CommandOutputFormats.of(call, () -> text(forecast), () -> json(forecast)));
                }
            } catch (RuntimeException e) {
                LOG.error("what-if has failed", e);
                end.accept(CommandHandlerResult.refused(Errno.EIO, "internal error, see the monitor's log"));
            }
        });
    }

    private static Json json(PlacementForecast forecast) {
        return Json.object()
                .put("moved_bytes", forecast.movedBytes)
                .put("moved_pgs", forecast.movedPgs)
                .put(
                        "osds",
                        Json.list(
                                forecast.fills(),
                                fill -> Json.object()
                                        .put("osd", fill.osd())
                                        .put("fill_now", fill.now())
                                        .put("fill_then", fill.then())))
                .put(
                        "min_sizes",
                        Json.list(
                                forecast.minSizes,
                                change -> Json.object()
                                        .put("pool", change.pool())
                                        .put("min_size_now", change.now())
                                        .put("min_size_then", change.then())
                                        .put("spare_osds", change.spare())
                                        .put("unsafe", change.isUnsafe())))
                .put("less_redundant_pgs", Json.list(forecast.lessRedundant, PgId::toString))
                .put("inactive_pgs", Json.list(forecast.inactive, PgId::toString))
                .put("unplaced_pgs", Json.list(forecast.unplaced, PgId::toString))
                .put("unknown_pgs", Json.list(forecast.unknown, PgId::toString));
    }

    private String text(PlacementForecast forecast) {
        String fullest = forecast.fills().stream().findFirst().map(this::text).orElse("none");
        return "data to move:     " + NumberFormats.bytes(forecast.movedBytes) + " in " + forecast.movedPgs + " PGs\n"
                + "fullest OSD:      " + fullest + "\n"
                + "less redundancy:  " + text(forecast.lessRedundant) + "\n"
                + "stop serving:     " + text(forecast.inactive) + "\n"
                + forecast.minSizes.stream().map(WhatIfModule::text).collect(Collectors.joining())
                + (forecast.unplaced.isEmpty() ? "" : "too few OSDs:     " + text(forecast.unplaced) + "\n")
                + (forecast.unknown.isEmpty() ? "" : "size not known:   " + text(forecast.unknown) + "\n");
    }

    private static String text(PlacementForecast.MinSizeChange change) {
        String effect = change.isUnsafe()
                ? ": one more failure can lose writes"
                : change.spare() == 0 ? ": a PG pauses while one of its OSDs is down" : "";
        return "min_size:         " + change.then() + " (now " + change.now() + ") in " + change.pool() + effect + "\n";
    }

    private String text(PlacementForecast.Fill fill) {
        OsdMap map = cluster.osdMap();
        String warning = fill.then() >= map.backfillfullRatio()
                ? ": above the backfillfull ratio, so the data would not fit"
                : fill.then() >= map.nearfullRatio() ? ": above the nearfull ratio" : "";
        return String.format(
                Locale.ROOT,
                "osd.%d at %.1f%% (now %.1f%%)%s",
                fill.osd(),
                100 * fill.then(),
                100 * fill.now(),
                warning);
    }

    private static String text(SortedSet<PgId> pgs) {
        String listed = pgs.stream().limit(LISTED_PGS_MAX).map(PgId::toString).collect(Collectors.joining(" "));
        return pgs.isEmpty() ? "no PG" : pgs.size() + " PGs: " + listed + (pgs.size() > LISTED_PGS_MAX ? " ..." : "");
    }
}
