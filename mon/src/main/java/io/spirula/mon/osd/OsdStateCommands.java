package io.spirula.mon.osd;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.refuseIf;
import static io.spirula.common.command.CommandPreconditions.requireSure;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.maps.OsdInfo;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.OsdMapIncremental;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.monclient.ClusterLog;
import io.spirula.common.types.Errno;
import io.spirula.mon.osdmap.OsdmapService;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The commands that mark OSDs down, out, in or lost, and those that reweight them. Replies follow Ceph's
 * mon/OSDMonitor.cc.
 */
public record OsdStateCommands(OsdmapService osdmap, ClusterLog log) {
    private static final Pattern WEIGHT = Pattern.compile("\\s*\"(-?\\d+)\"\\s*:\\s*\"(-?\\d+)\"\\s*");

    public void register(CommandCatalog commands) {
        commands.on("osd down", this::down);
        commands.on("osd stop", this::stop);
        commands.on("osd out", this::out);
        commands.on("osd in", this::in);
        commands.on("osd reweight", this::reweight);
        commands.on("osd reweightn", this::reweightSeveral);
        commands.on("osd primary-affinity", this::primaryAffinity);
        commands.on("osd lost", this::lost);
    }

    /**
     * Marks each OSD that a command names (down, out and so on), and returns a reply with the result for each.
     *
     * @param ofAll selects the OSDs that {@code all} stands for
     * @param reached tests whether an OSD is in the state already
     * @param done the reply's text for a change, such as {@code marked down}
     */
    private CommandHandlerResult mark(
            CommandInvocation call,
            String state,
            IntPredicate ofAll,
            IntPredicate reached,
            String done,
            IntConsumer change) {
        OsdMap map = osdmap.pendingMap();
        StringBuilder text = new StringBuilder();
        boolean changed = false;
        for (int osd : OsdIdParser.all(call.strings("ids"), map, ofAll)) {
            if (!map.exists(osd)) {
                text.append("osd." + osd + " does not exist. ");
            } else if (reached.test(osd)) {
                text.append("osd." + osd + " is already " + state + ". ");
            } else {
                change.accept(osd);
                text.append(done + " osd." + osd + ". ");
                changed = true;
            }
        }
        return changed ? CommandHandlerResult.committed(text.toString()) : CommandHandlerResult.text(text.toString());
    }

    private CommandHandlerResult down(CommandInvocation call) {
        OsdMap map = osdmap.pendingMap();
        IntConsumer change = osd -> osdmap.change(inc -> inc.xorState(osd, OsdState.UP));
        boolean dead = call.flag("definitely_dead");
        CommandHandlerResult outcome = mark(call, "down", map::isUp, map::isDown, "marked down", change);
        if (!dead || outcome.result() != 0) {
            return outcome;
        }
        // New primaries do not wait for the read leases of a dead OSD.
        int epoch = osdmap.map().epoch() + 1;
        for (int osd : OsdIdParser.all(call.strings("ids"), map, map::isUp)) {
            if (map.exists(osd)) {
                osdmap.change(inc -> inc.putXinfo(osd, map.osd(osd).xinfo().withDeadEpoch(epoch)));
            }
        }
        return CommandHandlerResult.committed(outcome.text());
    }

    /**
     * Handles {@code osd stop}: sets a flag on the OSDs in the OSD map that makes their processes exit. An OSD that is
     * down exits as soon as it starts again.
     */
    private CommandHandlerResult stop(CommandInvocation call) {
        OsdMap map = osdmap.pendingMap();
        IntConsumer change =
                osd -> osdmap.change(inc -> inc.xorState(osd, OsdState.STOP | (map.isUp(osd) ? OsdState.UP : 0)));
        return mark(call, "stopped", map::isUp, osd -> map.osd(osd).has(OsdState.STOP), "stop", change);
    }

    private CommandHandlerResult out(CommandInvocation call) {
        OsdMap map = osdmap.pendingMap();
        return mark(call, "out", map::isIn, osd -> !map.isIn(osd), "marked out", osd -> {
            OsdMapEntry before = map.osd(osd);
            osdmap.change(inc -> {
                inc.putWeight(osd, OsdMapEntry.OUT);
                inc.putXinfo(osd, before.xinfo().withOldWeight(before.weight()));
            });
            if (map.isUp(osd) && !osdmap.isPreviewing()) {
                log.info("Client " + call.sender().entity() + " marked osd." + osd
                        + " out, while it was still marked up");
            }
        });
    }

