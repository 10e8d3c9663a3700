package io.spirula.mds.rank;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandTable;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Errno;
import io.spirula.mds.hook.FsEvent;
import io.spirula.mds.state.DamageTable;
import io.spirula.mds.state.ExportedSubtree;
import io.spirula.mds.state.InodeCache;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.store.AsyncForEach;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The commands of {@code ceph tell mds} that need an active rank. */
public record RankCommands(CommandTable table, Supplier<@Nullable Rank> current) {
    private static final String FILTERS = " name=filters,type=CephString,n=N,req=false";

    private static final Pattern FILTER = Pattern.compile(
            "(id=)?\\d+|reconnecting=(true|false|0|1)|state=(closed|opening|open|closing|stale|killing)"
                    + "|(auth_name|root_in|client_metadata\\.[^=]+)=.*",
            Pattern.DOTALL);

    private static final String QUIESCE = "quiesce db name=roots,type=CephString,n=N,req=false"
            + " name=set_id,type=CephString,req=false name=timeout,type=CephFloat,range=0,req=false"
            + " name=expiration,type=CephFloat,range=0,req=false name=await_for,type=CephFloat,range=0,req=false"
            + " name=await,type=CephBool,req=false name=if_version,type=CephInt,range=0,req=false"
            + " name=include,type=CephBool,req=false name=exclude,type=CephBool,req=false"
            + " name=reset,type=CephBool,req=false name=release,type=CephBool,req=false"
            + " name=query,type=CephBool,req=false name=all,type=CephBool,req=false"
            + " name=cancel,type=CephBool,req=false"
            + " name=owner,type=CephString,req=false name=own_only,type=CephBool,req=false";

    private interface RankCommand {
        void run(Rank rank, CommandInvocation call, Consumer<CommandHandlerResult> done);
    }

    public void register() {
        for (String noun : List.of("session", "client")) {
            addQuery(noun + " ls" + FILTERS, "List client sessions based on a filter", RankCommands::listSessions);
            add(noun + " evict" + FILTERS, "Evict client session(s) based on a filter", RankCommands::evict);
        }
        for (String name : List.of("ops", "dump_ops_in_flight")) {
            addQuery(name, "show the ops currently in flight", RankCommands::listRequests);
        }
        add("flush journal", "Flush the journal to the backing store", RankCommands::flush);
        add("cache drop name=timeout,type=CephInt,range=0,req=false", "trim the cache", RankCommands::dropCache);
        addQuery("get subtrees", "Return the subtree map", RankCommands::listSubtrees);
        addQuery("damage ls", "List detected metadata damage", RankCommands::listDamage);
        add(
                "scrub start name=path,type=CephString name=scrubops,type=CephChoices,strings=force|recursive|repair,n=N,req=false",
                "scrub a directory, and reply when that is done",
                (rank, call, done) -> scrub(rank, call.string("path"), call.strings("scrubops"), call, done));
        addQuery("scrub status", "show whether a scrub is running", RankCommands::scrubStatus);
        add(
                "data scan",
                "restore the files that only the data pools have, and reply when that is done",
                (rank, call, done) ->
                        scrub(rank, "/", List.of("recursive", "repair", MetadataScrub.SCAN_DATA), call, done));
        add("damage rm name=damage_id,type=CephInt", "Remove a damage table entry", (rank, call, done) -> {
            rank.tree().damage().clear(call.integer("damage_id", 0));
            done.accept(CommandHandlerResult.text(""));
        });
        add(
                "events name=after,type=CephInt,range=0,req=false",
                "list the events after a position",
                RankCommands::listEvents);
        add(QUIESCE, "pause the changes below some directories", RankCommands::quiesce);
    }

    /** Registers a read-only command that answers immediately, in JSON. */
    private void addQuery(String signature, String help, BiFunction<Rank, CommandInvocation, Object> query) {
        add(signature, help, (rank, call, done) -> done.accept(Json.answer(call, query.apply(rank, call))));
    }

