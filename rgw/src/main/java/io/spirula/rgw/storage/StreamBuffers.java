package io.spirula.rgw.storage;

import io.spirula.common.tenant.SharedBudget;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.stream.UserThrottle;

/**
 * Sizes the buffers of uploads and downloads in flight to fit a {@link SharedBudget}. Each stream buffers one piece of
 * data at a time. The more memory is in use, the smaller the pieces of new streams are, so many slow clients need
 * little memory. Uploads and downloads have separate budgets, so slow downloads do not block uploads.
 *
 * <p>A stream can borrow memory from an extra budget to keep several store requests in flight. A stream that cannot
 * borrow is only slower.
 *
 * <p>Users who hold little memory get larger pieces and may exceed the limit by a quarter, so one user cannot starve
 * them.
 */
final class StreamBuffers {
    private final MemoryPool uploads;
    private final MemoryPool downloads;
    private final UserThrottle user;

    /**
     * Creates the memory budgets for uploads and for downloads.
     *
     * @param limit the size of each of the two budgets in bytes
     */
    StreamBuffers(long limit, ThrottleLedger ledger) {
        this(new MemoryPool(limit, 6, ledger), new MemoryPool(limit, 8, ledger), UserThrottle.NONE);
    }

    private StreamBuffers(MemoryPool uploads, MemoryPool downloads, UserThrottle user) {
        this.uploads = uploads;
        this.downloads = downloads;
        this.user = user;
    }

    /** Returns a view of this budget that charges streams to a user. */
    StreamBuffers of(UserThrottle other) {
        return new StreamBuffers(uploads, downloads, other);
    }

    /** Reserves buffer memory for an upload. Fails with SlowDown if the budget is exhausted. */
    Reservation upload(int largestPiece, long length) {
        // A slow client leaves one piece incomplete. The one before it is soon written, and not counted.
        SharedBudget.Account account = uploads.bytes.accountOf(user.user());
        int pieceBytes = uploads.pieceBytes(account, largestPiece);
        long bytes = Math.min(pieceBytes, length);
        S3Error.SLOW_DOWN.throwUnless(account.admits(bytes), "Too many uploads are in progress.");
        return new Reservation(uploads, pieceBytes, account.reserve(bytes));
    }

    /**
     * Reserves buffer memory for a download. Never fails: if the budget is exhausted, the download gets small pieces.
     */
    Reservation download(int largestPiece, long length) {
        SharedBudget.Account account = downloads.bytes.accountOf(user.user());
        int pieceBytes = downloads.pieceBytes(account, largestPiece);
        // Two pieces are in flight, and one is buffered.
        return new Reservation(downloads, pieceBytes, account.reserve(Math.min(3L * pieceBytes, length)));
    }

    private static final class MemoryPool {
        private final SharedBudget bytes;
        private final int mostHalvings;
        /**
         * The bytes that streams have borrowed to keep several store requests in flight. They do not count against the
         * limit, and may reach half of it.
         */
        private long lent;

        MemoryPool(long limit, int mostHalvings, ThrottleLedger ledger) {
            this.mostHalvings = mostHalvings;
            SharedBudget.Rule rule = (all, held, more) -> more <= all.free() + (isLittle(all, held) ? limit / 4 : 0);
            bytes = new SharedBudget("buffers", limit, rule, ledger);
        }

        private static boolean isLittle(SharedBudget all, long held) {
            return held < all.limit() / 16 && all.used() < 2 * all.limit();
        }

        int pieceBytes(SharedBudget.Account user, int largestPiece) {
            long used = bytes.used();
            long limit = bytes.limit();
            int halvings = used < limit / 4
                    ? 0
                    : used < limit / 2 || isLittle(bytes, user.used()) ? 2 : used < limit / 8 * 5 ? 4 : mostHalvings;
            return largestPiece >> halvings;
        }
    }

    /** One stream's reservation of buffer memory. */
    static final class Reservation {
        private final MemoryPool budget;
        private final int pieceBytes;
        private final SharedBudget.Reservation counted;
        private long borrowed;
        private boolean released;

        private Reservation(MemoryPool budget, int pieceBytes, SharedBudget.Reservation counted) {
            this.budget = budget;
            this.pieceBytes = pieceBytes;
            this.counted = counted;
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
            if (more > 0 && (released || budget.lent + more > budget.bytes.limit() / 2)) {
                return false;
            }
            borrowed += more;
            budget.lent += more;
            return true;
        }

        /** Releases the memory. May be called more than once. */
        void release() {
            counted.release();
            released = true;
            borrow(0);
        }
    }
}
