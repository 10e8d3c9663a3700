package io.spirula.erasure;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Ceph's Clay (coupled-layer) erasure code, which repairs one lost chunk by reading only a part of each of d other
 * chunks. Source: ErasureCodeClay.cc.
 *
 * <p>Chunks consist of sub-chunks, which are stored in coupled form; see {@link ClayNodeGrid}.
 *
 * @param planeCode the scalar MDS code for the uncoupled sub-chunks of one plane
 * @param pairCode the (2, 2) code that relates a pair of coupled sub-chunks to their uncoupled forms; any two of the
 *     four determine the others
 */
record ClayCode(ClayNodeGrid grid, ErasureCode planeCode, ErasureCode pairCode) implements ErasureCode {

    @Override
    public int dataChunks() {
        return grid.dataChunks();
    }

    @Override
    public int chunks() {
        return grid.dataChunks() + grid.codingChunks();
    }

    @Override
    public int chunkSize(int objectSize) {
        int alignment = grid.planes() * dataChunks() * pairCode.chunkSize(1);
        return ChunkSizeCalculator.ofAlignedObject(objectSize, dataChunks(), alignment);
    }

    @Override
    public int pieceSize(int chunkSize) {
        return chunkSize;
    }

    @Override
    public int subChunks() {
        return grid.planes();
    }

    @Override
    public @Nullable SortedSet<Integer> minimumToDecode(Set<Integer> wanted, Set<Integer> available) {
        SortedMap<Integer, List<SubChunks>> reads = readsToDecode(wanted, available);
        return reads == null ? null : new TreeSet<>(reads.keySet());
    }

    @Override
    public @Nullable SortedMap<Integer, List<SubChunks>> readsToDecode(Set<Integer> wanted, Set<Integer> available) {
        SortedMap<Integer, List<SubChunks>> reads = new TreeMap<>();
        if (isRepair(wanted, available)) {
            int lost = grid.node(wanted.iterator().next());
            List<SubChunks> planes = grid.planesMarking(lost);
            rowOf(lost).map(grid::chunk).filter(chunk -> chunk >= 0).forEach(chunk -> reads.put(chunk, planes));
            reads.remove(grid.chunk(lost));
            available.stream()
                    .sorted()
                    .filter(chunk -> !reads.containsKey(chunk))
                    .limit(helpers() - reads.size())
                    .toList()
                    .forEach(chunk -> reads.put(chunk, planes));
            return reads;
        }
        boolean complete = available.containsAll(wanted);
        if (!complete && available.size() < dataChunks()) {
            return null;
        }
        (complete ? wanted : available)
                .stream()
                        .sorted()
                        .limit(complete ? wanted.size() : dataChunks())
                        .forEach(chunk -> reads.put(chunk, List.of(new SubChunks(0, subChunks()))));
        return reads;
    }

    /** Returns d, the number of chunks that are read in part to restore a single one. */
    private int helpers() {
        return dataChunks() + grid.width() - 1;
    }

    private IntStream rowOf(int node) {
        int first = node - node % grid.width();
        return IntStream.range(first, first + grid.width());
    }

    /** Returns whether a single chunk is missing and can be restored from parts of others. */
    private boolean isRepair(Set<Integer> wanted, Set<Integer> available) {
        if (wanted.size() != 1 || available.containsAll(wanted) || available.size() < helpers()) {
            return false;
        }
        int lost = wanted.iterator().next();
        // For a virtual node, Ceph checks a data chunk of another row.
        return rowOf(grid.node(lost))
                .map(node -> node < dataChunks() ? node : node - grid.virtualNodes())
                .allMatch(chunk -> chunk == lost || available.contains(chunk));
    }

    @Override
    public void encode(byte[][] chunks, int length) {
        Set<Integer> data = new TreeSet<>();
        Set<Integer> codes = new TreeSet<>();
        for (int i = 0; i < chunks(); i++) {
            (i < dataChunks() ? data : codes).add(i);
        }
        decode(chunks, codes, data, length);
    }

    @Override
    public void decode(byte[][] chunks, Set<Integer> wanted, Set<Integer> available, int length) {
        if (available.containsAll(wanted)) {
            return;
        }
        if (available.size() < dataChunks()) {
            throw new IllegalArgumentException("Chunks " + available + " do not suffice to restore " + wanted);
        }
        ClayDecoder planes = new ClayDecoder(grid, planeCode, pairCode, length / subChunks());
        for (int chunk : available) {
            planes.put(grid.node(chunk), List.of(new SubChunks(0, subChunks())), chunks[chunk]);
        }
        planes.restore(lostNodes(available));
        for (int chunk : wanted) {
            if (!available.contains(chunk)) {
                planes.copy(grid.node(chunk), chunks[chunk]);
            }
        }
    }

    /**
     * Returns the grid nodes to treat as erased: those of the unavailable chunks, padded with coding chunks up to m
     * nodes.
     */
    private Set<Integer> lostNodes(Set<Integer> available) {
        Set<Integer> lost = new TreeSet<>();
        for (int i = 0; i < chunks(); i++) {
            if (!available.contains(i)) {
                lost.add(grid.node(i));
            }
        }
        for (int i = dataChunks(); lost.size() < grid.codingChunks(); i++) {
            lost.add(grid.node(i));
        }
        return lost;
    }

    @Override
    public void decodeReads(byte[][] reads, Set<Integer> wanted, Set<Integer> available, int length) {
        if (!isRepair(wanted, available)) {
            decode(reads, wanted, available, length);
            return;
        }
        int chunk = wanted.iterator().next();
        int lost = grid.node(chunk);
        List<SubChunks> read = grid.planesMarking(lost);
        ClayDecoder planes = new ClayDecoder(grid, planeCode, pairCode, length / subChunks());
        List<Integer> unread = new ArrayList<>();
        for (int i = 0; i < chunks(); i++) {
            if (available.contains(i)) {
                planes.put(grid.node(i), read, reads[i]);
            } else if (i != chunk) {
                unread.add(grid.node(i));
            }
        }
        planes.repair(lost, unread);
        planes.copy(lost, reads[chunk]);
    }
}
