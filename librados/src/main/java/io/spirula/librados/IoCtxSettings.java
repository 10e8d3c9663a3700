package io.spirula.librados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.types.ObjectId;
import io.spirula.librados.call.ArgumentChecks;
import java.time.Duration;
import java.util.Objects;

/**
 * The settings of an {@link IoCtx}, which apply to all its operations.
 *
 * @param locatorKey the key that places the objects; empty to place them by name
 * @param snapshot the snapshot that is read, or {@link ObjectId#HEAD}
 * @param snapContext the self-managed snapshots for which writes preserve the old data
 * @param fullTry whether writes are sent to a full pool instead of waiting for space
 */
record IoCtxSettings(
        Bytes namespace,
        Bytes locatorKey,
        Duration timeout,
        long snapshot,
        SnapContext snapContext,
        ReadPolicy readPolicy,
        boolean fullTry) {
    IoCtxSettings {
        Objects.requireNonNull(namespace, "namespace");
        Objects.requireNonNull(locatorKey, "locatorKey");
        Objects.requireNonNull(readPolicy, "readPolicy");
        timeout = ArgumentChecks.timeout(timeout);
    }

    static IoCtxSettings of(Duration timeout) {
        return new IoCtxSettings(
                Bytes.EMPTY, Bytes.EMPTY, timeout, ObjectId.HEAD, SnapContext.EMPTY, ReadPolicy.PRIMARY, false);
    }

    IoCtxSettings withNamespace(Bytes other) {
        return new IoCtxSettings(other, locatorKey, timeout, snapshot, snapContext, readPolicy, fullTry);
    }

    IoCtxSettings withLocatorKey(Bytes other) {
        return new IoCtxSettings(namespace, other, timeout, snapshot, snapContext, readPolicy, fullTry);
    }

    IoCtxSettings withTimeout(Duration other) {
        return new IoCtxSettings(namespace, locatorKey, other, snapshot, snapContext, readPolicy, fullTry);
    }

    IoCtxSettings atSnapshot(long other) {
        return new IoCtxSettings(namespace, locatorKey, timeout, other, snapContext, readPolicy, fullTry);
    }

    IoCtxSettings withSnapContext(SnapContext other) {
        return new IoCtxSettings(namespace, locatorKey, timeout, snapshot, other, readPolicy, fullTry);
    }

    IoCtxSettings withReadPolicy(ReadPolicy other) {
        return new IoCtxSettings(namespace, locatorKey, timeout, snapshot, snapContext, other, fullTry);
    }

    IoCtxSettings withFullTry() {
        return new IoCtxSettings(namespace, locatorKey, timeout, snapshot, snapContext, readPolicy, true);
    }
}
