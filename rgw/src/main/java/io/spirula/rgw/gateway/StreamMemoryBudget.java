package io.spirula.rgw.gateway;

import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.stream.UserThrottle;
import java.util.HashMap;
import java.util.Map;

/**
 * Bounds the memory for the data of objects on its way. The more of it is in use, the smaller are the pieces of new
 * streams, so slow clients in large numbers need little. Uploads and downloads are counted apart, so slow downloads do
 * not prevent uploads.
 *
 * <p>A stream can borrow memory for more pieces, to have several of them on their way to or from the store. Loans are
 * counted apart, too: without one, a stream is only slower.
 *
 * <p>Users who hold little get larger pieces and may exceed the limit by a quarter, so one user cannot keep them out.
 */
final class StreamMemoryBudget {
    private final Budget uploads;
    private final Budget downloads;
    private final UserThrottle user;

    /** @param limit the memory for incomplete pieces of uploads, and that for downloads */
    StreamMemoryBudget(long limit) {
        this(new Budget(limit, 6), new Budget(limit, 8), UserThrottle.NONE);
    }

    private StreamMemoryBudget(Budget uploads, Budget downloads, UserThrottle user) {
        this.uploads = uploads;
        this.downloads = downloads;
        this.user = user;
    }

    /** Returns the same memory for the streams of a user. */
    StreamMemoryBudget of(UserThrottle other) {
        return new StreamMemoryBudget(uploads, downloads, other);
    }

    /** Returns the share of an upload. Fails with SlowDown if nothing is left. */
    Share upload(int largestPiece, long length) {
        // A slow client leaves one piece incomplete. The one before it is soon written, and not counted.
        long limit = uploads.limit + (uploads.holdsLittle(user) ? uploads.limit / 4 : 0);
        Share share = uploads.share(user, largestPiece, 1, length);
        if (uploads.used > limit) {
            share.release();
            throw S3Error.SLOW_DOWN.exception("Too many uploads are in progress.");
        }
        return share;
    }

    /** Returns the share of a download, which gets small pieces even if nothing is left. */
    Share download(int largestPiece, long length) {
        return downloads.share(user, largestPiece, 3, length); // Two pieces are sent, and the next one is there.
    }

    private static final class Budget {
        private final long limit;
        private final int mostHalvings;
        private final Map<UserThrottle, Long> usedByUser = new HashMap<>();
        private long used;
        /** Up to half of the limit, in addition to it. */
        private long lent;

        Budget(long limit, int mostHalvings) {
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

        Share share(UserThrottle user, int largestPiece, int pieces, long length) {
            int halvings = used < limit / 4
                    ? 0
                    : used < limit / 2 || holdsLittle(user) ? 2 : used < limit / 8 * 5 ? 4 : mostHalvings;
            int pieceBytes = largestPiece >> halvings;
            return new Share(this, user, pieceBytes, Math.min((long) pieces * pieceBytes, length));
        }
    }

    /** The memory of one stream until it is released. */
    static final class Share {
        private final Budget budget;
        private final UserThrottle user;
        private final int pieceBytes;
        private long counted;
        private long borrowed;
        private boolean released;

        private Share(Budget budget, UserThrottle user, int pieceBytes, long counted) {
            this.budget = budget;
            this.pieceBytes = pieceBytes;
            this.counted = counted;
            this.user = user;
            budget.count(user, counted);
        }

        int pieceBytes() {
            return pieceBytes;
        }

        /** Changes the number of borrowed pieces. Returns false, and changes nothing, if there are not so many. */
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
