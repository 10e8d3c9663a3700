package io.spirula.mon.pool;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.orMissing;
import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.IgnoredCommandArguments;
import io.spirula.common.config.Config;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.types.Errno;
import io.spirula.mon.osdmap.ErasureCodeProfile;
import io.spirula.mon.osdmap.OsdmapService;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The commands that manage erasure code profiles. Replies follow Ceph's mon/OSDMonitor.cc. */
public record ErasureCodeCommands(OsdmapService osdmap, Config config) {
    private static final int BEST_STRIPE_UNIT = 4096;

    public void register(CommandCatalog commands) {
        commands.on("osd erasure-code-profile set", this::set);
        commands.on("osd erasure-code-profile get", this::get);
        commands.on("osd erasure-code-profile rm", this::remove);
        commands.on("osd erasure-code-profile ls", this::list);
    }

    private CommandHandlerResult list(CommandInvocation call) {
        return CommandOutputFormats.lines(
                call, osdmap.map().erasureCodeProfiles().keySet());
    }

    private CommandHandlerResult get(CommandInvocation call) {
        String name = call.string("name");
        NavigableMap<String, String> profile =
                orMissing(osdmap.map().erasureCodeProfiles().get(name), "unknown erasure code profile '" + name + "'");
        StringBuilder text = new StringBuilder();
        profile.forEach((k, v) -> text.append(k + "=" + v + "\n"));
        return CommandOutputFormats.of(call, text::toString, () -> CommandOutputFormats.object(profile));
    }

    private CommandHandlerResult set(CommandInvocation call) {
        String name = call.string("name");
        invalidIf(name.isEmpty(), "(22) Invalid argument");
        NavigableMap<String, String> wanted = ErasureCodeProfile.settings(call.strings("profile"));
        boolean force = wanted.remove("--force") != null || call.flag("force");
        List<String> given = List.copyOf(wanted.keySet());
        for (String key : wanted.keySet()) {
            if (key.startsWith("ruleset-")) {
                return CommandHandlerResult.refused(
                        Errno.EINVAL,
                        "property '" + key + "' is no longer supported; try 'crush-" + key.substring(8) + "' instead");
            }
        }
        NavigableMap<String, String> defaults = ErasureCodeProfile.defaults(config);
        String plugin = wanted.get("plugin");
        if (plugin == null || plugin.equals(defaults.get("plugin"))) {
            defaults.forEach(wanted::putIfAbsent);
        }
        checkFailureDomain(wanted);
        ErasureCodeProfile checked = ErasureCodeProfile.of(wanted);
        invalidIf(
                checked.stripeUnit() % BEST_STRIPE_UNIT != 0 && !force,
                "stripe_unit should be a multiple of 4096 bytes for best performance.use --force to override this"
                        + " check");
        NavigableMap<String, String> profile = checked.values();
        NavigableMap<String, String> known = completed(name);
        List<String> idle = given.stream().filter(key -> !checked.uses(key)).toList();
        if (profile.equals(known)) {
            return IgnoredCommandArguments.withNotice(CommandHandlerResult.text(""), idle);
        }
        if (known != null && !force) {
            return CommandHandlerResult.refused(
                    Errno.EPERM,
                    "will not override erasure code profile " + name + " because the existing profile "
                            + CommandOutputFormats.braced(known) + " is different from the proposed profile "
                            + CommandOutputFormats.braced(profile));
        }
        String using = poolsUsing(name);
        refuseIf(
                known != null && !using.isEmpty() && !codeSettings(known).equals(codeSettings(profile)),
                Errno.EBUSY,
                using + " pool(s) are using the erasure code profile '" + name
                        + "' and could not be read with another code; only its crush-* settings can change");
        osdmap.change(inc -> inc.putErasureCodeProfile(name, profile));
        return IgnoredCommandArguments.withNotice(CommandHandlerResult.committed(""), idle);
    }

    /** Returns the profile settings that may affect the encoding of chunks: all except {@code crush-*}. */
    private static Map<String, String> codeSettings(Map<String, String> profile) {
        Map<String, String> settings = new TreeMap<>(profile);
        settings.keySet().removeIf(key -> key.startsWith("crush-"));
        return settings;
    }

    /** Returns the names of the pools that have a profile, separated by spaces. */
    private String poolsUsing(String profile) {
        OsdMap map = osdmap.pendingMap();
        return map.pools().entrySet().stream()
                .filter(e -> e.getValue().erasureCodeProfile().equals(profile))
                .map(e -> map.poolName(e.getKey()))
                .collect(Collectors.joining(" "));
    }

    /**
     * Returns a stored erasure code profile, completed with its plugin's defaults, or null if no profile has this name.
     * The completion matters for the profile {@code default}, which is stored without them.
     */
    private @Nullable NavigableMap<String, String> completed(String name) {
        NavigableMap<String, String> stored =
                osdmap.pendingMap().erasureCodeProfiles().get(name);
        try {
            return stored == null ? null : ErasureCodeProfile.of(stored).values();
        } catch (CommandException e) {
            return stored; // The profile came from an invalid option, and must remain replaceable.
        }
    }

    private void checkFailureDomain(Map<String, String> profile) {
        String domain = profile.getOrDefault("crush-failure-domain", "");
        invalidIf(
                !domain.isEmpty() && osdmap.pendingMap().crushMap().typeId(domain) < 0,
                "erasure-code-profile " + CommandOutputFormats.braced(profile)
                        + " contains an invalid failure-domain \"" + domain + "\"");
    }

    private CommandHandlerResult remove(CommandInvocation call) {
        String name = call.string("name");
        if (!osdmap.pendingMap().erasureCodeProfiles().containsKey(name)) {
            return CommandHandlerResult.text("erasure-code-profile " + name + " does not exist");
        }
        String using = poolsUsing(name);
        refuseIf(!using.isEmpty(), Errno.EBUSY, using + " pool(s) are using the erasure code profile '" + name + "'");
        osdmap.change(inc -> inc.removeErasureCodeProfile(name));
        return CommandHandlerResult.committed("");
    }
}
