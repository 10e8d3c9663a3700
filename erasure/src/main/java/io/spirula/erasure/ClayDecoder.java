package io.spirula.erasure;

import io.spirula.erasure.ErasureCode.SubChunks;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Decodes a Clay (coupled-layer) code, and holds the coupled and uncoupled sub-chunks of all nodes meanwhile. */
final class ClayDecoder {
    private final ClayNodeGrid grid;
    private final ErasureCode planeCode;
    private final ErasureCode pairCode;
    private final int subChunkSize;
    /** The coupled sub-chunks, which are the stored form, by node and plane. Null where not known yet. */
    private final byte[][][] coupled;
    /** The uncoupled sub-chunks, on which the scalar MDS code works, by node and plane. Null where not known yet. */
    private final byte[][][] uncoupled;

    ClayDecoder(ClayNodeGrid grid, ErasureCode planeCode, ErasureCode pairCode, int subChunkSize) {
        this.grid = grid;
        this.planeCode = planeCode;
        this.pairCode = pairCode;
        this.subChunkSize = subChunkSize;
        this.coupled = new byte[grid.nodes()][grid.planes()][];
        this.uncoupled = new byte[grid.nodes()][grid.planes()][];
        byte[] zeros = new byte[subChunkSize];
        for (int node = 0; node < grid.nodes(); node++) {
            for (int plane = 0; grid.chunk(node) < 0 && plane < grid.planes(); plane++) {
                coupled[node][plane] = zeros;
            }
        }
    }

    /** Sets the given sub-chunk ranges of a node from {@code bytes}, where they are concatenated. */
    void put(int node, List<SubChunks> ranges, byte[] bytes) {
        int at = 0;
        for (SubChunks range : ranges) {
            for (int plane = range.first(); plane < range.first() + range.count(); plane++) {
                coupled[node][plane] = new byte[subChunkSize];
                System.arraycopy(bytes, at, coupled[node][plane], 0, subChunkSize);
                at += subChunkSize;
            }
        }
    }

    /** Copies a node's chunk to {@code bytes}. */
    void copy(int node, byte[] bytes) {
        for (int plane = 0; plane < grid.planes(); plane++) {
            System.arraycopy(coupled[node][plane], 0, bytes, plane * subChunkSize, subChunkSize);
        }
    }

    /**
     * Decodes the chunks of the lost nodes from the whole chunks of all other nodes.
     *
     * @param lost as many nodes as there are coding chunks
     */
    void restore(Set<Integer> lost) {
        int[] planes = inOrder(IntStream.range(0, grid.planes()), lost);
        for (int from = 0, to; from < planes.length; from = to) {
            to = endOfOrder(planes, from, lost);
            for (int i = from; i < to; i++) {
                decodePlane(planes[i], lost);
            }
            for (int i = from; i < to; i++) {
                for (int node : lost) {
                    couple(node, planes[i]);
                }
            }
        }
    }

    /**
     * Repairs the one lost chunk of a Clay code. Uses only those sub-chunks of the helper chunks that
     * {@link ClayNodeGrid#planesMarking} selects.
     *
     * @param unread nodes whose chunks were not read
     */
    void repair(int lost, Collection<Integer> unread) {
        Set<Integer> unknown = new TreeSet<>(unread);
        int firstOfRow = lost - lost % grid.width();
        for (int i = 0; i < grid.width(); i++) {
            unknown.add(firstOfRow + i);
        }
        IntStream marking = grid.planesMarking(lost).stream()
                .flatMapToInt(range -> IntStream.range(range.first(), range.first() + range.count()));
        for (int plane : inOrder(marking, new HashSet<>(unread))) {
            decodePlane(plane, unknown);
            coupled[lost][plane] = uncoupled[lost][plane];
            for (int node = firstOfRow; node < firstOfRow + grid.width(); node++) {
                if (node != lost) {
                    int other = grid.planeMarking(plane, node);
                    coupled[lost][other] =
                            pair(lost < node, 1, coupled[node][plane], null, uncoupled[node][plane], null);
                }
            }
        }
    }

