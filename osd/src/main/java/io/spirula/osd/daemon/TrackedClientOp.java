package io.spirula.osd.daemon;

import io.spirula.common.command.Json;
import io.spirula.common.optracker.OpTimeline;
import io.spirula.common.optracker.TrackedOp;
import io.spirula.osd.client.ClientOp;
import java.util.List;

/** Adapts a client's request for {@code dump_ops_in_flight} and the op history. */
record TrackedClientOp(ClientOp op) implements TrackedOp {
    private record ClientOpDescription(
            String description, String client, String address, long tid, ClientOp.Stage stage)
            implements OpDescription {
        @Override
        public Json typeData(boolean finished, List<Object> events) {
            return Json.object()
                    .put("flag_point", (finished ? ClientOp.Stage.COMMIT_SENT : stage).cephName())
                    .put(
                            "client_info",
                            Json.object()
                                    .put("client", client)
                                    .put("client_addr", address)
                                    .put("tid", tid))
                    .put("events", events);
        }
    }

    @Override
    public OpTimeline timeline() {
        return op.timeline();
    }

    @Override
    public OpDescription about() {
        return new ClientOpDescription(
                op.describe(),
                op.reqid().name().toString(),
                op.address().toString(),
                op.message().tid(),
                op.stage());
    }
}
