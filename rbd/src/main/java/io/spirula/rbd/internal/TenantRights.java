package io.spirula.rbd.internal;

import io.spirula.librados.IoCtx;

/** Tells the manager what the clients for whom it works could do themselves. Any thread may ask. */
@FunctionalInterface
public interface TenantRights {
    /** Returns whether each client that may write in one pool and namespace may also read and write in another. */
    boolean mayUse(IoCtx headers, IoCtx data);
}