    /**
     * Sorts Clay planes into decoding order, by intersection score: the number of {@code unknown} nodes whose sub-chunk
     * is not coupled in the plane. Decoding a plane depends on planes with a lower score.
     */
    private int[] inOrder(IntStream planes, Set<Integer> unknown) {
        return planes.boxed()
                .sorted(Comparator.comparingInt(plane -> order(plane, unknown)))
                .mapToInt(Integer::intValue)
                .toArray();
    }

    private int order(int plane, Set<Integer> nodes) {
        return (int)
                nodes.stream().filter(node -> grid.marked(plane, node) == node).count();
    }

    private int endOfOrder(int[] planes, int from, Set<Integer> unknown) {
        int to = from;
        while (to < planes.length && order(planes[to], unknown) == order(planes[from], unknown)) {
            to++;
        }
        return to;
    }

    /**
     * Decodes one plane of a Clay code, that is, the sub-chunks with the same index in all chunks. Uncouples the
     * sub-chunks of the known nodes, and then decodes those of the {@code unknown} nodes with the scalar MDS code.
     */
    private void decodePlane(int plane, Set<Integer> unknown) {
        byte[][] chunks = new byte[grid.nodes()][];
        Set<Integer> known = new TreeSet<>();
        for (int node = 0; node < grid.nodes(); node++) {
            if (!unknown.contains(node)) {
                uncouple(node, plane);
                known.add(node);
            } else {
                uncoupled[node][plane] = new byte[subChunkSize];
            }
            chunks[node] = uncoupled[node][plane];
        }
        planeCode.decode(chunks, unknown, known, subChunkSize);
    }

    private void uncouple(int node, int plane) {
        int marked = grid.marked(plane, node);
        int other = grid.planeMarking(plane, node);
        byte[] partner = coupled[marked][other];
        byte[] substitute = partner == null ? uncoupled[marked][other] : null;
        uncoupled[node][plane] = marked == node
                ? coupled[node][plane]
                : pair(marked < node, 2, coupled[node][plane], partner, null, substitute);
    }

    private void couple(int node, int plane) {
        int marked = grid.marked(plane, node);
        int other = grid.planeMarking(plane, node);
        byte[] partner = coupled[marked][other];
        byte[] substitute = partner == null ? uncoupled[marked][other] : null;
        coupled[node][plane] = marked == node
                ? uncoupled[node][plane]
                : pair(marked < node, 0, null, partner, uncoupled[node][plane], substitute);
    }

    /**
     * Applies Clay's pairwise transform: of two coupled and two uncoupled sub-chunks, computes one from two others.
     *
     * @param higher whether the first node has a higher number than the second
     * @param wanted 0 for the first node's coupled sub-chunk, 1 for the second node's, 2 and 3 for the uncoupled ones
     */
    private byte[] pair(
            boolean higher,
            int wanted,
            byte @Nullable [] coupled,
            byte @Nullable [] otherCoupled,
            byte @Nullable [] uncoupled,
            byte @Nullable [] otherUncoupled) {
        int swap = higher ? 0 : 1;
        byte[][] chunks = new byte[4][];
        chunks[swap] = coupled;
        chunks[1 - swap] = otherCoupled;
        chunks[2 + swap] = uncoupled;
        chunks[3 - swap] = otherUncoupled;
        Set<Integer> known = new TreeSet<>();
        for (int i = 0; i < chunks.length; i++) {
            if (chunks[i] != null) {
                known.add(i);
            }
        }
        byte[] result = new byte[subChunkSize];
        chunks[wanted ^ swap] = result;
        pairCode.decode(chunks, Set.of(wanted ^ swap), known, subChunkSize);
        return result;
    }
}
