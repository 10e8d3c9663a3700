package io.spirula.mds.state;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.EscapedUtf8;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.message.cephfs.RecursiveStats;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A directory and everything below it, for the time from its export by rank 0 until its return. The inodes that are
 * deleted in it meanwhile belong to it, too. Its path, and the policies that it inherits, do not change in that time.
 */
public final class ExportedSubtree {
    public static final Codec<ExportedSubtree> CODEC =
            Codec.struct(2, 2, ExportedSubtree::encode, ExportedSubtree::decode);

    /** The number of a key's sessions that may hold a return up before all its sessions count as doing so. */
    private static final int LAGGARDS_PER_KEY = 4;

    /** The migration state of a subtree, as its exporter or importer sees it. */
    public enum MigrationState {
        HERE,
        /** Being exported: frozen until the clients have released their caps. */
        LEAVING,
        AWAY,
        /** Being imported: frozen until the clients have confirmed their new caps. */
        ARRIVING
    }

    /** The unique id of this export. Another export of the same directory gets a new one. */
    public final long id;

    public final long root;
    public final int rank;

    /** The number of ranks over which a distributed pin has chosen the rank, or 0 for a fixed pin. */
    public final int spread;

    /** Whether the root {@linkplain Inode#sharesInodes shares inodes}, which only rank 0 can change. */
    public final boolean sharesInodes;

    private final List<Inode.ParentDentry> path;
    private RecursiveStats counted = RecursiveStats.ZERO;
    private boolean recalled;

    /** The sessions that have held up the subtree's return, each with the name of its cephx key. */
    private final Map<Long, String> laggards = new HashMap<>();

    MigrationState phase = MigrationState.AWAY;

    public ExportedSubtree(
            long id, long root, int rank, int spread, boolean sharesInodes, List<Inode.ParentDentry> path) {
        this.id = id;
        this.root = root;
        this.rank = rank;
        this.spread = spread;
        this.sharesInodes = sharesInodes;
        this.path = List.copyOf(path);
    }

    /** Returns the dentries of the subtree's root and of its ancestors, from the bottom up. */
    public List<Inode.ParentDentry> path() {
        return path;
    }

    /** Returns the subtree's recursive statistics as they were last added to its ancestors. */
    public RecursiveStats counted() {
        return counted;
    }

    public void setCounted(RecursiveStats counted) {
        this.counted = counted;
    }

    /** Returns whether the subtree is with a rank that is failed or damaged, and has no daemon. */
    public boolean isDown(MdsMap map) {
        return phase() == MigrationState.AWAY && map.holder(rank) == null;
    }

    /** Returns whether the subtree has to return to rank 0. */
    public boolean isRecalled() {
        return recalled;
    }

    public void markRecalled() {
        recalled = true;
    }

    void addLaggard(MdsSession session) {
        laggards.put(session.id, session.account.key);
    }

    /** Returns whether a client has held up the subtree's return, and so gets no caps in it until it has returned. */
    public boolean isLaggard(MdsSession session) {
        return laggards.containsKey(session.id)
                || Collections.frequency(laggards.values(), session.account.key) >= LAGGARDS_PER_KEY;
    }

    boolean hasLaggards() {
        return !laggards.isEmpty();
    }

    public MigrationState phase() {
        return phase;
    }

    boolean isMoving() {
        return phase == MigrationState.LEAVING || phase == MigrationState.ARRIVING;
    }

    /** Returns the path of the root. */
    public String pathText() {
        return path.reversed().stream()
                .map(link -> "/" + EscapedUtf8.decode(link.name()))
                .collect(Collectors.joining());
    }

    /** Returns whether a directory is the subtree's root or one of its ancestors. */
    public boolean isIn(long directory) {
        return root == directory || path.stream().anyMatch(link -> link.directory() == directory);
    }

    private void encode(Encoder out) {
        out.u64(id).u64(root).u32(rank).u32(spread).bool(sharesInodes);
        out.list(path, (link, o) -> o.u64(link.directory()).bytes(link.name()));
        out.put(RecursiveStats.CODEC, counted);
    }

    private static ExportedSubtree decode(Decoder in) {
        var subtree = new ExportedSubtree(
                in.u64(),
                in.u64(),
                in.i32(),
                in.i32(),
                in.bool(),
                in.list(12, d -> new Inode.ParentDentry(d.u64(), d.name())));
        subtree.counted = in.get(RecursiveStats.CODEC);
        return subtree;
    }
}
