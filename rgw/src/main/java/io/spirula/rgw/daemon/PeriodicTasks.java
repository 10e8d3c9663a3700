package io.spirula.rgw.daemon;

import io.spirula.common.env.Reactor;
import io.spirula.rgw.lifecycle.LifecycleWorker;
import io.spirula.rgw.migration.BackgroundMover;
import io.spirula.rgw.notification.NotificationEventQueue;
import io.spirula.rgw.operation.Authorizer;
import io.spirula.rgw.packer.PackMaintenance;
import io.spirula.rgw.repair.JournalScrub;
import io.spirula.rgw.s3.logging.LogObjectWriter;
import io.spirula.rgw.storage.EncryptionKeys;
import io.spirula.rgw.storage.GarbageCollector;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.WorkDivision;
import io.spirula.rgw.storage.WorkDivision.Role;
import io.spirula.rgw.store.PlacementLease;
import io.spirula.rgw.store.rados.RadosStore;
import io.spirula.rgw.stream.BackgroundTasks;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The schedule of the tasks that a gateway repeats on its main reactor until it is closed. */
public final class PeriodicTasks implements AutoCloseable {
    private static final String METADATA_COPY = "update the copy of the metadata";
    private static final Duration METADATA_COPY_PAUSE = Duration.ofSeconds(15);
    private static final Duration LOG_PERIOD = Duration.ofSeconds(30);
    private static final Duration EVENT_RETRY = Duration.ofSeconds(30);

    private final GatewayMetadata metadata;
    private final ObjectStorage storage;
    private final EncryptionKeys keys;
    private final IdGenerator ids;
    private final BackgroundTasks background;
    private final Reactor reactor;
    private final Map<String, Reactor.Timer> timers = new ConcurrentHashMap<>();
    private volatile boolean closed;

    public PeriodicTasks(
            GatewayMetadata metadata,
            ObjectStorage storage,
            EncryptionKeys keys,
            IdGenerator ids,
            BackgroundTasks background,
            Reactor reactor) {
        this.metadata = metadata;
        this.storage = storage;
        this.keys = keys;
        this.ids = ids;
        this.background = background;
        this.reactor = reactor;
    }

    /** Starts the tasks that maintain the store, which the gateways {@linkplain WorkDivision divide}. */
    public void start(GatewaySettings settings, NotificationEventQueue events) {
        if (storage.store().cluster().isPresent()) {
            reactor.execute(() -> {
                attend(Role.COMMON, () -> true);
                attend(Role.GARBAGE, settings::collectsGarbage);
                attend(
                        Role.LIFECYCLE,
                        () -> settings.appliesLifecycle() && ids.clock().isTrusted());
            });
            repeat(
                    METADATA_COPY,
                    METADATA_COPY_PAUSE,
                    () -> metadata.division().owns(Role.COMMON, METADATA_COPY)
                            ? storage.pools().maintainMetadataCopy()
                            : CompletableFuture.allOf());
        }
        if (storage.backlog().isPresent()) {
            maintainPacks(settings);
        }
        if (settings.collectsGarbage()) {
            repeat("collect garbage", settings.garbagePeriod(), storage.garbageCollector()::collectKnown);
        }
        repeat(
                "keep the data of downloads",
                GarbageCollector.postponePeriod(storage.garbageDelay()),
                () -> storage.garbageCollector().postponeForDownloads(storage.garbageDelay()));
        repeat("read the pools of the storage classes", PlacementLease.RENEWAL, storage.pools()::refresh);
        var logs = new LogObjectWriter(metadata, storage, keys, ids, background, new Authorizer());
        repeat("write access logs", LOG_PERIOD, () -> logs.rollAll(reactor));
        repeat("send events", EVENT_RETRY, events::retry);
        if (settings.appliesLifecycle()) {
            var lifecycle = new LifecycleWorker(metadata, storage, ids, background, settings.lifecycleDay());
            repeat("apply lifecycle rules", lifecycle.period(), lifecycle::run);
        }
    }

    /** Starts the tasks of the {@link BackgroundMover}. */
    public void startMoves(RadosStore store, LongSupplier requests) {
        var mover = new BackgroundMover(
                metadata, storage, ids, background, store, requests, BackgroundMover.UPLOAD_WAIT, () -> closed);
        repeat(BackgroundMover.SWITCH, BackgroundMover.PERIOD, mover::switchPools);
        repeat(BackgroundMover.MOVE, BackgroundMover.PERIOD, mover::moveToLayout);
        repeat(BackgroundMover.RETURN, BackgroundMover.PERIOD, mover::emptyHandoffPool);
    }

    /** Keeps this gateway in a role while it can do the role's work. A failure only makes it do more of that work. */
    private void attend(Role role, BooleanSupplier isAble) {
        Runnable later = () -> {
            if (!closed) { // The reactor may have stopped, too.
                reactor.schedule(WorkDivision.PERIOD, () -> attend(role, isAble));
            }
        };
        if (!closed && isAble.getAsBoolean()) {
            background.start(
                    "find the other gateways", () -> metadata.division().attend(role), later);
        } else {
            metadata.division().leave(role);
            later.run();
        }
    }

    private void maintainPacks(GatewaySettings settings) {
        var packs = new PackMaintenance(metadata.buckets(), storage, ids, settings.packs());
        Duration period = Collections.min(List.of(settings.packs().lease(), settings.garbagePeriod()));
        repeat("compact packs", period, settings.collectsGarbage() ? packs::run : packs::sweepMarks);
        repeat("scrub the journals of bucket indexes", period, new JournalScrub(metadata, storage, ids)::run);
    }

    /** Repeats a task, with a pause before its first run and after the end of each. */
    void repeat(String name, Duration pause, Supplier<CompletableFuture<?>> task) {
        Runnable again = () -> {
            if (!closed) {
                repeat(name, pause, task);
            }
        };
        timers.put(name, reactor.schedule(pause, () -> background.startRecurring(name, task, again)));
    }

    Set<String> names() {
        return Set.copyOf(timers.keySet());
    }

    @Override
    public void close() {
        closed = true;
        timers.values().forEach(Reactor.Timer::cancel);
    }
}
