package io.spirula.osd.pg;

import io.spirula.osd.client.ClientOp;
import io.spirula.osd.queue.WorkClass;
import io.spirula.osd.queue.WorkItem;

/** A client's request in the op queue. Clients have equal shares, and each client's requests keep their order. */
public record QueuedClientOp(ClientOp op, PgRegistry pgs) implements WorkItem {
    @Override
    public WorkClass kind() {
        return WorkClass.CLIENT;
    }

    @Override
    public long owner() {
        return op.connection().peerId().number();
    }

    @Override
    public Object key() {
        return op.user();
    }

    @Override
    public long bytes() {
        return (long) op.inputBytes() + op.replyBytes();
    }

    @Override
    public void run() {
        pgs.handle(op);
    }
}