    private void add(String signature, String help, RankCommand action) {
        table.addAsync(signature, help, "mds", "rw", (call, done) -> {
            Rank rank = current.get();
            try {
                if (rank == null || !rank.isActive()) {
                    throw new CommandException(Errno.ENOSYS, "this daemon holds no active rank");
                }
                for (String name : call.arguments().keySet()) {
                    if (!name.equals("format") && !signature.contains("name=" + name + ",")) {
                        throw new CommandException(
                                Errno.EINVAL, "unsupported argument '" + CommandInvocation.shown(name) + "'");
                    }
                }
                action.run(rank, call, done);
            } catch (CommandException r) {
                done.accept(CommandHandlerResult.refused(r.errno(), r.text()));
            }
        });
    }

    private static List<MdsSession> matching(Rank rank, CommandInvocation call) {
        Stream<MdsSession> sessions = rank.sessions().stream();
        for (String filter : call.strings("filters")) {
            String[] parts = (filter.matches("\\d+") ? "id=" + filter : filter).split("=", 2);
            if (!FILTER.matcher(filter).matches()) {
                throw new CommandException(Errno.EINVAL, "Invalid filter '" + CommandInvocation.shown(filter) + "'");
            }
            sessions = sessions.filter(session -> switch (parts[0]) {
                case "id" -> parts[1].equals(Long.toString(session.id));
                case "state" -> parts[1].equals(state(session));
                case "reconnecting" -> parts[1].matches("false|0"); // The rank is active.
                case "root_in" -> (session.metadata().get("root") + "/").startsWith(parts[1].replaceFirst("/?$", "/"));
                case "auth_name" ->
                    ("client." + parts[1]).equals(session.metadata().get(MdsSession.ENTITY));
                default -> parts[1].equals(session.metadata().get(parts[0].substring(parts[0].indexOf('.') + 1)));
            });
        }
        return sessions.toList();
    }

    private static String state(MdsSession session) {
        return session.isOpen() ? "open" : "killing";
    }

    private static Object listSessions(Rank rank, CommandInvocation call) {
        return Json.list(matching(rank, call), session -> {
            Json metadata = Json.object();
            session.metadata().forEach(metadata::put);
            Json name = Json.object().put("type", "client").put("num", session.id);
            EntityName entity = EntityName.parse(session.metadata().getOrDefault(MdsSession.ENTITY, "client."));
            Json key = Json.object()
                    .put("type", entity.type().code())
                    .put("type_str", entity.type().toString())
                    .put("id", entity.id());
            return Json.object()
                    .put("id", session.id)
                    .put("auth_name", key)
                    .put("entity", Json.object().put("name", name).put("addr", Json.address(session.address)))
                    .put("state", state(session))
                    .put("num_caps", session.caps().size())
                    .put("requests_in_flight", session.requestCount())
                    .put("num_completed_requests", session.completedRequestCount())
                    .put("num_completed_flushes", session.completedFlushCount())
                    .put("reconnecting", false)
                    .put("inst", "client." + session.id + " " + session.address)
                    .put("client_metadata", metadata);
        });
    }

    private static void evict(Rank rank, CommandInvocation call, Consumer<CommandHandlerResult> done) {
        if (call.strings("filters").isEmpty()) {
            throw new CommandException(Errno.EINVAL, "name the clients to evict, for example with id=4305");
        }
        AsyncForEach.run(
                8,
                matching(rank, call).iterator(),
                (session, then) -> rank.sessions.evict(session, "on request", then),
                () -> done.accept(CommandHandlerResult.text("")));
    }

    private static Object listRequests(Rank rank, CommandInvocation call) {
        List<Json> requests = rank.server.waitingFor(Duration.ZERO);
        return Json.object().put("ops", requests).put("num_ops", requests.size());
    }

    private static void flush(Rank rank, CommandInvocation call, Consumer<CommandHandlerResult> done) {
        CommandHandlerResult flushed =
                Json.answer(call, Json.object().put("message", "").put("return_code", 0));
        rank.coherence.caps().purgeQueue().flush(() -> rank.storage().journal().flush(() -> done.accept(flushed)));
    }

