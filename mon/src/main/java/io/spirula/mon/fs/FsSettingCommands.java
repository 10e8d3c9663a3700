package io.spirula.mon.fs;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.parsed;
import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.maps.CephRelease;
import io.spirula.common.maps.fs.FsFeatures;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.message.CompatSet;
import io.spirula.common.types.Errno;
import io.spirula.common.value.Durations;
import io.spirula.common.value.Numbers;
import io.spirula.common.value.Sizes;
import io.spirula.mon.mdsmap.MdsmapService;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The commands that change the settings of file systems. Replies follow Ceph's mon/FSCommands.cc. */
public record FsSettingCommands(MdsmapService mdsmap, FsLookup lookup) {
    private static final int MAX_RANKS = 256;
    private static final int MIN_FILE_SIZE = 65_536;
    private static final int MIN_SESSION_SECONDS = 30;

    public void register(CommandCatalog commands) {
        commands.on("fs set", this::set);
        commands.on("fs flag set", this::setFlag);
        commands.on("fs compat", this::compat);
        commands.on("fs required_client_features", this::requireFeature);
    }

    private CommandHandlerResult change(int id, String text, Consumer<MdsMap.Builder> change) {
        mdsmap.change(id, change);
        return CommandHandlerResult.committed(text);
    }

    private CommandHandlerResult set(CommandInvocation call) {
        int id = lookup.toChange(call);
        String value = call.string("val");
        return switch (call.string("var")) {
            case "max_mds" -> maxMds(id, value);
            case "inline_data" -> inlineData(id, call);
            case "balancer" ->
                change(
                        id,
                        value.isEmpty()
                                ? "unsetting the metadata load balancer"
                                : "setting the metadata load balancer to " + value,
                        fs -> fs.balancer = value);
            case "max_file_size" ->
                change(
                        id,
                        "",
                        fs -> fs.maxFileSize = atLeast(call, Sizes::bytes, MIN_FILE_SIZE, "at least " + MIN_FILE_SIZE));
            case "standby_count_wanted" ->
                change(
                        id,
                        "",
                        fs -> fs.standbyCountWanted = small(atLeast(call, Numbers::count, 0, "be non-negative")));
            case "session_timeout" -> change(id, "", fs -> fs.sessionTimeoutSeconds = seconds(call));
            case "session_autoclose" -> change(id, "", fs -> fs.sessionAutocloseSeconds = seconds(call));
            case "allow_new_snaps" -> {
                boolean allow = FsLookup.bool(value);
                yield change(
                        id,
                        (allow ? "enabled" : "disabled") + " new snapshots",
                        fs -> allow(fs, MdsMap.ALLOW_SNAPS, allow));
            }
            case "allow_standby_replay" -> standbyReplay(id, FsLookup.bool(value));
            case "refuse_client_session" -> refuseSessions(id, FsLookup.bool(value));
            case "allow_dirfrags" ->
                CommandHandlerResult.text("Directory fragmentation is now permanently enabled."
                        + " This command is DEPRECATED and will be REMOVED from future releases.");
            case "down" -> down(id, FsLookup.bool(value));
            case "joinable" -> joinable(id, FsLookup.bool(value), "");
            case "cluster_down" ->
                joinable(
                        id,
                        !FsLookup.bool(value),
                        " WARNING: cluster_down flag is deprecated and will be"
                                + " removed in a future version. Please use \"joinable\".");
            case "min_compat_client" -> minCompatClient(id, value);
            default -> CommandHandlerResult.refused(Errno.EINVAL, "unknown variable " + call.string("var"));
        };
    }

    /**
     * Parses the value of {@code fs set} as an integer, and refuses a value below {@code least}.
     *
     * @param rule the text that follows "VARIABLE must" in the error message for a value that is too small
     */
    private static long atLeast(CommandInvocation call, Function<String, Long> parser, long least, String rule) {
        String text = call.string("val");
        invalidIf(!text.matches("[+-]?\\d.*"), call.string("var") + " requires an integer value");
        long number = parsed(call.string("var"), text, text.startsWith("-") ? Numbers::count : parser);
        refuseIf(number < least, Errno.ERANGE, call.string("var") + " must " + rule);
        return number;
    }

