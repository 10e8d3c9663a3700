package io.spirula.mgr.rbd;

import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.env.Clock;
import io.spirula.common.types.Errno;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.cluster.LocalMonitorClient;
import io.spirula.mgr.cluster.ModuleConfigKeyStore;
import io.spirula.mgr.module.ManagerCommandDispatcher;
import io.spirula.rbd.internal.ImageSpec;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The commands of {@code rbd mirror snapshot schedule} or {@code rbd trash purge schedule}. Source of their answers:
 * the manager's module rbd_support.
 */
record ScheduleCommands(
        ScheduleStore.Kind kind,
        RbdModuleConnection client,
        ClusterView cluster,
        LocalMonitorClient monitor,
        ModuleConfigKeyStore store,
        Clock clock) {
    private static final int NAME_MAX = 1000;
    private static final DateTimeFormatter MINUTE =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);

    void register(ManagerCommandDispatcher commands) {
        commands.delegate(kind.commandPrefix() + "add", client.handler(this::add));
        commands.delegate(kind.commandPrefix() + "remove", client.handler(this::remove));
        commands.delegate(kind.commandPrefix() + "list", client.handler(this::list));
        commands.delegate(
                kind.commandPrefix() + "status", client.handler(isOfTrash() ? this::trashStatus : this::status));
    }

    /**
     * The scope that a schedule command names (the cluster, a pool, a namespace or an image), both as ids and as names.
     * Ceph calls such a scope a level spec.
     *
     * @param spec the pool, namespace and image names; names below the scope are empty
     */
    private record ResolvedLevelSpec(ScheduleLevelSpec level, ImageSpec spec) {}

    private CompletableFuture<CommandHandlerResult> add(CommandInvocation call, Predicate<ImageSpec> allowed) {
        RbdSchedule.ScheduleInterval period =
                RbdSchedule.ScheduleInterval.parse(call.string("interval"), call.string("start_time", ""));
        return resolve(call, allowed)
                .thenCompose(named -> change(named, allowed, old -> {
                    checkSizeLimit(call, named.level);
                    return old.with(period);
                }));
    }

    private void checkSizeLimit(CommandInvocation call, ScheduleLevelSpec level) {
        boolean[] isFull = {false};
        monitor.runChargedTo(call.sender().name(), () -> isFull[0] = ScheduleStore.isFull(store, kind, level));
        refuseIf(isFull[0], Errno.EDQUOT, "too many schedules: use one for the whole namespace or pool");
    }

    private CompletableFuture<CommandHandlerResult> remove(CommandInvocation call, Predicate<ImageSpec> allowed) {
        RbdSchedule.ScheduleInterval period = call.has("interval")
                ? RbdSchedule.ScheduleInterval.parse(call.string("interval"), call.string("start_time", ""))
                : null;
        return resolve(call, allowed)
                .thenCompose(named ->
                        change(named, allowed, old -> period == null ? RbdSchedule.NONE : old.without(period)));
    }

    private CompletableFuture<CommandHandlerResult> change(
            ResolvedLevelSpec named, Predicate<ImageSpec> allowed, UnaryOperator<RbdSchedule> how) {
        ImageArguments.authorize(named.spec, allowed);
        return client.commit(() -> ScheduleStore.write(
                        store, kind, named.level, how.apply(ScheduleStore.latest(store, kind, named.level))))
                .thenApply(committed -> CommandHandlerResult.text(""));
    }

    /**
     * Handles {@code list}: lists the schedule in effect for the named pool, namespace or image, and the schedules that
     * are set below it.
     */
    private CompletableFuture<CommandHandlerResult> list(CommandInvocation call, Predicate<ImageSpec> allowed) {
        return resolve(call, allowed).thenCompose(named -> {
            ScheduleStore schedules = ScheduleStore.read(store, kind);
            ScheduleLevelSpec governing = schedules.governing(named.level);
            List<ScheduleLevelSpec> levels = schedules.all().keySet().stream()
                    .filter(level -> level.equals(governing) || named.level.contains(level))
                    .toList();
            LongPredicate needsNames = pool -> named.level.depth() < ScheduleLevelSpec.IMAGE
                    && levels.stream()
                            .anyMatch(level -> level.depth() == ScheduleLevelSpec.IMAGE && level.pool() == pool);
            return mirrored(needsNames).thenApply(images -> {
                Json answer = Json.object();
                Map<Long, String> pools = client.pools();
                for (ScheduleLevelSpec level : levels) {
                    RbdBackend.MirroredImage image = images.get(level);
                    String pool = pools.getOrDefault(level.pool(), "");
                    ImageSpec spec = image != null
                            ? image.spec()
                            : level.equals(named.level) ? named.spec : new ImageSpec(pool, level.namespace(), "");
                    boolean isGone = level.depth() > 0 && pool.isEmpty()
                            || level.depth() == ScheduleLevelSpec.IMAGE
                                    && spec.image().isEmpty();
                    if (!isGone && (level.equals(governing) || allowed.test(spec))) {
                        Json entry = Json.object().put("name", name(level, spec));
                        answer.put(
                                level.id(),
                                entry.put("schedule", schedules.of(level).json()));
                    }
                }
                return CommandOutputFormats.indented(answer);
            });
        });
    }

    private static String name(ScheduleLevelSpec level, ImageSpec spec) {
        return switch (level.depth()) {
            case 0 -> "";
            case ScheduleLevelSpec.POOL -> spec.pool() + "/";
            case ScheduleLevelSpec.NAMESPACE -> spec.pool() + "/" + spec.namespace() + "/";
            default -> spec.toString();
        };
    }

    /**
     * Handles {@code rbd mirror snapshot schedule status}: lists the primary images in the named scope, such as a pool,
     * with the times of their next snapshots.
     */
    private CompletableFuture<CommandHandlerResult> status(CommandInvocation call, Predicate<ImageSpec> allowed) {
        record Next(long minute, ImageSpec image) {}
        return resolve(call, allowed).thenCompose(named -> {
            ScheduleStore schedules = ScheduleStore.read(store, kind);
            long now = clock.steadyNow().getEpochSecond() / 60;
            LongPredicate concerned = pool -> (named.level.depth() == 0 || named.level.pool() == pool)
                    && schedules.next(pool, now) < Long.MAX_VALUE;
            return mirrored(concerned).thenApply(images -> {
                List<Next> all = new ArrayList<>();
                images.forEach((level, image) -> {
                    long next = schedules.of(level).next(now);
                    if (image.isPrimary()
                            && next < Long.MAX_VALUE
                            && named.level.contains(level)
                            && allowed.test(image.spec())) {
                        all.add(new Next(next, image.spec()));
                    }
                });
                all.sort(Comparator.comparingLong(Next::minute));
                List<Object> entries = Json.list(
                        all,
                        next -> Json.object()
                                .put("image", next.image.toString())
                                .put("schedule_time", MINUTE.format(Instant.ofEpochSecond(60 * next.minute))));
                return CommandOutputFormats.indented(Json.object().put("scheduled_images", entries));
            });
        });
    }

    private boolean isOfTrash() {
        return kind == ScheduleStore.Kind.TRASH_PURGE;
    }

    /** Handles {@code rbd trash purge schedule status}: lists the namespaces with the times of their next purges. */
    private CompletableFuture<CommandHandlerResult> trashStatus(CommandInvocation call, Predicate<ImageSpec> allowed) {
        return resolve(call, allowed).thenCompose(named -> {
            ScheduleStore schedules = ScheduleStore.read(store, kind);
            long now = clock.steadyNow().getEpochSecond() / 60;
            List<Object> entries = new ArrayList<>();
            CompletableFuture<Void> read = CompletableFuture.allOf();
            for (Map.Entry<Long, String> pool : client.pools().entrySet()) {
                Consumer<String> add = namespace -> {
                    ScheduleLevelSpec level = ScheduleLevelSpec.of(pool.getKey(), namespace);
                    long next = schedules.of(level).next(now);
                    if (next < Long.MAX_VALUE
                            && named.level.contains(level)
                            && allowed.test(new ImageSpec(pool.getValue(), namespace, ""))) {
                        entries.add(Json.object()
                                .put("namespace", namespace)
                                .put("pool_id", pool.getKey().toString())
                                .put("pool_name", pool.getValue())
                                .put("schedule_time", MINUTE.format(Instant.ofEpochSecond(60 * next))));
                    }
                };
                if ((named.level.depth() == 0 || named.level.pool() == pool.getKey())
                        && schedules.next(pool.getKey(), now) < Long.MAX_VALUE) {
                    read = read.thenCompose(_ -> client.ask(images -> images.namespaces(pool.getValue())))
                            .thenAccept(all -> all.forEach(add));
                }
            }
            return read.thenApply(
                    _ -> CommandOutputFormats.indented(Json.object().put("scheduled", entries)));
        });
    }

    /**
     * Lists the images with snapshot-based mirroring in the pools that match a predicate. Reads the pools sequentially.
     */
    private CompletableFuture<Map<ScheduleLevelSpec, RbdBackend.MirroredImage>> mirrored(LongPredicate pools) {
        Map<ScheduleLevelSpec, RbdBackend.MirroredImage> all = new LinkedHashMap<>();
        CompletableFuture<Void> read = CompletableFuture.allOf();
        for (Map.Entry<Long, String> pool : client.pools().entrySet()) {
            if (pools.test(pool.getKey())) {
                read = read.thenCompose(before -> client.ask(images -> images.mirrored(pool.getValue())))
                        .thenAccept(listing -> listing.images()
                                .forEach(image -> all.put(
                                        ScheduleLevelSpec.of(
                                                pool.getKey(), image.spec().namespace(), image.id()),
                                        image)));
            }
        }
        return read.thenApply(done -> all);
    }

    /**
     * Resolves the scope that a schedule command names to pool and image ids. The command's level spec is an empty
     * string for the whole cluster, {@code POOL/}, {@code POOL/NAMESPACE/} or {@code POOL/[NAMESPACE/]IMAGE}.
     */
    private CompletableFuture<ResolvedLevelSpec> resolve(CommandInvocation call, Predicate<ImageSpec> allowed) {
        String text = call.string("level_spec", "");
        if (text.isEmpty()) {
            return CompletableFuture.completedFuture(
                    new ResolvedLevelSpec(ScheduleLevelSpec.parse(""), new ImageSpec("", "", "")));
        }
        List<String> parts = List.of(text.split("/", ScheduleLevelSpec.IMAGE + 1));
        if (parts.size() < 2
                || parts.size() > ScheduleLevelSpec.IMAGE
                || parts.getFirst().isEmpty()
                || parts.getLast().contains("@")
                || text.length() > NAME_MAX) {
            throw invalid(text, "failed to parse " + text);
        }
        ImageSpec spec = new ImageSpec(parts.getFirst(), parts.size() > 2 ? parts.get(1) : "", parts.getLast());
        ImageArguments.authorize(spec, allowed);
        long pool = cluster.osdMap().poolId(spec.pool());
        if (!client.pools().containsKey(pool)) {
            throw invalid(
                    text, pool < 0 ? "pool " + spec.pool() + " does not exist" : spec.pool() + " is not an RBD pool");
        }
        ScheduleLevelSpec above =
                parts.size() > 2 ? ScheduleLevelSpec.of(pool, spec.namespace()) : ScheduleLevelSpec.of(pool);
        // The schedule of a namespace can be removed after the namespace.
        boolean needsCheck = !spec.image().isEmpty()
                || !spec.namespace().isEmpty()
                        && ScheduleStore.latest(store, kind, above).isEmpty();
        if (!needsCheck) {
            return CompletableFuture.completedFuture(new ResolvedLevelSpec(above, spec));
        }
        if (isOfTrash()) {
            if (!spec.image().isEmpty()) {
                throw invalid(text, "image level is not allowed");
            }
            return client.ask(images -> images.namespaces(spec.pool())).thenApply(all -> {
                if (!all.contains(spec.namespace())) {
                    throw invalid(text, "namespace " + spec.namespace() + " does not exist");
                }
                return new ResolvedLevelSpec(above, spec);
            });
        }
        return client.ask(images -> images.schedulable(spec)).handle((id, error) -> {
            if (error != null) {
                CommandException why = RbdTaskQueue.refusal(error);
                throw why.errno() == Errno.EINVAL ? invalid(text, why.text()) : why;
            }
            return new ResolvedLevelSpec(id.isEmpty() ? above : ScheduleLevelSpec.of(pool, spec.namespace(), id), spec);
        });
    }

    private static CommandException invalid(String level, String why) {
        return new CommandException(Errno.EINVAL, "Invalid level spec " + level + ": " + why);
    }
}
