package io.spirula.mds.state;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

/**
 * Charges the memory of a cached inode to one cephx key. A key is charged if its caps or requests keep the inode, or an
 * inode below it, in the cache. Each such key pays for the whole inode, once. The charges of an inode form a linked
 * list.
 */
public final class InodeMemoryCharge {
    private static final int CAP_BYTES = 200;

    private final CephxKeyResourceUsage account;
    private @Nullable InodeMemoryCharge next;

    /**
     * The number of the cephx key's caps and requests on the inode, plus the number of its children that are charged to
     * that key.
     */
    private int references;

    private InodeMemoryCharge(CephxKeyResourceUsage account, @Nullable InodeMemoryCharge next) {
        this.account = account;
        this.next = next;
    }

    static void add(Cap cap) {
        cap.session.account.charge(CAP_BYTES);
        retain(cap.session.account, cap.inode);
    }

    static void remove(Cap cap) {
        cap.session.account.charge(-CAP_BYTES);
        release(cap.session.account, cap.inode);
    }

    /** Moves an inode's memory charges from its old ancestors to the parent that it is about to get. */
    static void move(Inode inode, @Nullable Inode parent) {
        for (InodeMemoryCharge charge = inode.charges; charge != null; charge = charge.next) {
            retain(charge.account, parent);
            release(charge.account, inode.parent());
        }
    }

    static void grow(Inode inode, long bytes) {
        for (InodeMemoryCharge charge = inode.charges; charge != null && bytes != 0; charge = charge.next) {
            charge.count(bytes, charge.next == null);
        }
    }

    static boolean isShared(Inode inode) {
        return inode.charges != null && inode.charges.next != null;
    }

    public static void retain(CephxKeyResourceUsage account, @Nullable Inode inode) {
        for (Inode at = inode; at != null; at = at.parent()) {
            InodeMemoryCharge charge = at.charges;
            while (charge != null && charge.account != account) {
                charge = charge.next;
            }
            if (charge == null) {
                charge = new InodeMemoryCharge(account, at.charges);
                at.charges = charge;
            }
            if (charge.references++ > 0) {
                return;
            }
            charge.count(at.memoryBytes(), charge.next == null);
        }
    }

    public static void release(CephxKeyResourceUsage account, @Nullable Inode inode) {
        for (Inode at = inode; at != null; at = at.parent()) {
            InodeMemoryCharge previous = null;
            InodeMemoryCharge charge = requireNonNull(at.charges);
            while (charge.account != account) {
                previous = charge;
                charge = requireNonNull(charge.next);
            }
            if (--charge.references > 0) {
                return;
            }
            if (previous == null) {
                at.charges = charge.next;
            } else {
                previous.next = charge.next;
            }
            charge.count(-at.memoryBytes(), at.charges == null);
        }
    }

    private void count(long bytes, boolean inTotal) {
        account.usedBytes += bytes;
        account.accounts.pinnedBytes += inTotal ? bytes : 0;
    }
}
