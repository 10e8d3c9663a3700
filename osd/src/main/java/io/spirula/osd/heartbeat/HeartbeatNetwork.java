package io.spirula.osd.heartbeat;

/** The networks on which heartbeats are sent: the cluster network and the public one. */
public enum HeartbeatNetwork {
    BACK,
    FRONT
}
