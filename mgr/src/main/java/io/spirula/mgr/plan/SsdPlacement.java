package io.spirula.mgr.plan;

import static java.util.Objects.requireNonNull;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.UpActing;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.types.PgId;
import io.spirula.crush.hash.CrushHash;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;

/**
 * Maps the PGs of the metadata pools to as many SSDs as their failure domain and their space allow, with an SSD as the
 * primary. The further copies lie on hard disks. A CRUSH rule could not do that: one that draws from two classes may
 * put two copies on one host, and none gives way when a class is full.
 */
public final class SsdPlacement {
    /** The part of an SSD up to which it gets further PGs. */
    private static final double ROOMY = 0.6;

    /** The part of an SSD above which PGs leave it. It is below the default nearfull ratio. */
    private static final double CROWDED = 0.75;

    private static final int MOST_CHANGES = 32;

    /** The space of an SSD, in bytes. */
    public record Space(long total, long used) {}

    private final ClusterState state;
    private final OsdMap map;
    private final Map<Integer, Space> spaces;
    private final LongUnaryOperator pgBytes;
    private final List<Long> pools;
    private final List<Integer> working;
    private final Set<String> hostsOfData = new HashSet<>();

    /** The bytes that each working SSD will hold when all PGs are where they belong. */
    private final Map<Integer, Long> planned = new TreeMap<>();

    /**
     * @param spaces the last reports of the OSDs
     * @param pgBytes estimates the size of one copy of a pool's PGs
     */
    public SsdPlacement(ClusterState state, Map<Integer, Space> spaces, LongUnaryOperator pgBytes) {
        this.state = state;
        this.spaces = spaces;
        this.pgBytes = pgBytes;
        map = state.map();
        pools = map.pools().keySet().stream()
                .filter(id -> MediaPlan.prefersSsds(state, id))
                .toList();
        working = map.crushMap().leaves(requireNonNull(map.crushMap().itemId(FailureDomain.ROOT))).stream()
                .filter(osd -> map.isUp(osd) && map.isIn(osd) && state.weightOf(osd) > 0)
                .toList();
        working.stream()
                .filter(osd -> isSsd(osd) && spaces.containsKey(osd))
                .forEach(osd -> planned.put(osd, requireNonNull(spaces.get(osd)).used()));
        working.stream().filter(osd -> !isSsd(osd)).map(state::hostOf).forEach(hostsOfData::add);
        pools.forEach(id -> map.poolToUpActing(id).forEach(pg -> account(id, pg.acting(), pg.up())));
    }

    /** Returns whether PGs have to leave an OSD. */
    public static boolean isCrowded(ClusterState state, int osd, Space space) {
        return MediaPlan.isKeptForMetadata(state, osd) && space.used() > CROWDED * space.total();
    }

    private boolean isSsd(int osd) {
        return MediaPlan.isKeptForMetadata(state, osd);
    }

    private void account(long pool, List<Integer> from, List<Integer> to) {
        from.forEach(osd -> planned.computeIfPresent(osd, (_, bytes) -> bytes - pgBytes.applyAsLong(pool)));
        to.forEach(osd -> planned.computeIfPresent(osd, (_, bytes) -> bytes + pgBytes.applyAsLong(pool)));
    }

    /** Returns the commands that are due. Can be called only once. */
    public List<ClusterCommand> next() {
        List<ClusterCommand> commands = new ArrayList<>();
        for (long id : pools) {
            PgPool pool = requireNonNull(map.pool(id));
            if (pool.pgNum() > pool.pgNumTarget()) { // PGs merge only where CRUSH puts them.
                continue;
            }
            List<UpActing> pgs = map.poolToUpActing(id);
            for (int seed = 0; seed < pgs.size() && commands.size() < MOST_CHANGES; seed++) {
                PgId pg = new PgId(id, seed);
                List<Integer> up = pgs.get(seed).up();
                List<Integer> present =
                        Objects.requireNonNullElseGet(map.pgUpmap().get(pg), () -> map.pgToRawOsds(pg));
                boolean hasItems = map.pgUpmapItems().containsKey(pg);
                // A degraded PG would keep a copy that it has left, and a member that has yet to report may be full.
                if (up.size() < pool.size() || !spaces.keySet().containsAll(up)) {
                    continue;
                }
                List<Integer> wanted = members(pg, pool, up);
                if (wanted.size() == pool.size() && (hasItems || !wanted.equals(present))) {
                    account(id, up, wanted);
                    commands.add(ClusterCommand.of(
                            "osd pg-upmap",
                            "pgid",
                            pg,
                            "id",
                            wanted.stream().map(String::valueOf).toList()));
                    if (hasItems) {
                        commands.add(ClusterCommand.of("osd rm-pg-upmap-items", "pgid", pg));
                    }
                }
            }
        }
        return commands;
    }

    private List<Integer> members(PgId pg, PgPool pool, List<Integer> up) {
        // A pool that may have all copies on one host must not lie on another one than the data.
        boolean isByHost = !domainOf(pool).equals(FailureDomain.OSD);
        Stream<Integer> ssds = planned.keySet().stream()
                .filter(osd -> hasRoom(osd, pg, up.contains(osd)))
                .filter(osd -> isByHost || hostsOfData.contains(state.hostOf(osd)))
                .sorted(byDraw(pg));
        return filled(pg, pool, Stream.concat(ssds, up.stream().filter(osd -> !isSsd(osd))));
    }

    /** Returns the first OSDs that the failure domain allows, followed by as many hard disks as are needed. */
    private List<Integer> filled(PgId pg, PgPool pool, Stream<Integer> preferred) {
        int perHost = domainOf(pool).perHost();
        List<Integer> members = new ArrayList<>();
        Consumer<Integer> offer = osd -> {
            if (members.size() < pool.size()
                    && members.stream().noneMatch(other -> isSameDevice(osd, other))
                    && members.stream()
                                    .filter(other -> state.hostOf(other).equals(state.hostOf(osd)))
                                    .count()
                            < perHost) {
                members.add(osd);
            }
        };
        preferred.forEachOrdered(offer);
        if (members.size() < pool.size()) {
            working.stream().filter(osd -> !isSsd(osd)).sorted(byDraw(pg)).forEachOrdered(offer);
        }
        return members;
    }

    private FailureDomain domainOf(PgPool pool) {
        return FailureDomain.of(map.crushMap(), pool.crushRule()).orElseThrow();
    }

    private Comparator<Integer> byDraw(PgId pg) {
        return Comparator.comparingDouble(osd -> draw(pg, osd));
    }

    /** Hard disks count as they do for CRUSH, because the pool may need all that share a drive. */
    private boolean isSameDevice(int osd, int other) {
        String device = state.devices().get(osd);
        return osd == other
                || isSsd(osd) && device != null && device.equals(state.devices().get(other));
    }

    private boolean hasRoom(int ssd, PgId pg, boolean isMember) {
        long total = requireNonNull(spaces.get(ssd)).total();
        long bytes = requireNonNull(planned.get(ssd));
        return isMember ? bytes <= CROWDED * total : bytes + pgBytes.applyAsLong(pg.pool()) <= ROOMY * total;
    }

    /** Returns a disk's rank in weighted rendezvous hashing, with which a further disk takes only its share. */
    private double draw(PgId pg, int osd) {
        double uniform = (Integer.toUnsignedLong(CrushHash.hash((int) pg.pool(), pg.seed(), osd)) + 1) / 0x1p32;
        return -StrictMath.log(uniform) / state.weightOf(osd);
    }
}
