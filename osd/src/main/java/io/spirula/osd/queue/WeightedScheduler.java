package io.spirula.osd.queue;

import io.spirula.common.command.Json;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Schedules work by weights: classes get bytes in proportion to their weights, and owners within a class are served
 * round-robin. Each class has a virtual clock that runs slower the greater its weight is, and the class with the
 * earliest clock is next. An idle class accumulates no credit. Ceph's WeightedPriorityQueue picks at random; this
 * scheduler is deterministic and fair over short periods, too.
 */
final class WeightedScheduler implements WorkScheduler {
    /** The fixed cost of a work item, in bytes, which is added to its size. */
    private static final long BASE_COST = 4096;

    /** The queued work of one {@link WorkClass}. */
    private static final class ClassQueue {
        private final WorkClass kind;

        /** The queued work by key and then by owner, both in round-robin order. */
        private final LinkedHashMap<Object, LinkedHashMap<Long, ArrayDeque<WorkItem>>> turns = new LinkedHashMap<>();

        private double clock;

        ClassQueue(WorkClass kind) {
            this.kind = kind;
        }

        boolean isEmpty() {
            return turns.isEmpty();
        }

        void add(WorkItem work) {
            turns.computeIfAbsent(work.key(), _ -> new LinkedHashMap<>())
                    .computeIfAbsent(work.owner(), _ -> new ArrayDeque<>())
                    .addLast(work);
        }

        WorkItem take() {
            var key = turns.pollFirstEntry();
            var owner = key.getValue().pollFirstEntry();
            WorkItem work = owner.getValue().removeFirst();
            if (!owner.getValue().isEmpty()) {
                key.getValue().put(owner.getKey(), owner.getValue());
            }
            if (!key.getValue().isEmpty()) {
                turns.put(key.getKey(), key.getValue());
            }
            return work;
        }

        List<ArrayDeque<WorkItem>> queues() {
            return turns.values().stream()
                    .flatMap(owners -> owners.values().stream())
                    .toList();
        }
    }

    private final EnumMap<WorkClass, ClassQueue> levels = new EnumMap<>(WorkClass.class);
    private OpQueueSettings settings;
    private double now;
    private int size;

    WeightedScheduler(OpQueueSettings settings) {
        this.settings = settings;
        for (WorkClass kind : WorkClass.values()) {
            levels.put(kind, new ClassQueue(kind));
        }
    }

    private ClassQueue level(WorkClass kind) {
        return Objects.requireNonNull(levels.get(kind));
    }

    @Override
    public void add(WorkItem work, long nowNanos) {
        ClassQueue level = level(work.kind());
        if (level.isEmpty()) {
            level.clock = Math.max(level.clock, now);
        }
        level.add(work);
        size++;
    }

    @Override
    public @Nullable WorkItem next(long nowNanos) {
        ClassQueue best = null;
        for (ClassQueue level : levels.values()) {
            if (!level.isEmpty() && (best == null || goesBefore(level, best))) {
                best = level;
            }
        }
        if (best == null) {
            return null;
        }
        WorkItem work = best.take();
        size--;
        if (!isStrict(best)) {
            now = Math.max(now, best.clock);
            best.clock += (double) (BASE_COST + work.bytes()) / settings.weight(best.kind);
        }
        return work;
    }

    private boolean isStrict(ClassQueue level) {
        return settings.weight(level.kind) >= settings.strictFrom();
    }

    private boolean goesBefore(ClassQueue a, ClassQueue b) {
        if (isStrict(a) || isStrict(b)) {
            return settings.weight(a.kind) > settings.weight(b.kind);
        }
        return a.clock < b.clock || a.clock == b.clock && settings.weight(a.kind) > settings.weight(b.kind);
    }

    @Override
    public long nextNanos() {
        throw new IllegalStateException("the weighted scheduler never delays work");
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public void configure(OpQueueSettings changed) {
        settings = changed;
    }

    @Override
    public void forEach(Consumer<WorkItem> visitor) {
        levels.values().forEach(level -> level.queues().forEach(theirs -> theirs.forEach(visitor)));
    }

    @Override
    public Json dump() {
        List<Object> strict = new ArrayList<>();
        List<Object> weighted = new ArrayList<>();
        for (ClassQueue level : levels.values()) {
            if (!level.isEmpty()) {
                int waiting = level.queues().stream().mapToInt(ArrayDeque::size).sum();
                (isStrict(level) ? strict : weighted)
                        .add(Json.object()
                                .put("class", level.kind.cephName())
                                .put("priority", settings.weight(level.kind))
                                .put("num_subqueues", level.queues().size())
                                .put("size", waiting));
            }
        }
        return Json.object().put("high_queues", strict).put("queues", weighted);
    }
}
