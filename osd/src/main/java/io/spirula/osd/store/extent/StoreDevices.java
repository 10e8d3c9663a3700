package io.spirula.osd.store.extent;

import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.BlockFile;
import io.spirula.osd.store.journal.JournalFiles;
import io.spirula.osd.store.kv.KeyValueDatabase;
import org.jspecify.annotations.Nullable;

/** The devices on which an {@link ExtentStore} lives: real ones, or simulated ones. The store closes them. */
public interface StoreDevices extends AutoCloseable {
    KeyValueDatabase database();

    /** Returns the device for the data of objects. */
    BlockFile data();

    /**
     * Returns the number of allocatable blocks of the data device. Sparse files report twice their capacity, so that
     * neither fragmentation nor a discard in progress blocks a write.
     */
    long blocks();

    /** Returns the number of reference count pages in one allocator region. It must never change for a store. */
    int regionPages();

    JournalFiles journal();

    /**
     * Returns a random identifier for journal records. Clients must not be able to guess it, or their data could be
     * mistaken for a record.
     */
    long newIdentifier();

    /**
     * Measures the store's used and available disk space, and maintains the reserve that lets a full store start,
     * delete and compact. May block on the disks. Only one thread at a time may call this.
     *
     * @throws StoreException if the space cannot be measured
     */
    SpaceUsage measure();

    @Override
    void close();

    /**
     * The space of a store in bytes.
     *
     * @param dataCapacity the space that the data may take, including the space that it takes now, and without the
     *     reserve
     * @param files the state of the data's files, or null if the data has a device of its own
     * @param metadata the space that database and journal take
     * @param metadataAvailable the further space that they may take, or -1 if they share the data's space
     */
    record SpaceUsage(long dataCapacity, @Nullable DataFileSpace files, long metadata, long metadataAvailable) {}

    /**
     * The space of data files in bytes.
     *
     * @param length the position up to which the files may have space in their file system
     * @param allocated the space that they take there, which includes free blocks that were not discarded
     * @param usable the free space of the file system that they can take without harm to the database
     */
    record DataFileSpace(long length, long allocated, long usable) {}
}
