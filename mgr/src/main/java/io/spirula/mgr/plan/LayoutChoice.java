package io.spirula.mgr.plan;

import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The layout that the manager prefers for some hosts and disks. It survives the loss of a host, if there are several,
 * and of any two disks, if there are three. Of such layouts it has the most space, but a code that could not heal after
 * the loss of a disk counts only if no code could. Of two with the same space, the narrower one needs fewer disks for
 * each request.
 *
 * @param bytes the data that fits
 * @param heals whether the other disks can take the shards of any one
 */
public record LayoutChoice(Layout layout, long bytes, boolean heals, String reason) {
    private static final int MOST_SHARDS = 12;

    /** The most data shards beside two parity shards. A wider stripe is too likely to meet a third loss. */
    private static final int WIDEST_WITH_TWO = 4;

    /** The factor by which two sizes may differ and count as equal, because disks of one model do. */
    static final double SAME = 1.01;

    public static LayoutChoice of(ClusterState state) {
        return of(HostWeights.of(state), NodePlan.widestLayout(state));
    }

    static LayoutChoice of(HostWeights weights, int widest) {
        List<LayoutChoice> codes = codes(weights, Math.min(widest, MOST_SHARDS))
                .map(code -> rate(weights, code))
                .toList();
        boolean canHeal = codes.stream().anyMatch(LayoutChoice::heals);
        LayoutChoice best = rate(weights, Layout.THREE_COPIES);
        for (LayoutChoice code : codes) {
            if ((code.heals || !canHeal) && code.bytes > best.bytes * SAME) {
                best = code;
            }
        }
        return best;
    }

    /** Returns the codes that protect the data, the narrowest first. */
    static Stream<Layout> codes(HostWeights weights, int widest) {
        return IntStream.rangeClosed(4, Math.min(widest, weights.disks()))
                .boxed()
                .flatMap(size -> IntStream.rangeClosed(2, size - 2).mapToObj(m -> new Layout(size - m, m)))
                .filter(code -> code.m() > 2 || code.k() <= WIDEST_WITH_TWO)
                .filter(code -> protects(weights, code));
    }

    /** Returns whether a layout can survive the loss of a host, if there are several, and of any two disks. */
    static boolean protects(HostWeights weights, Layout layout) {
        return layout.m() >= 2
                && (!layout.isErasure()
                        || layout.size() <= weights.disks()
                                && (weights.hosts().size() < 2
                                        || !FailureDomain.strongest(layout, weights.counts())
                                                .equals(FailureDomain.OSD)));
    }

    static LayoutChoice rate(HostWeights weights, Layout layout) {
        List<Long> counts = weights.counts();
        int size = layout.isErasure() ? layout.size() : Math.max(1, PoolPlan.copiesFor(layout, counts));
        FailureDomain domain = FailureDomain.strongest(new Layout(layout.k(), size - layout.k()), counts);
        boolean heals = domain.equals(FailureDomain.OSD)
                ? weights.disks() > size
                : domain.equals(FailureDomain.HOST) && counts.size() > size
                        || Collections.min(counts) > domain.perHost();
        String reason = "it has the most space on " + count(weights.disks(), "disk") + " in "
                + count(counts.size(), "host")
                + " of those that survive the loss of " + (counts.size() > 1 ? "a host or of " : "") + "any two disks"
                + (heals ? ", and heal after that of one" : "");
        return new LayoutChoice(
                layout,
                weights.capacity(domain, size) / size * layout.k(),
                heals,
                weights.disks() < 3 ? "it gets a copy on each of up to three disks" : reason);
    }

    private static String count(int number, String unit) {
        return number + " " + unit + (number == 1 ? "" : "s");
    }
}
