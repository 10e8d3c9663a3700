package io.spirula.tools.osdmaptool;

import io.spirula.common.format.NumberFormats;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.UpActing;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.types.PgId;
import java.io.PrintStream;
import java.util.List;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Prints the mapping of all placement groups, and statistics by OSD. Implements {@code --test-map-pgs} and similar
 * options.
 */
final class PlacementReport {
    private final OsdMap map;
    private final OsdMapToolOptions options;
    private final RandomGenerator random;
    private final PrintStream out;
    private final int[] count;
    private final int[] first;
    private final int[] primary;
    private final TreeMap<Integer, Integer> sizes = new TreeMap<>();

    /**
     * Creates the report.
     *
     * @param random the source of random numbers for {@code --test-random}, which places the PGs at random
     */
    PlacementReport(OsdMap map, OsdMapToolOptions options, RandomGenerator random, PrintStream out) {
        this.map = map;
        this.options = options;
        this.random = random;
        this.out = out;
        count = new int[map.maxOsd()];
        first = new int[map.maxOsd()];
        primary = new int[map.maxOsd()];
    }

    void print() {
        map.pools().forEach((id, pool) -> {
            if (options.pool == -1 || options.pool == id) {
                pool(id, pool);
            }
        });
        byOsd();
        sizes.forEach((size, pgs) -> out.println("size " + size + "\t" + pgs));
    }

    private void pool(long id, PgPool pool) {
        out.println("pool " + id + " pg_num " + pool.pgNum());
        for (int i = 0; i < pool.pgNum(); i++) {
            PgId pg = new PgId(id, i);
            UpActing where = options.testRandom ? anywhere(pool.size()) : map.pgToUpActing(pg);
            sizes.merge(where.acting().size(), 1, Integer::sum);
            if (options.testMapPgsDump) {
                out.println(pg + "\t" + list(where.acting()) + "\t" + where.actingPrimary());
            } else if (options.testMapPgsDumpAll) {
                out.println(options.testRandom ? pg + " raw ([], p0) up ([], p0) acting ([], p0)" : line(map, pg));
            }
            count(where);
        }
    }

    private UpActing anywhere(int size) {
        if (size == 0 || map.maxOsd() == 0) {
            return UpActing.NOWHERE;
        }
        List<Integer> osds = IntStream.range(0, size)
                .mapToObj(i -> random.nextInt(map.maxOsd()))
                .toList();
        return new UpActing(osds, osds.getFirst(), osds, osds.getFirst());
    }

    private void count(UpActing where) {
        for (int osd : where.acting()) {
            add(count, osd);
        }
        if (!where.acting().isEmpty()) {
            add(first, where.acting().get(0));
        }
        add(primary, where.actingPrimary());
    }

    private static void add(int[] counts, int osd) {
        if (osd >= 0 && osd < counts.length) {
            counts[osd]++;
        }
    }

    private boolean counts(int osd) {
        Integer weight = map.crushMap().itemWeight(osd);
        return map.isIn(osd) && weight != null && weight > 0;
    }

    private void byOsd() {
        out.println("#osd\tcount\tfirst\tprimary\tc wt\twt");
        int[] osds = IntStream.range(0, count.length).filter(this::counts).toArray();
        int least = -1;
        int most = -1;
        for (int i : osds) {
            out.println("osd." + i + "\t" + count[i] + "\t" + first[i] + "\t" + primary[i] + "\t"
                    + share(java.util.Objects.requireNonNullElse(map.crushMap().itemWeight(i), 0)) + "\t"
                    + share(map.osd(i).weight()));
            if (count[i] > 0) {
                least = least < 0 || count[i] < count[least] ? i : least;
                most = most < 0 || count[i] > count[most] ? i : most;
            }
        }
        deviation(osds);
        if (least >= 0) {
            out.println(" min osd." + least + " " + count[least]);
            out.println(" max osd." + most + " " + count[most]);
        }
    }

    private void deviation(int[] osds) {
        int in = osds.length;
        long total = IntStream.of(osds).mapToLong(i -> count[i]).sum();
        long average = in == 0 ? 0 : total / in;
        double squares = 0;
        for (int i : osds) {
            squares += (double) (average - count[i]) * (average - count[i]);
        }
        double deviation = Math.sqrt(squares / in);
        double expected = Math.sqrt((double) total / in * (1.0 - 1.0 / in));
        out.println(" in " + in);
        out.println(" avg " + average + " stddev " + number(deviation) + " (" + number(deviation / average)
                + "x) (expected " + number(expected) + " " + number(expected / average) + "x))");
    }

    /** Formats a number for the report. NaN is printed with a sign, to match the output of Ceph's osdmaptool. */
    private static String number(double value) {
        return Double.isNaN(value) ? "-nan" : NumberFormats.plain(value);
    }

    private static String share(int fixedPoint) {
        return NumberFormats.plain(fixedPoint / (float) OsdMapEntry.IN);
    }

    /** Returns the mapping of a placement group as text: {@code 3.5 raw ([4,3,0], p4) up (…) acting (…)}. */
    static String line(OsdMap map, PgId pg) {
        UpActing where = map.pgToUpActing(pg);
        List<Integer> raw = map.pgToRawOsds(pg);
        int rawPrimary =
                raw.stream().filter(osd -> osd != UpActing.NONE).findFirst().orElse(-1);
        return pg + " raw (" + list(raw) + ", p" + rawPrimary + ") up (" + list(where.up()) + ", p" + where.upPrimary()
                + ") acting (" + list(where.acting()) + ", p" + where.actingPrimary() + ")";
    }

    static String list(List<Integer> osds) {
        return osds.stream().map(String::valueOf).collect(Collectors.joining(",", "[", "]"));
    }
}
