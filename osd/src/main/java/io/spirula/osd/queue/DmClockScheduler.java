package io.spirula.osd.queue;

import io.spirula.common.command.Json;
import io.spirula.osd.queue.OpQueueSettings.MClockShare;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Schedules work by the dmclock algorithm. Every owner in a class is a flow, whose next work item has a reservation
 * tag, a limit tag and a proportional (weight) tag. Items with a due reservation go first. Then come, by weight, the
 * items within their limit; they do not count against the reservation. An idle flow accumulates no credit.
 *
 * <p>Source: the mClock paper; in Ceph the dmclock library, as osd/scheduler/mClockScheduler uses it.
 */
final class DmClockScheduler implements WorkScheduler {
    private static final double SECOND = 1e9;
    /** The number of flows above which idle flows are forgotten, if they would start again with the same tags. */
    private static final int MANY = 64;

    private record WorkClassAndOwner(WorkClass kind, long owner) {}

    private record QueuedItem(WorkItem work, long arrivedNanos) {}

    private static final class ClientQueueWithTags {
        private final WorkClass kind;
        private final ArrayDeque<QueuedItem> queue = new ArrayDeque<>();
        /** The dmclock tags (reservation, limit, proportion) of the flow's last dequeued item and of its next one. */
        private double lastReserved = Double.NEGATIVE_INFINITY;

        private double lastLimited = Double.NEGATIVE_INFINITY;
        private double lastPlace;
        private double reserved;
        private double limited;
        private double place;

        ClientQueueWithTags(WorkClass kind) {
            this.kind = kind;
        }
    }

    private final Map<WorkClassAndOwner, ClientQueueWithTags> flows = new LinkedHashMap<>();
    private OpQueueSettings settings;
    /** The virtual time of the proportional tags, at which an idle flow resumes. */
    private double place;

    private int size;

    DmClockScheduler(OpQueueSettings settings) {
        this.settings = settings;
    }

    @Override
    public void add(WorkItem work, long nowNanos) {
        if (flows.size() >= MANY) {
            flows.values()
                    .removeIf(f -> f.queue.isEmpty()
                            && f.lastReserved <= nowNanos
                            && f.lastLimited <= nowNanos
                            && f.lastPlace <= place);
        }
        ClientQueueWithTags flow = flows.computeIfAbsent(
                new WorkClassAndOwner(work.kind(), work.owner()), id -> new ClientQueueWithTags(id.kind));
        flow.queue.addLast(new QueuedItem(work, nowNanos));
        size++;
        if (flow.queue.size() == 1) {
            flow.lastPlace = Math.max(flow.lastPlace, place);
            tag(flow);
        }
    }

    /** Computes the reservation, limit and proportional tags of the flow's next work item. */
    private void tag(ClientQueueWithTags flow) {
        QueuedItem head = flow.queue.getFirst();
        MClockShare share = settings.share(flow.kind);
        double cost = settings.operations(head.work);
        flow.reserved = share.reservation() <= 0
                ? Double.POSITIVE_INFINITY
                : Math.max((double) head.arrivedNanos, flow.lastReserved + cost * SECOND / share.reservation());
        flow.limited = share.limit() <= 0
                ? Double.NEGATIVE_INFINITY
                : Math.max((double) head.arrivedNanos, flow.lastLimited + cost * SECOND / share.limit());
        flow.place = flow.lastPlace + cost / Math.max(share.weight(), 1e-9);
    }

    @Override
    public @Nullable WorkItem next(long nowNanos) {
        ClientQueueWithTags due = null;
        ClientQueueWithTags first = null;
        for (ClientQueueWithTags flow : flows.values()) {
            if (flow.queue.isEmpty()) {
                continue;
            }
            if (flow.reserved <= nowNanos && (due == null || flow.reserved < due.reserved)) {
                due = flow;
            }
            if (flow.limited <= nowNanos && (first == null || flow.place < first.place)) {
                first = flow;
            }
        }
        if (due != null) {
            due.lastReserved = due.reserved;
            return take(due);
        }
        return first == null ? null : take(first);
    }

    private WorkItem take(ClientQueueWithTags flow) {
        place = Math.max(place, flow.lastPlace);
        flow.lastPlace = flow.place;
        flow.lastLimited = flow.limited;
        WorkItem work = flow.queue.removeFirst().work;
        size--;
        if (!flow.queue.isEmpty()) {
            tag(flow);
        }
        return work;
    }

    @Override
    public long nextNanos() {
        double soonest = Double.POSITIVE_INFINITY;
        for (ClientQueueWithTags flow : flows.values()) {
            if (!flow.queue.isEmpty()) {
                soonest = Math.min(soonest, Math.min(flow.reserved, flow.limited));
            }
        }
        return (long) Math.ceil(soonest);
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public void configure(OpQueueSettings changed) {
        settings = changed;
        for (ClientQueueWithTags flow : flows.values()) {
            if (!flow.queue.isEmpty()) {
                tag(flow);
            }
        }
    }

    @Override
    public void forEach(Consumer<WorkItem> visitor) {
        flows.values().forEach(flow -> flow.queue.forEach(queued -> visitor.accept(queued.work)));
    }

    @Override
    public Json dump() {
        List<Object> all = new ArrayList<>();
        flows.forEach((id, flow) -> {
            if (!flow.queue.isEmpty()) {
                all.add(Json.object()
                        .put("class", id.kind.cephName())
                        .put("owner", id.owner)
                        .put("size", flow.queue.size()));
            }
        });
        return Json.object().put("immediate", 0).put("scheduler", all);
    }
}
