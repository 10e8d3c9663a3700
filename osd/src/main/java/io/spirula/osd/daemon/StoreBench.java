package io.spirula.osd.daemon;

import static io.spirula.common.config.OsdConf.OSD_BENCH_DURATION;
import static io.spirula.common.config.OsdConf.OSD_BENCH_LARGE_SIZE_MAX_THROUGHPUT;
import static io.spirula.common.config.OsdConf.OSD_BENCH_MAX_BLOCK_SIZE;
import static io.spirula.common.config.OsdConf.OSD_BENCH_SMALL_SIZE_MAX_IOPS;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.config.Config;
import io.spirula.common.config.Setting;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.format.NumberFormats;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.pg.OsdServicesForPg;
import io.spirula.osd.pgcore.OsdFullState;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.Transaction;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * The command {@code bench}: writes blocks to this OSD's store, without placement groups and replication, and reports
 * the duration. The written objects are removed before the reply. Objects that a crash left behind are removed before
 * the next run. Source: OSD::run_osd_bench_test.
 */
final class StoreBench {
    private static final String PREFIX = "disk_bw_test_";
    private static final long IN_FLIGHT_BYTES = 64L << 20;
    private static final int IN_FLIGHT_WRITES = 64;
    private static final int LISTED = 256;

    private final OsdServicesForPg host;
    private boolean running;

    /**
     * The workload of one {@code bench} run. Writes have the requested block size, unless objects are smaller. They go
     * to {@code objects} objects of {@code objectBytes} or, if that is 0, to one object per block.
     */
    private record Workload(long bytes, long askedBytes, int blockBytes, long objectBytes, long objects) {
        long blocks() {
            return (bytes + blockBytes - 1) / blockBytes;
        }
    }

    StoreBench(OsdServicesForPg host) {
        this.host = host;
    }

    void run(CommandInvocation call, Consumer<CommandHandlerResult> done) {
        Workload load;
        try {
            load = load(call);
        } catch (CommandException r) {
            done.accept(CommandHandlerResult.refused(r.errno(), r.text()));
            return;
        }
        running = true;
        remove(ObjectId.MIN, () -> new Run(load, call.format(), done).begin());
    }

    private Workload load(CommandInvocation call) {
        long count = call.integer("count", 1L << 30);
        long size = call.integer("size", 4L << 20);
        long objectBytes = Math.max(0, call.integer("object_size", 0));
        long objects = Math.max(0, call.integer("object_num", 0));
        if (count < 0 || size <= 0) {
            throw new CommandException(Errno.EINVAL, "'count' and 'size' must be positive");
        }
        checkLimits(count, size, host.config());
        if (running) {
            throw new CommandException(Errno.EBUSY, "another bench is running");
        }
        if (host.fullness().compareTo(OsdFullState.FULL) >= 0) {
            throw new CommandException(Errno.ENOSPC, "the store is full");
        }
        int block = (int) (objectBytes > 0 ? Math.min(size, objectBytes) : size);
        return new Workload(count, size, block, objects > 0 ? objectBytes : 0, objectBytes > 0 ? objects : 0);
    }

    /**
     * Refuses a {@code bench} run that exceeds the limits of the osd_bench_* options, so that a benchmark cannot keep
     * the disk busy for too long.
     */
    private static void checkLimits(long count, long size, Config config) {
        long largest = config.get(OSD_BENCH_MAX_BLOCK_SIZE);
        if (size > largest) {
            throw new CommandException(
                    Errno.EINVAL,
                    "block 'size' values are capped at " + NumberFormats.bytes(largest)
                            + ". If you wish to use a higher value, please adjust 'osd_bench_max_block_size'");
        }
        long seconds = config.get(OSD_BENCH_DURATION);
        boolean small = size < 1 << 20;
        Setting<Long> option = small ? OSD_BENCH_SMALL_SIZE_MAX_IOPS : OSD_BENCH_LARGE_SIZE_MAX_THROUGHPUT;
        long rate = config.get(option);
        long most = seconds * rate * (small ? size : 1);
        if (count > most) {
            throw new CommandException(
                    Errno.EINVAL,
                    "'count' values greater than " + most + " for a block size of " + NumberFormats.bytes(size)
                            + ", assuming " + (small ? rate + " IOPS" : NumberFormats.bytes(rate) + "/s") + ", for "
                            + seconds
                            + " seconds, can cause ill effects on osd.  Please adjust '" + option
                            + "' with a higher value if you wish to use a higher 'count'.");
        }
    }

    private static ObjectId object(long number) {
        return ObjectId.head(-1, Bytes.EMPTY, Bytes.EMPTY, Bytes.of(PREFIX + number), 0);
    }

    /** Removes the benchmark's objects in batches, starting at {@code from}, then runs {@code done}. */
    private void remove(ObjectId from, Runnable done) {
        List<ObjectId> listed = host.store().list(CollectionId.META, from, ObjectId.MAX, LISTED);
        Transaction transaction = new Transaction();
        listed.stream()
                .filter(o -> o.name().utf8().startsWith(PREFIX))
                .forEach(o -> transaction.add(CollectionId.META, new ObjectChange.Remove(o)));
        Runnable next = listed.size() < LISTED ? done : () -> remove(listed.getLast(), done);
        if (transaction.isEmpty()) {
            host.reactor().execute(next);
        } else {
            host.store().submit(transaction, next);
        }
    }

    private final class Run {
        private final Workload load;
        private final Consumer<CommandHandlerResult> done;
        private final String format;
        private final Bytes block;
        private long started;
        private long submitted;
        private long written;

        Run(Workload load, String format, Consumer<CommandHandlerResult> done) {
            this.load = load;
            this.format = format;
            this.done = done;
            byte[] data = new byte[load.blockBytes()];
            Arrays.fill(data, (byte) host.random().nextInt());
            block = Bytes.wrap(data);
        }

        void begin() {
            started = host.clock().nanoTime();
            proceed();
        }

        private void proceed() {
            long most = Math.clamp(IN_FLIGHT_BYTES / load.blockBytes(), 1, IN_FLIGHT_WRITES);
            while (submitted < load.blocks() && submitted - written < most) {
                host.store().submit(write(submitted++), () -> {
                    written++;
                    proceed();
                });
            }
            if (written == load.blocks() && running) {
                long nanos = Math.max(1, host.clock().nanoTime() - started);
                running = false;
                remove(ObjectId.MIN, () -> done.accept(result(nanos / 1e9)));
            }
        }

        private Transaction write(long number) {
            boolean anywhere = load.objects() > 0;
            long object = anywhere ? host.random().nextLong(load.objects()) : number;
            long offset = anywhere
                    ? host.random().nextLong(Math.max(1, load.objectBytes() / load.blockBytes())) * load.blockBytes()
                    : 0;
            Transaction transaction = new Transaction();
            transaction.add(CollectionId.META, new ObjectChange.Write(StoreBench.object(object), offset, block));
            return transaction;
        }

        private CommandHandlerResult result(double seconds) {
            double rate = load.bytes() / seconds;
            return CommandHandlerResult.output(Json.render(
                    Json.object()
                            .put("bytes_written", load.bytes())
                            .put("blocksize", load.askedBytes())
                            .put("elapsed_sec", seconds)
                            .put("bytes_per_sec", rate)
                            .put("iops", rate / load.askedBytes()),
                    format));
        }
    }
}
