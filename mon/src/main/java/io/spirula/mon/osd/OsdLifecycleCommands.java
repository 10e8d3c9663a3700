package io.spirula.mon.osd;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.refuseIf;
import static io.spirula.common.command.CommandPreconditions.requireSure;
import static io.spirula.common.config.MonConf.MON_MAX_OSD;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.TextFile;
import io.spirula.common.json.Jackson;
import io.spirula.common.maps.OsdInfo;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.types.Errno;
import io.spirula.common.types.Uuid;
import io.spirula.crush.CrushLimits;
import io.spirula.mon.crush.PendingCrushEditor;
import io.spirula.mon.osdmap.OsdmapService;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/** The commands that create, destroy, purge and remove OSDs. Replies follow Ceph's mon/OSDMonitor.cc. */
public record OsdLifecycleCommands(OsdmapService osdmap, OsdSecretStore keys, PendingCrushEditor crush, Config config) {
    private static final String SURE =
            "Are you SURE?  Did you verify with 'ceph osd safe-to-destroy'?  This will mean real, permanent data loss, as"
                    + " well as deletion of cephx and lockbox keys. Pass --yes-i-really-mean-it if you really do.";

    public void register(CommandCatalog commands) {
        commands.on("osd setmaxosd", this::setMaxOsd);
        commands.on("osd create", this::create);
        commands.on("osd new", this::makeNew);
        commands.on("osd rm", this::remove);
        commands.on("osd destroy-actual", c -> ifDown(c, this::destroyed));
        commands.on("osd purge-actual", c -> ifDown(c, this::purged));
        commands.on("osd purge-new", c -> ifDown(c, this::purgeNew));
    }

    private long mostOsds() {
        return Math.min(config.get(MON_MAX_OSD), CrushLimits.DEVICE_IDS);
    }

    private CommandHandlerResult setMaxOsd(CommandInvocation call) {
        call.require("newmax");
        long count = call.integer("newmax", -1);
        long most = mostOsds();
        refuseIf(
                count > most,
                Errno.ERANGE,
                "cannot set max_osd to " + count + " which is > conf.mon_max_osd (" + most + ")");
        OsdMap map = osdmap.pendingMap();
        for (int osd = (int) count; osd < map.maxOsd(); osd++) {
            refuseIf(
                    map.exists(osd),
                    Errno.EBUSY,
                    "cannot shrink max_osd to " + count + " because osd." + osd
                            + " (and possibly others) still in use");
            OsdInfo info = map.osd(osd).info();
            refuseIf(
                    info.formerStoreUntil() != 0 && info.lostAt() <= info.formerStoreUntil(),
                    Errno.EBUSY,
                    "PGs may still wait for the removed osd." + osd + ": if all are active, run 'ceph osd lost " + osd
                            + "'");
        }
        osdmap.change(inc -> inc.newMaxOsd((int) count));
        return CommandHandlerResult.committed("set new max_osd = " + count);
    }

    /** Returns the OSD with a UUID, or -1. */
    private static int identified(OsdMap map, Uuid uuid) {
        List<Integer> found =
                OsdIdParser.existing(map, osd -> map.osd(osd).uuid().equals(uuid));
        return found.isEmpty() ? -1 : found.getFirst();
    }

    private CommandHandlerResult create(CommandInvocation call) {
        OsdMap map = osdmap.pendingMap();
        Uuid uuid = call.has("uuid") ? Uuid.parse(call.string("uuid")) : Uuid.ZERO;
        int wanted = call.has("id") ? OsdIdParser.of(call) : -1;
        if (call.has("id") && wanted < 0) {
            return CommandHandlerResult.refused(Errno.EINVAL, "invalid osd id value '" + call.integer("id", -1) + "'");
        }
        int known = uuid.isZero() ? -1 : identified(map, uuid);
        if (known >= 0) {
            invalidIf(wanted >= 0 && wanted != known, "uuid " + uuid + " already in use for different id " + known);
            return CommandHandlerResult.output(created(call, known));
        }
        invalidIf(
                wanted >= 0 && map.exists(wanted), "id " + wanted + " already in use and does not match uuid " + uuid);
        int osd = wanted >= 0 ? wanted : free(map);
        add(map, osd, uuid);
        return CommandHandlerResult.committed("", created(call, osd));
    }

    private int free(OsdMap map) {
        int free = 0;
        while (map.exists(free)) {
            free++;
        }
        return free;
    }

    private void add(OsdMap map, int osd, Uuid uuid) {
        refuseIf(osd >= mostOsds(), Errno.ERANGE, "osd id " + osd + " is out of range");
        osdmap.change(inc -> {
            if (osd >= map.maxOsd()) {
                inc.newMaxOsd(osd + 1);
            }
            int state = osd < map.maxOsd() ? map.osd(osd).state() : 0;
            int destroyed = state & OsdState.DESTROYED;
            inc.xorState(osd, (OsdState.EXISTS | OsdState.NEW) & ~state | destroyed);
            if (!uuid.isZero()) {
                inc.putUuid(osd, uuid);
            }
        });
    }

    private static Bytes created(CommandInvocation call, int osd) {
        return call.format().equals("plain")
                ? Bytes.of(osd + "\n")
                : Json.render(Json.object().put("osdid", osd), call.format());
    }

