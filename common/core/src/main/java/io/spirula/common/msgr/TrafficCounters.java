package io.spirula.common.msgr;

import io.spirula.common.message.Payload;
import io.spirula.common.metrics.Counter;
import io.spirula.common.metrics.PerfCounters;
import io.spirula.common.metrics.PerfCounters.Description;

/**
 * Performance counters for the traffic of one reactor's messengers. Bytes are those of messages without the frames
 * around them. Names, types and descriptions are those of Ceph's msg/async/Stack.h.
 */
public final class TrafficCounters {
    private final PerfCounters perfCounters = new PerfCounters("AsyncMessenger::Worker-0");
    private final Counter receivedMessages =
            perfCounters.counter("msgr_recv_messages", Description.of("Network received messages"));
    private final Counter sentMessages =
            perfCounters.counter("msgr_send_messages", Description.of("Network sent messages"));
    private final Counter receivedBytes =
            perfCounters.counter("msgr_recv_bytes", Description.bytes("Network received bytes"));
    private final Counter sentBytes = perfCounters.counter("msgr_send_bytes", Description.bytes("Network sent bytes"));
    private final Counter connections =
            perfCounters.counter("msgr_created_connections", Description.of("Created connection number"));
    private long active;

    public TrafficCounters() {
        perfCounters.gauge("msgr_active_connections", Description.of("Active connection number"), () -> active);
    }

    public PerfCounters perfCounters() {
        return perfCounters;
    }

    void sent(Payload payload) {
        sentMessages.increment();
        sentBytes.add(payload.size());
    }

    void received(Payload payload) {
        receivedMessages.increment();
        receivedBytes.add(payload.size());
    }

    void connected() {
        connections.increment();
        active++;
    }

    void closed() {
        active--;
    }
}
