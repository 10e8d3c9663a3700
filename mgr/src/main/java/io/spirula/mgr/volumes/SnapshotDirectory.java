package io.spirula.mgr.volumes;

import java.util.SortedMap;

/**
 * The snapshots of one CephFS directory, as a schedule uses them. The methods block, and throw {@code CommandException}
 * with the errno of the metadata server.
 */
public interface SnapshotDirectory {
    /** Returns the names of the directory's own snapshots, and for each whether {@link #create} has made it. */
    SortedMap<String, Boolean> list();

    /** Takes a snapshot, and marks it as made by a schedule. */
    void create(String name);

    /** Removes a snapshot. Returns false if it is gone already, or if a clone still needs it. */
    boolean remove(String name);
}
