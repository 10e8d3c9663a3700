package io.spirula.rgw.s3;

import io.spirula.common.http.message.Response;
import io.spirula.common.metrics.Counter;
import io.spirula.common.metrics.LatencyCounter;
import io.spirula.common.metrics.PerfCounters;
import io.spirula.common.metrics.PerfCounters.Description;
import io.spirula.common.stream.ByteSource;
import java.util.function.LongSupplier;

/** The performance counters of a gateway's requests. Names and descriptions are those of rgw/rgw_perf_counters.cc. */
final class RequestCounters {
    private static final int FIRST_ERROR = 400;

    private final PerfCounters group = new PerfCounters("rgw");
    private final Counter all = counter("req", "Requests");
    private final Counter failed = counter("failed_req", "Aborted requests");
    private final OperationCounters gets = new OperationCounters("get", "Gets", "Get");
    private final OperationCounters puts = new OperationCounters("put", "Puts", "Put");

    /** The counters of successful requests that read or write objects. */
    private final class OperationCounters {
        private final Counter count;
        private final Counter bytes;
        private final LatencyCounter latency;

        OperationCounters(String name, String several, String one) {
            count = counter(name, several);
            bytes = group.counter(
                    name + "_b", new Description("Size of " + name + "s", "", PerfCounters.SHOWN, "bytes"));
            latency = group.latency(name + "_initial_lat", Description.shown(one + " latency", "", PerfCounters.SHOWN));
        }

        void add(long size, long nanos) {
            count.increment();
            bytes.add(size);
            latency.add(nanos);
        }
    }

    /**
     * Creates the counters.
     *
     * @param backgroundFailures the number of failed background tasks, a counter that upstream Ceph lacks
     */
    RequestCounters(LongSupplier backgroundFailures) {
        group.total(
                "background_failures",
                Description.shown("Failures of background tasks", "", PerfCounters.SHOWN),
                backgroundFailures);
    }

    private Counter counter(String name, String text) {
        return group.counter(name, Description.shown(text, "", PerfCounters.SHOWN));
    }

    PerfCounters group() {
        return group;
    }

    /**
     * Counts a request whose response is about to be sent.
     *
     * @param category the operation's name in the usage log, such as {@code get_obj}
     * @param received the size of the request's body
     */
    synchronized void add(String category, long received, Response response, long nanos) {
        all.increment();
        if (response.status() >= FIRST_ERROR) {
            failed.increment();
            return;
        }
        switch (category) {
            case "get_obj" -> gets.add(response.body() == ByteSource.EMPTY ? 0 : Math.max(0, response.length()), nanos);
            case "put_obj", "post_obj" -> puts.add(received, nanos);
            default -> {}
        }
    }
}
