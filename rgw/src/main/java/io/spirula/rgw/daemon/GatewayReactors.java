package io.spirula.rgw.daemon;

import io.spirula.common.config.Config;
import io.spirula.common.daemon.DaemonOwner;
import io.spirula.common.msgr.netty.NettyReactor;
import java.util.ArrayList;
import java.util.List;

/** The reactors of a gateway. The first is the main one. */
final class GatewayReactors {
    private final DaemonOwner program;
    private final Config config;
    private final List<NettyReactor> reactors = new ArrayList<>();

    GatewayReactors(DaemonOwner program, Config config) {
        this.program = program;
        this.config = config;
    }

    NettyReactor add() {
        reactors.add(program.startReactor(reactors.isEmpty() ? "rgw" : "rgw" + reactors.size()));
        return reactors.getLast();
    }

    /** Returns the number of reactors that the options, the processors and the heap call for. */
    int wanted() {
        return GatewaySettings.reactors(config, Runtime.getRuntime().availableProcessors(), program.heapBytes());
    }

    NettyReactor main() {
        return reactors.getFirst();
    }

    /** Waits until the gateway is told to stop, or has failed. */
    void awaitStop() throws InterruptedException {
        program.awaitStop(config, reactors.toArray(NettyReactor[]::new));
    }

    void close() {
        reactors.forEach(NettyReactor::close);
    }
}
