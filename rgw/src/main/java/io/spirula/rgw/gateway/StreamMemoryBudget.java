package io.spirula.rgw.gateway;

import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.stream.UserThrottle;
import java.util.HashMap;
import java.util.Map;

/**
 * Bounds the buffer memory of uploads and downloads in flight. Each stream buffers one piece of data at a time. The
 * more memory is in use, the smaller the pieces of new streams are, so many slow clients need little memory. Uploads
 * and downloads have separate budgets, so slow downloads do not block uploads.
 *
 * <p>A stream can borrow memory from an extra budget to keep several store requests in flight. A stream that cannot
 * borrow is only slower.
 *
 * <p>Users who hold little memory get larger pieces and may exceed the limit by a quarter, so one user cannot starve
 * them.
 */
final class StreamMemoryBudget {
    private final MemoryPool uploads;
    private final MemoryPool downloads;
    private final UserThrottle user;

    /**
     * Creates the memory budgets for uploads and for downloads.
     *
     * @param limit the size of each of the two budgets in bytes
     */
    StreamMemoryBudget(long limit) {
        this(new MemoryPool(limit, 6), new MemoryPool(limit, 8), UserThrottle.NONE);
    }

    private StreamMemoryBudget(MemoryPool uploads, MemoryPool downloads, UserThrottle user) {
        this.uploads = uploads;
        this.downloads = downloads;
        this.user = user;
    }

    /** Returns a view of this budget that charges streams to a user. */
    StreamMemoryBudget of(UserThrottle other) {
        return new StreamMemoryBudget(uploads, downloads, other);
    }

    /** Reserves buffer memory for an upload. Fails with SlowDown if the budget is exhausted. */
    Reservation upload(int largestPiece, long length) {
        // A slow client leaves one piece incomplete. The one before it is soon written, and not counted.
        long limit = uploads.limit + (uploads.holdsLittle(user) ? uploads.limit / 4 : 0);
        Reservation share = uploads.share(user, largestPiece, 1, length);
        if (uploads.used > limit) {
            share.release();
            throw S3Error.SLOW_DOWN.exception("Too many uploads are in progress.");
        }
        return share;
    }

    /**
     * Reserves buffer memory for a download. Never fails: if the budget is exhausted, the download gets small pieces.
     */
    Reservation download(int largestPiece, long length) {
        return downloads.share(user, largestPiece, 3, length); // Two pieces in flight and one buffered.
    }

    private static final class MemoryPool {
        private final long limit;
        private final int mostHalvings;
        private final Map<UserThrottle, Long> usedByUser = new HashMap<>();
        private long used;
        /**
         * The bytes that streams have borrowed to keep several store requests in flight. They do not count against the
         * limit, and may reach half of it.
         */
        private long lent;

        MemoryPool(long limit, int mostHalvings) {
            this.mostHalvings = mostHalvings;
            this.limit = limit;
        }

        boolean holdsLittle(UserThrottle user) {
            return usedByUser.getOrDefault(user, 0L) < limit / 16 && used < 2 * limit;
        }

        void count(UserThrottle user, long bytes) {
            used += bytes;
            usedByUser.merge(user, bytes, Long::sum);
            usedByUser.remove(user, 0L);
        }

        Reservation share(UserThrottle user, int largestPiece, int pieces, long length) {
            int halvings = used < limit / 4
                    ? 0
                    : used < limit / 2 || holdsLittle(user) ? 2 : used < limit / 8 * 5 ? 4 : mostHalvings;
            int pieceBytes = largestPiece >> halvings;
            return new Reservation(this, user, pieceBytes, Math.min((long) pieces * pieceBytes, length));
        }
    }

    /** One stream's reservation of buffer memory. */
    static final class Reservation {
        private final MemoryPool budget;
        private final UserThrottle user;
        private final int pieceBytes;
        private long counted;
        private long borrowed;
        private boolean released;

        private Reservation(MemoryPool budget, UserThrottle user, int pieceBytes, long counted) {
            this.budget = budget;
            this.pieceBytes = pieceBytes;
            this.counted = counted;
            this.user = user;
            budget.count(user, counted);
        }

        int pieceBytes() {
            return pieceBytes;
        }

        /**
         * Sets the number of extra pieces that this stream may have in flight. Returns false, and changes nothing, if
         * the budget cannot lend that much.
         */
        boolean borrow(int pieces) {
            long more = (long) pieces * pieceBytes - borrowed;
            if (more > 0 && (released || budget.lent + more > budget.limit / 2)) {
                return false;
            }
            borrowed += more;
            budget.lent += more;
            return true;
        }

        /** Releases the memory. May be called more than once. */
        void release() {
            budget.count(user, -counted);
            counted = 0;
            released = true;
            borrow(0);
        }
    }
}
