package io.spirula.mds.rank;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.mds.state.DamageTable;
import io.spirula.mds.state.SubtreeMap;
import io.spirula.mds.store.Journal;
import io.spirula.mds.store.OmapTable;
import java.util.Map;

/** A durable flag that a repair has inodes left to restore. Without it, the tree might look intact after a failover. */
final class UnfinishedRepairFlag {
    private static final Bytes KEY = Bytes.of("unfinished_repair");

    private final SubtreeMap subtrees;
    private final DamageTable damage;
    private final Journal journal;
    private boolean isSet;

    UnfinishedRepairFlag(SubtreeMap subtrees, DamageTable damage, Journal journal) {
        this.subtrees = subtrees;
        this.damage = damage;
        this.journal = journal;
    }

    void load(Map<Bytes, Bytes> globals) {
        isSet = subtrees.self == 0 && globals.containsKey(KEY);
        report();
    }

    boolean isSet() {
        return isSet;
    }

    /** Sets or clears the flag in the open journal batch. */
    void set(boolean value) {
        isSet = value;
        if (value) {
            journal.put(OmapTable.GLOBALS, KEY, Bytes.EMPTY);
        } else {
            journal.remove(OmapTable.GLOBALS, KEY);
        }
    }

    /** Adds the unfinished repair to the damage table, as damage of the root, if the flag is set. */
    void report() {
        if (isSet) {
            damage.report(FilePath.ROOT_INO, DamageTable.Kind.DIRECTORY, "a repair is unfinished: run it again");
        }
    }
}