    private CommandHandlerResult in(CommandInvocation call) {
        OsdMap map = osdmap.pendingMap();
        IntConsumer change = osd -> osdmap.change(inc -> markIn(inc, osd, map.osd(osd)));
        return mark(call, "in", osd -> !map.isIn(osd), map::isIn, "marked in", change);
    }

    /**
     * Marks an OSD in with the weight that it had before it was marked out. Setting a weight also clears the bits NEW
     * and AUTOOUT.
     */
    static void markIn(OsdMapIncremental.Builder inc, int osd, OsdMapEntry row) {
        int old = row.xinfo().oldWeight();
        inc.putWeight(osd, old > 0 ? old : OsdMapEntry.IN);
        if (old > 0) {
            inc.putXinfo(osd, row.xinfo().withOldWeight(0));
        }
    }

    private int existing(CommandInvocation call) {
        call.require("id");
        int osd = OsdIdParser.of(call);
        refuseIf(!osdmap.pendingMap().exists(osd), Errno.ENOENT, "osd." + osd + " does not exist");
        return osd;
    }

    private static double weight(CommandInvocation call) {
        double weight = call.real("weight", 1);
        invalidIf(weight < 0, "weight must be >= 0");
        return weight;
    }

    private CommandHandlerResult reweight(CommandInvocation call) {
        double weight = weight(call);
        int osd = existing(call);
        int fixed = (int) (OsdMapEntry.IN * weight);
        osdmap.change(inc -> inc.putWeight(osd, fixed));
        return CommandHandlerResult.committed(
                "reweighted osd." + osd + " to " + Json.number(weight, 6) + " (" + Integer.toHexString(fixed) + ")");
    }

    /** Handles {@code osd reweightn}. The weights are 16.16 fixed-point numbers by OSD. */
    private CommandHandlerResult reweightSeveral(CommandInvocation call) {
        String text = call.string("weights").strip();
        Map<Integer, Integer> weights = new TreeMap<>();
        boolean valid = text.startsWith("{") && text.endsWith("}");
        for (String pair : valid ? List.of(text.substring(1, text.length() - 1).split(",")) : List.<String>of()) {
            Matcher m = WEIGHT.matcher(pair);
            valid &= m.matches() && m.group(1).length() < 10 && m.group(2).length() < 10;
            if (valid) {
                weights.put(Integer.parseInt(m.group(1)), Integer.parseInt(m.group(2)));
            }
        }
        invalidIf(!valid, "unable to parse 'weights' value '" + text + "'");
        for (int osd : weights.keySet()) {
            if (!osdmap.pendingMap().exists(osd)) {
                // Pacific has the same message here, with another errno.
                return CommandHandlerResult.refused(Errno.ENOENT, "unable to parse 'weights' value '" + text + "'");
            }
        }
        osdmap.change(inc -> weights.forEach(inc::putWeight));
        return CommandHandlerResult.committed("");
    }

    private CommandHandlerResult primaryAffinity(CommandInvocation call) {
        double weight = weight(call);
        int osd = existing(call);
        int fixed = (int) (OsdMapEntry.DEFAULT_AFFINITY * weight);
        // Pacific prints the values of two C++ stream flags around the number, instead of setting the flags.
        osdmap.change(inc -> inc.putPrimaryAffinity(osd, fixed));
        return CommandHandlerResult.committed(
                "set osd." + osd + " primary-affinity to " + Json.number(weight, 6) + " (8" + fixed + "2)");
    }

    private CommandHandlerResult lost(CommandInvocation call) {
        call.require("id");
        int osd = OsdIdParser.of(call); // Refuses an invalid id before it asks for confirmation.
        requireSure(
                call,
                "are you SURE?  this might mean real, permanent data loss.  pass --yes-i-really-mean-it if you"
                        + " really do.");
        OsdMap map = osdmap.pendingMap();
        OsdInfo info = map.osd(osd).info();
        int formerStoreEnd = info.formerStoreUntil() == 0 ? 0 : info.formerStoreUntil() + 1;
        if (formerStoreEnd == 0) {
            refuseIf(!map.isDown(existing(call)), Errno.EBUSY, "osd." + osd + " is not down");
        }
        // Of an OSD that runs, only the former store is given up.
        int lostAt = Math.max(formerStoreEnd, map.isUp(osd) ? info.lostAt() : info.downAt());
        osdmap.change(inc -> inc.putLost(osd, lostAt));
        return CommandHandlerResult.committed("marked osd lost in epoch " + Integer.toUnsignedString(lostAt));
    }
}
