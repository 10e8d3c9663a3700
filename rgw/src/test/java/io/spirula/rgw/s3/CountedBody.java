package io.spirula.rgw.s3;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.ByteSource;
import java.util.concurrent.CompletableFuture;

/** A body that repeats one piece, and counts how often it was read. */
final class CountedBody implements ByteSource {
    private final Bytes piece;
    private final int pieces;
    private final CompletableFuture<Bytes> end;
    int read;

    private CountedBody(int pieceBytes, int pieces, CompletableFuture<Bytes> end) {
        this.piece = Bytes.of(" ".repeat(pieceBytes));
        this.pieces = pieces;
        this.end = end;
    }

    static CountedBody of(int pieceBytes, int pieces) {
        return new CountedBody(pieceBytes, pieces, CompletableFuture.completedFuture(Bytes.EMPTY));
    }

    /** Returns a body whose sender sends nothing after these pieces, until {@link #end}. */
    static CountedBody stalling(int pieceBytes, int pieces) {
        return new CountedBody(pieceBytes, pieces, new CompletableFuture<>());
    }

    void end() {
        end.complete(Bytes.EMPTY);
    }

    @Override
    public CompletableFuture<Bytes> next() {
        if (read == pieces) {
            return end;
        }
        read++;
        return CompletableFuture.completedFuture(piece);
    }
}
