package io.spirula.rgw.daemon;

import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.rgw.store.GatewayStore;

/** One of a gateway's reactors, with a driver for the gateway's store that completes its futures there. */
public record GatewayReactor(NettyReactor reactor, GatewayStore store) {}
