package io.spirula.mds.caps;

import io.spirula.mds.state.Cap;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.MdsSession;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;

/**
 * A summary of all clients' capabilities on one inode. With it, one client's capability is checked for conflicts with
 * all others in constant time.
 */
final class InodeCapSummary {
    /**
     * The cap bits that at least one client has ({@code once}), and the bits that at least two have ({@code twice}).
     */
    private record CapBitUnion(int once, int twice) {
        static <T> CapBitUnion of(Collection<T> clients, ToIntFunction<T> bitsOf) {
            int once = 0;
            int twice = 0;
            for (T client : clients) {
                int bits = bitsOf.applyAsInt(client);
                twice |= once & bits;
                once |= bits;
            }
            return new CapBitUnion(once, twice);
        }

        int without(int own) {
            return twice | once & ~own;
        }
    }

    final boolean sharesInlineData;
    final boolean mustWaitForData;

    private final CapBitUnion uses;
    private final CapBitUnion dues;
    private final CapBitUnion held;
    private final Set<Long> withRanges;

    /** For each session, the cap bits that its waiting requests need revoked from the other sessions. */
    private final Map<MdsSession, Integer> holdsBySession;

    private final CapBitUnion holds;
    private final int heldBackFromAll;

    InodeCapSummary(Inode inode) {
        CapBitUnion all = CapBitUnion.of(inode.caps(), CapCompatibilityRules::use);
        uses = all;
        dues = all.once == 0
                ? all
                : CapBitUnion.of(
                        inode.caps(),
                        cap -> CapCompatibilityRules.due(cap, all.without(CapCompatibilityRules.use(cap))));
        held = CapBitUnion.of(inode.caps(), Cap::held);
        // libcephfs reads its copy of inline data even without Fc, and would miss the writes of other clients.
        sharesInlineData = inode.attributes().inline().isInline() && CapCompatibilityRules.isSharedWithWriter(inode);
        mustWaitForData = inode.mustWaitForData();
        withRanges = inode.ranges().isEmpty() ? Set.of() : new HashSet<>();
        for (Inode.ClientWriteRange range : inode.ranges()) {
            withRanges.add(range.client());
        }
        holdsBySession = inode.holds().isEmpty() ? Map.of() : new HashMap<>();
        int fromAll = 0;
        for (Inode.CapRestriction hold : inode.holds()) {
            holdsBySession.merge(hold.session(), hold.fromOthers(), (a, b) -> a | b);
            fromAll |= hold.fromAll();
        }
        heldBackFromAll = fromAll;
        holds = CapBitUnion.of(holdsBySession.values(), bits -> bits);
    }

    boolean hasRange(Cap cap) {
        return withRanges.contains(cap.session.id);
    }

    int forbiddenByRequests(Cap cap) {
        return heldBackFromAll | holds.without(holdsBySession.getOrDefault(cap.session, 0));
    }

    int due(Cap cap) {
        return CapCompatibilityRules.due(cap, uses.without(CapCompatibilityRules.use(cap)));
    }

    int dueToOthers(Cap cap) {
        return dues.without(due(cap));
    }

    int heldByOthers(Cap cap) {
        return held.without(cap.held());
    }
}
