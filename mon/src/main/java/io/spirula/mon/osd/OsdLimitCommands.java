package io.spirula.mon.osd;

import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.maps.CephRelease;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapIncremental;
import io.spirula.common.maps.ReleaseFeatures;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import io.spirula.mon.crush.PoolCrushRuleValidator;
import io.spirula.mon.osdmap.OsdmapService;
import io.spirula.mon.session.MonSessionMap;
import io.spirula.mon.session.SessionFeatureCounts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * The commands that set the full ratios and the minimum releases of OSDs and clients. Replies follow Ceph's
 * mon/OSDMonitor.cc.
 */
public record OsdLimitCommands(OsdmapService osdmap, MonSessionMap sessions) {
    private static final String SURE = "yes_i_really_mean_it";

    /** The types of entities whose features count as clients' features. */
    private static final List<EntityType> CLIENTS = List.of(EntityType.CLIENT, EntityType.MDS, EntityType.MGR);

    public void register(CommandCatalog commands) {
        commands.on("osd set-full-ratio", c -> ratio(c, OsdMapIncremental.Builder::newFullRatio));
        commands.on("osd set-backfillfull-ratio", c -> ratio(c, OsdMapIncremental.Builder::newBackfillfullRatio));
        commands.on("osd set-nearfull-ratio", c -> ratio(c, OsdMapIncremental.Builder::newNearfullRatio));
        commands.on("osd require-osd-release", this::requireRelease);
        commands.on("osd get-require-min-compat-client", this::minCompatClient);
        commands.on("osd set-require-min-compat-client", this::requireClient);
    }

    private CommandHandlerResult ratio(CommandInvocation call, BiConsumer<OsdMapIncremental.Builder, Float> setter) {
        double ratio = call.real("ratio", 0);
        osdmap.change(inc -> setter.accept(inc, (float) ratio));
        return CommandHandlerResult.committed(call.prefix() + " " + Json.number(ratio, 6));
    }

    /**
     * Raises {@code require_osd_release}. Spirula's OSDs read the maps of every release that the command accepts. From
     * quincy on, a map ignores the size limits of CRUSH rules. Older clients still place objects in the same way,
     * because the monitors keep every pool within those limits.
     */
    private CommandHandlerResult requireRelease(CommandInvocation call) {
        CephRelease release = CephRelease.of(call.string("release"));
        CephRelease now = osdmap.pendingMap().requireOsdRelease();
        if (release == now) {
            return CommandHandlerResult.text("");
        }
        if (!call.flag(SURE) && osdmap.map().numUpOsds() == 0) {
            return OsdFlagCommands.notAdvisable();
        }
        refuseIf(!release.atLeast(now), Errno.EPERM, "require_osd_release cannot be lowered once it has been set");
        PoolCrushRuleValidator.requireUnambiguous(osdmap.pendingMap().crushMap(), release);
        osdmap.change(inc -> inc.newRequireOsdRelease(release));
        return CommandHandlerResult.committed("");
    }

    private CommandHandlerResult minCompatClient(CommandInvocation call) {
        // The answer is the same in all formats.
        return CommandHandlerResult.output(osdmap.map().requireMinCompatClient() + "\n");
    }

    private CommandHandlerResult requireClient(CommandInvocation call) {
        String name = call.string("version");
        CephRelease release = Arrays.stream(CephRelease.values())
                .filter(r -> r.atLeast(CephRelease.ARGONAUT) && CephRelease.TENTACLE.atLeast(r))
                .filter(r -> r.toString().equals(name))
                .findFirst()
                .orElseThrow(() -> new CommandException(Errno.EINVAL, "version " + name + " is not recognized"));
        OsdMap map = osdmap.pendingMap();
        CephRelease needed = map.minCompatClient();
        refuseIf(
                !release.atLeast(needed),
                Errno.EPERM,
                "osdmap current utilizes features that require " + needed
                        + "; cannot set require_min_compat_client below that to " + release);
        String tooOld = call.flag(SURE) ? "" : tooOld(sessions.features(), release);
        refuseIf(
                !tooOld.isEmpty(),
                Errno.EPERM,
                "cannot set require_min_compat_client to " + release + ": " + tooOld
                        + "; add --yes-i-really-mean-it to do it anyway");
        osdmap.change(inc -> inc.newRequireMinCompatClient(release));
        return CommandHandlerResult.committed("set require_min_compat_client to " + release);
    }

    /**
     * Returns a description of the connected clients that lack features of a release, or an empty string if there are
     * none.
     */
    static String tooOld(SessionFeatureCounts connected, CephRelease release) {
        List<String> old = new ArrayList<>();
        for (EntityType type : CLIENTS) {
            connected.of(type).forEach((bits, count) -> {
                long missing = ReleaseFeatures.of(release) & ~bits;
                if (missing != 0) {
                    old.add(count + " connected " + type + "(s) look like " + ReleaseFeatures.looksLike(bits)
                            + " (missing 0x" + Long.toHexString(missing) + ")");
                }
            });
        }
        return String.join("; ", old);
    }
}