    private static int small(long number) {
        return (int) Math.min(number, Integer.MAX_VALUE);
    }

    private static int seconds(CommandInvocation call) {
        return small(atLeast(
                call, Durations::wholeSeconds, MIN_SESSION_SECONDS, "be at least " + MIN_SESSION_SECONDS + "s"));
    }

    private static void allow(MdsMap.Builder fs, int flag, boolean allow) {
        fs.flag(flag, allow);
        if (allow) {
            fs.everAllowedFlags |= flag;
            fs.explicitlyAllowedFlags |= flag;
        }
    }

    private CommandHandlerResult maxMds(int id, String value) {
        invalidIf(!value.matches("[+-]?\\d{1,18}"), "Expected option value to be integer, got '" + value + "'");
        long count = Long.parseLong(value);
        invalidIf(count <= 0, "You must specify at least one MDS");
        invalidIf(count > MAX_RANKS, "may not have more than " + MAX_RANKS + " MDS ranks");
        return change(id, "", fs -> {
            fs.flag(MdsMap.NOT_JOINABLE, false);
            fs.maxMds = (int) count;
        });
    }

    private CommandHandlerResult inlineData(int id, CommandInvocation call) {
        boolean enable = FsLookup.bool(call.string("val"));
        refuseIf(
                enable && !call.flag("yes_i_really_really_mean_it"),
                Errno.EPERM,
                "Inline data support is deprecated and will be removed in a future release. "
                        + "Add --yes-i-really-really-mean-it if you are certain you want this enabled.");
        return change(id, "inline data " + (enable ? "enabled" : "disabled"), fs -> fs.inlineData = enable);
    }

    private CommandHandlerResult standbyReplay(int id, boolean allow) {
        mdsmap.pending().fileSystem(id).daemons().values().stream()
                .filter(d -> !allow && !d.holdsRank())
                .forEach(mdsmap::fail);
        return change(id, "", fs -> allow(fs, MdsMap.ALLOW_STANDBY_REPLAY, allow));
    }

    private CommandHandlerResult refuseSessions(int id, boolean refuse) {
        boolean same = mdsmap.pending().fileSystem(id).has(MdsMap.REFUSE_CLIENT_SESSION) == refuse;
        String state = refuse ? "blocked from establishing" : "allowed to establish";
        return change(
                id,
                "client(s) " + (same ? "already " : "") + state + " new session(s)",
                fs -> fs.flag(MdsMap.REFUSE_CLIENT_SESSION, refuse));
    }

    private CommandHandlerResult down(int id, boolean down) {
        MdsMap before = mdsmap.pending().fileSystem(id);
        int count = down ? 0 : Math.max(1, before.oldMaxMds());
        return change(id, before.name() + (down ? " marked down. " : " marked up, max_mds = " + count), fs -> {
            fs.oldMaxMds = down && fs.maxMds > 0 ? fs.maxMds : fs.oldMaxMds;
            fs.maxMds = count;
        });
    }

    private CommandHandlerResult joinable(int id, boolean joinable, String warning) {
        String text = joinable ? " marked joinable; MDS may join" : " marked not joinable; MDS cannot join";
        return change(
                id,
                mdsmap.pending().fileSystem(id).name() + text + " as newly active." + warning,
                fs -> fs.flag(MdsMap.NOT_JOINABLE, !joinable));
    }

