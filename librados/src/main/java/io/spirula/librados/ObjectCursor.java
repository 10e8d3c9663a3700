package io.spirula.librados;

import io.spirula.common.types.ObjectId;

/** A position in a pool's listing. Objects are listed in hash order, not in name order. */
public final class ObjectCursor {
    public static final ObjectCursor START = new ObjectCursor(ObjectId.MIN);

    final ObjectId position;

    ObjectCursor(ObjectId position) {
        this.position = position;
    }

    /** Returns whether the listing ends here. */
    public boolean isEnd() {
        return position.max();
    }
}
