package io.spirula.osd.daemon;

import io.spirula.common.message.mon.OsdMapMessage;
import io.spirula.common.message.op.ObjectOpResult;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.metrics.Counter;
import io.spirula.common.metrics.LatencyCounter;
import io.spirula.common.metrics.PerfCounters;
import io.spirula.common.metrics.PerfCounters.Description;
import io.spirula.osd.client.ClientOp;
import io.spirula.osd.pg.PgRegistry;
import io.spirula.osd.pg.PlacementGroup;
import io.spirula.osd.recovery.RecoveryThrottle;
import io.spirula.osd.store.ObjectStore;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * An OSD's performance counters. Names, types and descriptions are those of osd/osd_perf_counters.cc, as far as they
 * apply here.
 */
final class OsdMetrics {
    private final PerfCounters counters = new PerfCounters("osd");
    private final OpCounters all;
    private final OpCounters reads;
    private final OpCounters writes;
    private final OpCounters both;
    private final LatencyCounter processing;
    private final LatencyCounter queueing;
    private final Counter subops;
    private final Counter subopBytes;
    private final LatencyCounter subopLatency;
    private final Counter subopWrites;
    private final Counter subopWriteBytes;
    private final LatencyCounter subopWriteLatency;
    private final Counter mapMessages;
    private final Counter mapEpochs;
    private final Counter mapEpochsKnown;

    /** The performance counters of one kind of client operation, such as reads or writes. */
    private record OpCounters(Counter count, Counter in, Counter out, LatencyCounter latency) {
        void add(long bytesIn, long bytesOut, long nanos) {
            count.increment();
            in.add(bytesIn);
            out.add(bytesOut);
            latency.add(nanos);
        }
    }

    OsdMetrics(PgRegistry addPgGauges, ObjectStore store, IntSupplier heartbeatPeers, RecoveryThrottle recovery) {
        counters.gauge(
                "op_wip",
                Description.shown("Replication operations currently being processed (primary)", "", PerfCounters.SHOWN),
                () -> addPgGauges.all().stream()
                        .mapToLong(pg -> pg.ops().held())
                        .sum());
        all = new OpCounters(
                counters.counter("op", Description.shown("Client operations", "ops", 10)),
                counters.counter(
                        "op_in_bytes", new Description("Client operations total write size", "wr", 8, "bytes")),
                counters.counter(
                        "op_out_bytes", new Description("Client operations total read size", "rd", 8, "bytes")),
                counters.latency(
                        "op_latency",
                        Description.shown("Latency of client operations (including queue time)", "l", 9)));
        processing = counters.latency(
                "op_process_latency", Description.of("Latency of client operations (excluding queue time)"));
        queueing = counters.latency(
                "op_before_dequeue_op_lat",
                Description.of("Latency of IO before calling dequeue_op(already dequeued and get PG lock)"));
        reads = kind("op_r", "read");
        writes = kind("op_w", "write");
        both = kind("op_rw", "read-modify-write");
        subops = counters.counter("subop", Description.of("Suboperations"));
        subopBytes = counters.counter("subop_in_bytes", Description.bytes("Suboperations total size"));
        subopLatency = counters.latency("subop_latency", Description.of("Suboperations latency"));
        subopWrites = counters.counter("subop_w", Description.of("Replicated writes"));
        subopWriteBytes = counters.counter("subop_w_in_bytes", Description.bytes("Replicated written data size"));
        subopWriteLatency = counters.latency("subop_w_latency", Description.of("Replicated writes latency"));
        counters.total("recovery_ops", Description.shown("Started recovery operations", "rop", 8), recovery::started);
        addPgGauges(addPgGauges);
        counters.gauge(
                "heartbeat_to_peers", Description.of("Heartbeat (ping) peers we send to"), heartbeatPeers::getAsInt);
        mapMessages = counters.counter("map_messages", Description.of("OSD map messages"));
        mapEpochs = counters.counter("map_message_epochs", Description.of("OSD map epochs"));
        mapEpochsKnown = counters.counter("map_message_epoch_dups", Description.of("OSD map duplicates"));
        space(store::usage);
    }

    private OpCounters kind(String name, String words) {
        String text = "Client " + words + " operations";
        String latency = "Latency of " + words + " operation (including queue time)";
        int shown = PerfCounters.SHOWN;
        return new OpCounters(
                counters.counter(name, Description.shown(text, "", shown)),
                counters.counter(name + "_in_bytes", new Description(text + " write in", "", shown, "bytes")),
                counters.counter(name + "_out_bytes", new Description(text + " read out", "", shown, "bytes")),
                counters.latency(name + "_latency", Description.shown(latency, "", shown)));
    }

    private void addPgGauges(PgRegistry pgs) {
        counters.gauge(
                "numpg",
                Description.shown("Placement groups", "pgs", PerfCounters.SHOWN),
                () -> pgs.all().size());
        counters.gauge(
                "numpg_primary",
                Description.of("Placement groups for which this osd is primary"),
                () -> pgs.all().stream().filter(PlacementGroup::isPrimary).count());
        counters.gauge(
                "numpg_replica",
                Description.of("Placement groups for which this osd is replica"),
                () -> pgs.all().stream().filter(pg -> !pg.isPrimary()).count());
    }

    private void space(Supplier<ObjectStore.DiskSpaceUsage> usage) {
        counters.gauge(
                "stat_bytes",
                new Description("OSD size", "size", 8, "bytes"),
                () -> usage.get().totalBytes());
        counters.gauge("stat_bytes_used", new Description("Used space", "used", 8, "bytes"), () -> {
            ObjectStore.DiskSpaceUsage now = usage.get();
            return now.totalBytes() - now.availableBytes();
        });
        counters.gauge(
                "stat_bytes_avail",
                Description.bytes("Available space"),
                () -> usage.get().availableBytes());
    }

    PerfCounters counters() {
        return counters;
    }

    void answered(ClientOp op, OsdOpReply reply, long nanos) {
        long in = op.inputBytes();
        long out = 0;
        for (ObjectOpResult one : reply.ops()) {
            out += one.output().size();
        }
        all.add(in, out, nanos);
        long queued = op.timeline().nanosUntil("reached_pg");
        queueing.add(queued);
        processing.add(nanos - queued);
        if (op.writes()) {
            (op.reads() ? both : writes).add(in, out, nanos);
        } else if (op.reads()) {
            reads.add(in, out, nanos);
        }
    }

    void replicated(long bytes, long nanos) {
        subops.increment();
        subopBytes.add(bytes);
        subopLatency.add(nanos);
        subopWrites.increment();
        subopWriteBytes.add(bytes);
        subopWriteLatency.add(nanos);
    }

    /**
     * Counts an OSD map message, and its new and duplicate epochs.
     *
     * @param known the newest epoch that this OSD had before
     */
    void maps(OsdMapMessage message, int known) {
        mapMessages.increment();
        message.incrementals().keySet().forEach(epoch -> (epoch > known ? mapEpochs : mapEpochsKnown).increment());
        message.fulls().keySet().forEach(epoch -> (epoch > known ? mapEpochs : mapEpochsKnown).increment());
    }
}
