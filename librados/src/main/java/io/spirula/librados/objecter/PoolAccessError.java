package io.spirula.librados.objecter;

import io.spirula.common.monclient.MonClientException;

/** The reason why the newest OSD map allows no request to a pool. */
record PoolAccessError(int errno, String reason) {
    MonClientException exception() {
        return new MonClientException(errno, reason);
    }
}
