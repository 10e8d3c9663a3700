package io.spirula.tools.rbd;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.Errno;
import io.spirula.librados.internal.RadosCalls;
import io.spirula.rbd.Image;
import io.spirula.tools.CommandFailed;
import io.spirula.tools.cli.TransferProgress;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;

/** Copies one image from or to a file, with several blocks in flight. Blocks of zeros become holes. */
final class ImageTransfer {
    private static final int BLOCK_BYTES = 4 << 20;
    private static final int BLOCKS_IN_FLIGHT = 8;
    private static final int HOLE_BYTES = 64 << 10;
    private static final Bytes HOLE = Bytes.zeros(HOLE_BYTES);

    private final Image image;
    private final TransferProgress progress;

    /** For each request in flight, the step that waits for it and uses its result. */
    private final ArrayDeque<Runnable> inFlight = new ArrayDeque<>();

    ImageTransfer(Image image, TransferProgress progress) {
        this.image = image;
        this.progress = progress;
    }

    /** Gives an empty image the data and the length of a stream. */
    void fillFrom(InputStream source) {
        long length = 0;
        for (Bytes block = next(source); !block.isEmpty(); block = next(source)) {
            if (length + block.size() > image.size()) {
                image.resize(2 * (length + block.size()));
            }
            forEachRunOfData(
                    length,
                    block,
                    (data, offset) -> start(
                            () -> {
                                image.write(offset, data);
                                return offset + data.size();
                            },
                            progress::at));
            length += block.size();
        }
        finish();
        image.resize(length, true, _ -> {});
    }

    private static Bytes next(InputStream source) {
        try {
            byte[] block = new byte[BLOCK_BYTES];
            return Bytes.wrap(block, 0, source.readNBytes(block, 0, block.length));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void copyTo(PrintStream target) {
        read(0, image.size(), (block, _) -> {
            target.writeBytes(block.toReadOnlyArray());
            if (target.checkError()) {
                throw new CommandFailed(Errno.EIO, "rbd: cannot write to standard output");
            }
        });
        finish();
    }

    void copyTo(FileChannel target) {
        long size = image.size();
        if (size > 0) {
            write(target, Bytes.zeros(1), size - 1);
        }
        image.diff(
                null,
                extent -> read(
                        extent.offset(),
                        extent.length(),
                        (block, offset) -> forEachRunOfData(offset, block, (data, at) -> write(target, data, at))));
        finish();
    }

    private static void write(FileChannel target, Bytes data, long offset) {
        try {
            for (ByteBuffer rest = data.asReadOnlyBuffer().slice(); rest.hasRemaining(); ) {
                target.write(rest, offset + rest.position());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void read(long start, long length, ObjLongConsumer<Bytes> receiver) {
        for (long done = 0; done < length; done += BLOCK_BYTES) {
            long offset = start + done;
            int count = (int) Math.min(BLOCK_BYTES, length - done);
            start(() -> image.read(offset, count), block -> {
                if (block.size() < count) {
                    throw new CommandFailed(Errno.EIO, "rbd: the image has shrunk meanwhile; export a snapshot");
                }
                receiver.accept(block, offset);
                progress.at(offset + count);
            });
        }
    }

    private static void forEachRunOfData(long offset, Bytes block, ObjLongConsumer<Bytes> receiver) {
        int start = 0;
        for (int at = 0; start < block.size(); at = Math.min(at + HOLE_BYTES, block.size())) {
            int length = Math.min(HOLE_BYTES, block.size() - at);
            if (HOLE.startsWith(block.slice(at, length))) {
                if (start < at) {
                    receiver.accept(block.slice(start, at - start), offset + start);
                }
                start = at + length;
            }
        }
    }

    /** Runs a request on another thread. The results are used on this one, in the order of the requests. */
    private <T> void start(Supplier<T> request, Consumer<T> then) {
        if (inFlight.size() == BLOCKS_IN_FLIGHT) {
            inFlight.remove().run();
        }
        CompletableFuture<T> result = CompletableFuture.supplyAsync(request, Thread::startVirtualThread);
        inFlight.add(() -> then.accept(RadosCalls.await(result)));
    }

    private void finish() {
        inFlight.forEach(Runnable::run);
    }
}
