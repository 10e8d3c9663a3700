package io.spirula.librados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.types.ObjectId;
import java.time.Duration;

/**
 * The settings of an {@link IoCtx}, which apply to all its operations.
 *
 * @param locatorKey the key that places the objects; empty to place them by name
 * @param snapshot the snapshot that is read, or {@link ObjectId#HEAD}
 * @param snapContext the self-managed snapshots for which writes preserve the old data
 */
record IoCtxSettings(Bytes namespace, Bytes locatorKey, Duration timeout, long snapshot, SnapContext snapContext) {
    static IoCtxSettings of(Duration timeout) {
        return new IoCtxSettings(Bytes.EMPTY, Bytes.EMPTY, timeout, ObjectId.HEAD, SnapContext.EMPTY);
    }

    IoCtxSettings withNamespace(Bytes other) {
        return new IoCtxSettings(other, locatorKey, timeout, snapshot, snapContext);
    }

    IoCtxSettings withLocatorKey(Bytes other) {
        return new IoCtxSettings(namespace, other, timeout, snapshot, snapContext);
    }

    IoCtxSettings withTimeout(Duration other) {
        return new IoCtxSettings(namespace, locatorKey, other, snapshot, snapContext);
    }

    IoCtxSettings atSnapshot(long other) {
        return new IoCtxSettings(namespace, locatorKey, timeout, other, snapContext);
    }

    IoCtxSettings withSnapContext(SnapContext other) {
        return new IoCtxSettings(namespace, locatorKey, timeout, snapshot, other);
    }
}
