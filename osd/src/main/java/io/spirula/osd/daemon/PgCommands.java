package io.spirula.osd.daemon;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandTable;
import io.spirula.common.command.Json;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.types.Errno;
import io.spirula.common.types.PgId;
import io.spirula.osd.pg.PgRegistry;
import io.spirula.osd.pg.PlacementGroup;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The commands for a placement group's primary: {@code ceph pg PGID …} and {@code ceph tell PGID …}. Each command has
 * two forms: {@code pg} with the command as an argument, and the command itself. Source: OSD.cc, OSDSocketHook and
 * OSD::asok_command; PrimaryLogPG::do_command.
 */
final class PgCommands {
    private static final String OLD_FORM = "pg name=pgid,type=CephPgid name=cmd,type=CephChoices,strings=";
    private static final String PGID_ARGUMENT = " name=pgid,type=CephPgid,req=false";

    private final Supplier<OsdMap> map;
    private final PgRegistry pgs;
    private final CommandTable table;
    private final Map<String, PgCommandHandler> actions = new TreeMap<>();

    PgCommands(CommandTable table, Supplier<OsdMap> map, PgRegistry pgs) {
        this.table = table;
        this.map = map;
        this.pgs = pgs;
        command("query", "", "show details of a specific pg", "r", (pg, call, done) -> done.accept(query(pg, call)));
        command(
                "mark_unfound_lost",
                " name=mulcmd,type=CephChoices,strings=revert|delete",
                "mark all unfound objects in this pg as lost, either removing or reverting to a prior version if one is"
                        + " available",
                "rw",
                (pg, call, done) -> pg.markUnfoundLost(call.string("mulcmd").equals("revert"), done));
        command(
                "list_unfound",
                " name=offset,type=CephString,req=false",
                "list unfound objects on this pg, perhaps starting at an offset given in JSON",
                "r",
                (pg, call, done) -> done.accept(Json.answer(call, pg.listUnfound(call.find("offset")))));
        String age = " name=time,type=CephInt,req=false";
        command("scrub", age, "Trigger a scheduled scrub ", "rw", scrub(false));
        command("deep_scrub", age, "Trigger a scheduled deep scrub ", "rw", scrub(true));
    }

    /** The implementation of a command, which may answer later. */
    private interface PgCommandHandler {
        void run(PlacementGroup pg, CommandInvocation call, Consumer<CommandHandlerResult> done);
    }

    private void command(String name, String arguments, String help, String permission, PgCommandHandler action) {
        actions.put(name, action);
        table.add(name + PGID_ARGUMENT + arguments, help, "osd", permission, this::now);
        table.add(OLD_FORM + name + arguments, "", "osd", permission, this::now);
    }

    /** Returns whether this class handles a command. */
    boolean knows(CommandInvocation call) {
        return call.prefix().equals("pg") || actions.containsKey(call.prefix());
    }

    /** Runs a command for the admin socket, which needs the reply immediately. */
    private CommandHandlerResult now(CommandInvocation call) {
        if (primaryPg(call) == null) {
            return CommandHandlerResult.refused(Errno.EAGAIN, "not primary for pgid " + call.find("pgid"));
        }
        CommandHandlerResult[] outcome = {CommandHandlerResult.text("in progress")};
        run(call, o -> outcome[0] = o);
        return outcome[0];
    }

    /**
     * Runs a command. There is no reply if another OSD is the PG's primary: the client learns that from a newer map and
     * sends the command there.
     */
    void run(CommandInvocation call, Consumer<CommandHandlerResult> done) {
        try {
            PgCommandHandler action = actions.get(call.prefix().equals("pg") ? call.string("cmd") : call.prefix());
            if (action == null) {
                throw new CommandException(Errno.EINVAL, "invalid command json");
            }
            PlacementGroup pg = primaryPg(call);
            if (pg != null) {
                action.run(pg, call, done);
            }
        } catch (CommandException r) {
            done.accept(CommandHandlerResult.refused(r.errno(), r.text()));
        }
    }

    /** Returns the command's PG, or null if another OSD is the primary. */
    private @Nullable PlacementGroup primaryPg(CommandInvocation call) {
        String text = call.find("pgid");
        if (text == null) {
            throw new CommandException(Errno.EINVAL, "no pgid specified");
        }
        PgId id;
        try {
            id = PgId.parse(text);
        } catch (IllegalArgumentException e) {
            throw new CommandException(Errno.EINVAL, "couldn't parse pgid '" + text + "'");
        }
        PlacementGroup pg = pgs.byId().get(map.get().primaryShard(id));
        if (pg == null || map.get().pool(id.pool()) == null) {
            throw new CommandException(Errno.ENOENT, "i don't have pgid " + id);
        }
        return pg.isPrimary() ? pg : null;
    }

    private static PgCommandHandler scrub(boolean deep) {
        return (pg, call, done) -> {
            Duration age = Duration.ofSeconds(Math.clamp(call.integer("time", 0), 0, Integer.MAX_VALUE));
            String stamp = TimeFormats.local(pg.scrubs().backdate(deep, age));
            done.accept(Json.answer(call, Json.object().put("deep", deep).put("stamp", stamp)));
        };
    }

    private static CommandHandlerResult query(PlacementGroup pg, CommandInvocation call) {
        return Json.answer(call, pg.query());
    }
}
