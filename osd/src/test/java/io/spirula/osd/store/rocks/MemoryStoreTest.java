package io.spirula.osd.store.rocks;

import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.memory.MemoryStore;

class MemoryStoreTest extends ObjectStoreContract {
    private final MemoryStore.CommittedContents disk = new MemoryStore.CommittedContents();

    @Override
    ObjectStore open() {
        return new MemoryStore(disk, reactor::execute);
    }

    @Override
    void crash(ObjectStore crashed) {}
}
