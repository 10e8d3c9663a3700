package io.spirula.mds.data;

import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.mds.state.CephxKeyResourceUsage;
import io.spirula.mds.state.Inode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Charges the items of the {@link PurgeQueue} to the cephx keys that have caused them, and limits how many operations
 * on large files run concurrently. Those wait in separate queues (lanes) by cephx key, kind of operation and size
 * class. So one key's huge files delay neither other keys nor its own smaller files.
 */
final class PurgeThrottle {
    private static final int ITEM_BYTES = 256;
    private static final int SHORT_OBJECTS = 2;
    private static final int LANE_WIDTH = 4;

    private record PerKeyPurgeQueueId(@Nullable CephxKeyResourceUsage payer, boolean isPurge, int order) {}

    private static final class PerKeyPurgeQueue {
        final PerKeyPurgeQueueId name;
        final Set<Long> admitted = new HashSet<>();
        final Deque<Long> parked = new ArrayDeque<>();

        PerKeyPurgeQueue(PerKeyPurgeQueueId name) {
            this.name = name;
        }
    }

    private final Map<Long, CephxKeyResourceUsage> payers = new HashMap<>();
    private final Map<PerKeyPurgeQueueId, PerKeyPurgeQueue> lanes = new HashMap<>();
    private final Map<Long, PerKeyPurgeQueue> laneOf = new HashMap<>();
    private int parkedCount;

    void charge(Inode inode) {
        if (inode.lastWriter() != null && payers.putIfAbsent(inode.ino, inode.lastWriter()) == null) {
            inode.lastWriter().charge(ITEM_BYTES);
        }
    }

    void refund(long ino) {
        CephxKeyResourceUsage payer = payers.remove(ino);
        if (payer != null) {
            payer.charge(-ITEM_BYTES);
        }
    }

    /**
     * Returns whether the purge queue may start its operation on an inode now. A large file may have to wait for others
     * of the same cephx key; {@link #leave} returns its inode number when its turn has come.
     */
    boolean admit(Inode inode) {
        PerKeyPurgeQueue lane = laneOf.get(inode.ino);
        if (lane == null) {
            long objects = objectsToVisit(inode);
            if (objects <= SHORT_OBJECTS) {
                return true;
            }
            int order = objects <= 256 ? 0 : 1;
            lane = lanes.computeIfAbsent(
                    new PerKeyPurgeQueueId(payers.get(inode.ino), inode.isUnreachable(), order), PerKeyPurgeQueue::new);
            laneOf.put(inode.ino, lane);
            if (lane.admitted.size() < (order == 0 ? LANE_WIDTH : LANE_WIDTH / 2)) {
                lane.admitted.add(inode.ino);
            } else {
                lane.parked.add(inode.ino);
                parkedCount++;
            }
        }
        return lane.admitted.contains(inode.ino);
    }

    private static long objectsToVisit(Inode inode) {
        if (!inode.attributes().isFile() || !inode.isUnreachable() && !inode.mustWaitForData()) {
            return 0;
        }
        FileLayout layout = inode.attributes().layout();
        return layout.objectCount(inode.extentBytes())
                - (inode.isUnreachable()
                        ? 0
                        : layout.firstObjectAt(inode.attributes().size().bytes()));
    }

    /**
     * Records that the purge queue's operation on an inode has ended. Returns the number of a waiting inode whose
     * operation may start in its place, or 0.
     */
    long leave(long ino) {
        PerKeyPurgeQueue lane = laneOf.get(ino);
        if (lane == null || !lane.admitted.remove(ino)) {
            return 0;
        }
        laneOf.remove(ino);
        if (lane.parked.isEmpty()) {
            if (lane.admitted.isEmpty()) {
                lanes.remove(lane.name);
            }
            return 0;
        }
        parkedCount--;
        lane.admitted.add(lane.parked.getFirst());
        return lane.parked.removeFirst();
    }

    Set<Long> inLanes() {
        return laneOf.keySet();
    }

    int parkedCount() {
        return parkedCount;
    }
}