    /** Handles {@code osd new}. Unlike {@code osd create}, it requires a UUID and can store keys for the OSD. */
    private CommandHandlerResult makeNew(CommandInvocation call) {
        OsdMap map = osdmap.pendingMap();
        Uuid uuid = Uuid.parse(call.string("uuid"));
        long wanted = call.has("id") ? OsdIdParser.of(call) : -1;
        invalidIf(call.has("id") && wanted < 0, "invalid OSD id; must be greater or equal than zero.");
        JsonNode secrets = secrets(call.inputText(TextFile.BYTES_MAX));
        OsdSecretStore.SuppliedSecrets given = OsdSecretStore.SuppliedSecrets.of(secrets);
        int known = identified(map, uuid);
        if (known >= 0) {
            refuseIf(
                    wanted >= 0 && wanted != known,
                    Errno.EEXIST,
                    "uuid " + uuid + " already in use for different id " + known);
            keys.check(known, uuid, given, false);
            return CommandHandlerResult.output(created(call, known));
        }
        if (wanted >= 0 && map.exists((int) wanted) && !isDestroyed(map.osd((int) wanted))) {
            return CommandHandlerResult.refused(
                    Errno.EINVAL, "id " + wanted + " already in use and does not match uuid " + uuid);
        }
        int osd = wanted >= 0 ? (int) wanted : free(map);
        keys.check(osd, uuid, given, true);
        add(map, osd, uuid);
        keys.store(osd, uuid, given);
        String deviceClass = secrets.path("crush_device_class").asText("");
        if (!deviceClass.isEmpty()) {
            crush.apply(e -> e.setItemClass(osd, deviceClass));
        }
        return CommandHandlerResult.committed("", created(call, osd));
    }

    private static JsonNode secrets(String input) {
        try {
            return Jackson.mapper().readTree(input.isEmpty() ? "{}" : input);
        } catch (JsonProcessingException e) {
            throw new CommandException(Errno.EINVAL, "error parsing secrets JSON");
        }
    }

    private CommandHandlerResult remove(CommandInvocation call) {
        OsdMap map = osdmap.pendingMap();
        StringBuilder text = new StringBuilder();
        List<String> removed = new ArrayList<>();
        for (int osd : OsdIdParser.all(call.strings("ids"), map)) {
            if (!map.exists(osd)) {
                text.append("osd.").append(osd).append(" does not exist. ");
            } else if (map.isUp(osd)) {
                text.append("osd.").append(osd).append(" is still up; must be down before removal. ");
                // The OSDs that were removed before stay removed, although the command fails.
                String before = removed.isEmpty() ? "" : "removed " + String.join(", ", removed) + ", ";
                return new CommandHandlerResult(-Errno.EBUSY, before + text, Bytes.EMPTY, !removed.isEmpty());
            } else {
                forget(osd);
                removed.add("osd." + osd);
            }
        }
        return removed.isEmpty()
                ? CommandHandlerResult.text(text.toString())
                : CommandHandlerResult.committed(text + "removed " + String.join(", ", removed));
    }

    private void forget(int osd) {
        OsdMapEntry row = osdmap.pendingMap().osd(osd);
        osdmap.change(inc -> {
            inc.xorState(osd, row.state());
            inc.putUuid(osd, Uuid.ZERO);
            inc.putWeight(osd, OsdMapEntry.OUT);
            // PGs keep waiting for the writes that only this OSD has, until it is declared lost.
            int lastEpoch = Math.max(row.info().downAt() - 1, row.info().formerStoreUntil());
            if (lastEpoch > 0) {
                inc.putLastCleanInterval(osd, lastEpoch, 0);
                inc.putLost(osd, row.info().lostAt());
            }
        });
    }

    /** Destroys an OSD that is down: removes its keys, but keeps its id and its CRUSH location. */
    CommandHandlerResult destroyed(int osd) {
        OsdMapEntry row = osdmap.pendingMap().osd(osd);
        if (isDestroyed(row)) {
            return CommandHandlerResult.text("destroyed osd." + osd);
        }
        forgetKeys(osd);
        osdmap.change(inc -> {
            if (!row.has(OsdState.DESTROYED)) {
                inc.xorState(osd, OsdState.DESTROYED);
            }
            inc.putUuid(osd, Uuid.ZERO);
        });
        return CommandHandlerResult.committed("destroyed osd." + osd);
    }

    /** The flag alone proves nothing, because release 0.1.0 has kept it when the OSD booted with a new store. */
    private static boolean isDestroyed(OsdMapEntry row) {
        return row.has(OsdState.DESTROYED) && row.uuid().isZero();
    }

    private void forgetKeys(int osd) {
        keys.remove(osd, osdmap.pendingMap().osd(osd).uuid());
    }

    private CommandHandlerResult purgeNew(int osd) {
        refuseIf(!osdmap.pendingMap().osd(osd).has(OsdState.NEW), Errno.EPERM, "osd." + osd + " is not new");
        return purged(osd);
    }

    /**
     * Runs {@code removal} for the OSD that {@code osd destroy} or {@code osd purge} names. Does so only if the command
     * is confirmed, and the OSD exists and is down.
     */
    private CommandHandlerResult ifDown(CommandInvocation call, IntFunction<CommandHandlerResult> removal) {
        int osd = OsdIdParser.of(call);
        call.require("id");
        requireSure(call, SURE);
        OsdMap map = osdmap.pendingMap();
        if (!map.exists(osd)) {
            return CommandHandlerResult.text("osd." + osd + " does not exist");
        }
        refuseIf(map.isUp(osd), Errno.EBUSY, "osd." + osd + " is not `down`.");
        return removal.apply(osd);
    }

    /** Removes all traces of an OSD that is down: its keys, its CRUSH location and its id. */
    CommandHandlerResult purged(int osd) {
        forgetKeys(osd);
        crush.apply(e -> {
            if (e.isPlaced(osd)) {
                e.removeItem(osd, false);
            }
        });
        forget(osd);
        return CommandHandlerResult.committed("purged osd." + osd);
    }
}
