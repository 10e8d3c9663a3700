package io.spirula.osd.store.rocks;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import java.util.ArrayList;
import java.util.List;

/** Reads the data of objects in stores that complete reads synchronously. */
public final class ObjectContents {
    private ObjectContents() {}

    /** Returns an object's data. Throws StoreException if it cannot be read. */
    public static Bytes of(ObjectStore store, CollectionId collection, ObjectId object) {
        List<Bytes> got = new ArrayList<>();
        store.read(collection, object, 0, 0, new ObjectStore.ReadCallback() {
            @Override
            public void done(Bytes data) {
                got.add(data);
            }

            @Override
            public void failed(StoreException why) {
                throw why;
            }
        });
        return got.getFirst();
    }
}
