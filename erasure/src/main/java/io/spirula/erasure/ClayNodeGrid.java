package io.spirula.erasure;

import io.spirula.erasure.ErasureCode.SubChunks;
import java.util.ArrayList;
import java.util.List;

/**
 * Arranges the chunks of a Clay code as nodes in a grid, which determines how their sub-chunks are coupled in pairs.
 * The data chunks come first, then virtual chunks of zeros that fill the grid, then the coding chunks. Node n is in
 * column n % width of row n / width.
 *
 * <p>The sub-chunks with the same index form a plane. Written in base {@code width}, that index has one digit for each
 * row, and the digit marks one node of the row. A marked node's sub-chunk is not coupled. The sub-chunk of any other
 * node n is coupled with a sub-chunk of the marked node in n's row: the one in the plane whose digit for that row marks
 * n.
 */
record ClayNodeGrid(int dataChunks, int codingChunks, int width, int rows) {
    /**
     * Creates the grid.
     *
     * @param helpers the number of chunks that are read in part to restore a single one. Ceph: d.
     */
    ClayNodeGrid(int dataChunks, int codingChunks, int helpers) {
        this(
                dataChunks,
                codingChunks,
                helpers - dataChunks + 1,
                Math.ceilDiv(dataChunks + codingChunks, helpers - dataChunks + 1));
    }

    int nodes() {
        return width * rows;
    }

    int planes() {
        return (int) Math.pow(width, rows);
    }

    int virtualNodes() {
        return nodes() - dataChunks - codingChunks;
    }

    int node(int chunk) {
        return chunk < dataChunks ? chunk : chunk + virtualNodes();
    }

    /** Returns the chunk index of a node of the Clay grid, or -1 if the node is virtual (zero padding). */
    int chunk(int node) {
        return node < dataChunks ? node : node < dataChunks + virtualNodes() ? -1 : node - virtualNodes();
    }

    private int digitValue(int row) {
        return (int) Math.pow(width, rows - 1 - row);
    }

    /**
     * Returns the node of the Clay grid, in the same row as {@code node}, whose sub-chunk is not coupled in the given
     * plane.
     */
    int marked(int plane, int node) {
        int row = node / width;
        return row * width + plane / digitValue(row) % width;
    }

    /**
     * Returns the Clay plane that contains the coupled partner of a node's sub-chunk in {@code plane}. Its index
     * differs only in the digit of the node's row.
     */
    int planeMarking(int plane, int node) {
        return plane + (node - marked(plane, node)) * digitValue(node / width);
    }

    /**
     * Returns the Clay planes (sub-chunk ranges) in which a node's sub-chunk is not coupled. A repair of that node
     * reads these from the helper chunks.
     */
    List<SubChunks> planesMarking(int node) {
        int count = digitValue(node / width);
        List<SubChunks> ranges = new ArrayList<>();
        for (int first = node % width * count; first < planes(); first += width * count) {
            ranges.add(new SubChunks(first, count));
        }
        return ranges;
    }
}
