package io.spirula.common.msgr;

import java.util.function.Consumer;

/** The handler of a {@linkplain Transport#probe probe}'s TCP connection, which sends nothing and reports once. */
final class ProbeHandler implements Transport.LinkHandler {
    private final Consumer<Boolean> reached;
    private boolean hasReported;

    ProbeHandler(Consumer<Boolean> reached) {
        this.reached = reached;
    }

    @Override
    public void connected(Transport.ByteStreamConnection link) {
        link.close();
        report(true);
    }

    @Override
    public void received(Transport.ByteSource source) {}

    @Override
    public void writable() {}

    @Override
    public void closed(String reason, boolean refused) {
        report(false);
    }

    private void report(boolean isReached) {
        if (!hasReported) {
            hasReported = true;
            reached.accept(isReached);
        }
    }
}