    /**
     * Runs {@code cache drop}. Trims the cache until it stops shrinking, because a directory can be dropped only after
     * its cached children.
     */
    private static void dropCache(Rank rank, CommandInvocation call, Consumer<CommandHandlerResult> done) {
        InodeCache cache = rank.tree().cache();
        rank.storage().journal().flush(() -> {
            for (int before = -1; before != cache.inodeCount(); cache.trim(0)) {
                before = cache.inodeCount();
            }
            done.accept(Json.answer(call, Json.object().put("inodes", cache.inodeCount()))
                    .withText(call.has("timeout") ? "timeout has no effect: this command waits for no client" : ""));
        });
    }

    private static Object listSubtrees(Rank rank, CommandInvocation call) {
        return Json.list(rank.subtrees(), subtree -> {
            Json root =
                    Json.object().put("path", subtree.pathText()).put("dirfrag", "0x" + Long.toHexString(subtree.root));
            return Json.object()
                    .put("is_auth", subtree.phase() == ExportedSubtree.MigrationState.HERE)
                    .put("auth_first", subtree.rank)
                    .put("state", subtree.phase().name().toLowerCase(Locale.ROOT))
                    .put("dir", root);
        });
    }

    private static void requireRankZero(Rank rank) {
        if (rank.number() != 0) {
            throw new CommandException(Errno.EXDEV, "only rank 0 takes this command");
        }
    }

    private static Object listDamage(Rank rank, CommandInvocation call) {
        return Json.list(
                rank.tree().damage().all().entrySet(),
                entry -> Json.object()
                        .put("damage_type", entry.getValue() == DamageTable.Kind.DIRECTORY ? "dir_frag" : "dentry")
                        .put("id", entry.getKey())
                        .put("ino", entry.getKey()));
    }

    private static Object scrubStatus(Rank rank, CommandInvocation call) {
        MetadataScrub scrub = rank.runningScrub;
        return scrub == null
                ? Json.object().put("status", "no active scrubs running")
                : Json.object().put("status", "scrub active").put("progress", scrub.progress());
    }

    private static void scrub(
            Rank rank, String path, List<String> options, CommandInvocation call, Consumer<CommandHandlerResult> done) {
        requireRankZero(rank);
        if (rank.runningScrub != null) {
            throw new CommandException(Errno.EBUSY, "a scrub is running: wait until 'scrub status' shows its end");
        }
        rank.storage().pools().forgetUnreadable();
        List<Bytes> names = FilePath.of(0, path).components().stream()
                .filter(n -> !n.isEmpty())
                .toList();
        var scrub = rank.newScrub(options);
        rank.runningScrub = scrub;
        rank.migrator.withWholeTree(() -> scrub.start(names, FilePath.ROOT_INO, summary -> {
            rank.runningScrub = null;
            done.accept(
                    summary == null
                            ? CommandHandlerResult.refused(Errno.ENOENT, "no such directory")
                            : Json.answer(call, summary)
                                    .withText(
                                            options.contains("force")
                                                    ? "force has no effect: a scrub skips nothing"
                                                    : ""));
        }));
    }

    private static void listEvents(Rank rank, CommandInvocation call, Consumer<CommandHandlerResult> done) {
        requireRankZero(rank);
        rank.events.read(
                call.integer("after", 0),
                events -> done.accept(Json.answer(call, Json.list(events, RankCommands::describe))));
    }

    private static void quiesce(Rank rank, CommandInvocation call, Consumer<CommandHandlerResult> done) {
        requireRankZero(rank);
        rank.quiescer.submit(QuiesceRequest.of(call), done);
    }

    private static Json describe(FsEvent event) {
        return Json.object()
                .put("seq", event.seq())
                .put("time", event.time().toString())
                .put("operation", event.operation())
                .put("path", event.path())
                .put("source", event.source())
                .put("client", event.client())
                .put("uid", event.uid())
                .put("gid", event.gid());
    }
}