    private CommandHandlerResult minCompatClient(int id, String name) {
        int release = Stream.of(CephRelease.values())
                .filter(r -> r.toString().equals(name))
                .mapToInt(CephRelease::number)
                .findFirst()
                .orElse(0);
        invalidIf(release <= 0, "version " + name + " is not recognized");
        // The features that stand for jewel, kraken, luminous, mimic, nautilus and octopus.
        int[] bits = {5, 6, 7, 8, 12, 13};
        int index = Math.min(release - CephRelease.JEWEL.number(), bits.length - 1);
        return change(
                id,
                "WARNING: setting min_compat_client is deprecated and may not do what you want.\n"
                        + "The oldest release to set is octopus.\nPlease migrate to `ceph fs required_client_features ...`.",
                fs -> fs.requiredClientFeatures = index < 0 ? 0 : 1L << bits[index]);
    }

    private CommandHandlerResult setFlag(CommandInvocation call) {
        lookup.checkChange(call, "");
        boolean enable;
        try {
            enable = FsLookup.bool(call.string("val"));
        } catch (CommandException r) {
            return CommandHandlerResult.refused(
                    r.errno(), r.text() + "Invalid boolean value '" + call.string("val") + "'");
        }
        mdsmap.change(map -> map.with(b -> b.multipleEnabled = enable));
        return CommandHandlerResult.committed("");
    }

    /** Returns a copy of a CompatSet with a feature added, or removed if {@code name} is null. */
    static CompatSet withFeature(CompatSet set, boolean incompatible, long feature, @Nullable String name) {
        Map<Long, String> changed = new TreeMap<>(incompatible ? set.incompat() : set.compat());
        changed.compute(feature, (f, old) -> name);
        return incompatible
                ? new CompatSet(set.compat(), set.readOnlyCompat(), changed)
                : new CompatSet(changed, set.readOnlyCompat(), set.incompat());
    }

    private CommandHandlerResult compat(CommandInvocation call) {
        int id = lookup.toChange(call);
        MdsMap fs = mdsmap.pending().fileSystem(id);
        long feature = call.integer("feature", 0);
        invalidIf(feature <= 0 || feature >= Long.SIZE, "Invalid feature");
        refuseIf(
                !fs.up().isEmpty(),
                Errno.EBUSY,
                "file system must be failed or down; use `ceph fs fail` to bring down");
        boolean incompatible = call.string("subop").endsWith("incompat");
        String kind = incompatible ? "incompat feature " : "compat feature ";
        String known = (incompatible ? fs.compat().incompat() : fs.compat().compat()).get(feature);
        if (call.string("subop").startsWith("rm")) {
            return change(
                    id,
                    (known == null ? "already removed " : "removed ") + kind + feature,
                    b -> b.compat = withFeature(b.compat, incompatible, feature, null));
        }
        String name = call.string("feature_str");
        invalidIf(name.isEmpty(), "adding a feature requires a feature string");
        if (known != null) {
            return known.equals(name)
                    ? CommandHandlerResult.committed("feature already exists")
                    : CommandHandlerResult.refused(Errno.EEXIST, "feature with differing name `" + known + "' exists");
        }
        return change(
                id,
                "added " + kind + "F(" + feature + ", \"" + name + "\")",
                b -> b.compat = withFeature(b.compat, incompatible, feature, name));
    }

    private CommandHandlerResult requireFeature(CommandInvocation call) {
        int id = lookup.toChange(call);
        String value = call.string("val");
        boolean numbered = value.matches("-?\\d{1,9}");
        int bit = numbered ? Integer.parseInt(value) : value.equals("reserved") ? -1 : FsFeatures.NAMES.indexOf(value);
        invalidIf(
                bit < 0 || bit >= FsFeatures.NAMES.size(), "Invalid feature " + (numbered ? "id: " : "name: ") + value);
        boolean add = call.string("subop").equals("add");
        String feature = "feature '" + FsFeatures.NAMES.get(bit) + "'";
        if (add == ((mdsmap.pending().fileSystem(id).requiredClientFeatures() >>> bit & 1) != 0)) {
            return CommandHandlerResult.committed(feature + " is already " + (add ? "set" : "unset"));
        }
        return change(
                id,
                (add ? "added " + feature + " to" : "removed " + feature + " from") + " required_client_features",
                fs -> fs.requiredClientFeatures ^= 1L << bit);
    }
}
