package io.spirula.common.clusterstats;

import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.format.NumberFormats;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.stats.StoreStatfs;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongPredicate;

/**
 * Summarizes the cluster's data and activity for {@code ceph -s} and {@code pg stat}. Ceph: PGMapDigest::print_summary,
 * print_oneline_summary.
 */
public record ClusterUsageSummary(OsdMap map, PgMapDigest digest) {

    public int remapped() {
        return digest.count(state -> (state & PgState.REMAPPED) != 0);
    }

    public StoreStatfs space() {
        return digest.space(map);
    }

    public Json json() {
        ObjectStats total = digest.total();
        StoreStatfs space = space();
        Json json = Json.object()
                .put("pgs_by_state", CommandOutputFormats.pairs(digest.states(), "state_name", "count"))
                .put("num_pgs", digest.numPgs())
                .put("num_pools", map.pools().size())
                .put("num_objects", total.get(Counter.OBJECTS))
                .put("data_bytes", total.get(Counter.BYTES))
                .put("bytes_used", space.used())
                .put("bytes_avail", space.available())
                .put("bytes_total", space.total());
        ratio(json, "unknown_pgs_ratio", s -> s == 0);
        ratio(json, "inactive_pgs_ratio", s -> s != 0 && (s & PgState.ACTIVE) == 0);
        problem(json, total, Counter.OBJECTS_DEGRADED, "degraded");
        problem(json, total, Counter.OBJECTS_MISPLACED, "misplaced");
        problem(json, total, Counter.OBJECTS_UNFOUND, "unfound");
        rates(json);
        return json;
    }

    /** Adds the fraction of all PGs whose state matches a predicate to {@code json}, unless it is zero. */
    private void ratio(Json json, String name, LongPredicate ofState) {
        int count = digest.count(ofState);
        if (count > 0) {
            json.put(name, (double) count / digest.numPgs());
        }
    }

    /**
     * Adds the count, total and ratio of degraded, misplaced or unfound objects to {@code json}, unless the count is
     * zero.
     */
    public static void problem(Json json, ObjectStats total, Counter counter, String name) {
        long n = total.get(counter);
        long copies =
                counter == Counter.OBJECTS_UNFOUND ? total.get(Counter.OBJECTS) : total.get(Counter.OBJECT_COPIES);
        if (n > 0 && copies > 0) {
            json.put(name + "_objects", n).put(name + "_total", copies).put(name + "_ratio", (double) n / copies);
        }
    }

    private void rates(Json json) {
        PgStatsDelta d = digest.delta();
        ObjectStats s = d.stats();
        if (s.get(Counter.OBJECTS_RECOVERED) > 0 || s.get(Counter.BYTES_RECOVERED) > 0) {
            recoveryRates(json, d);
        }
        clientRates(json, d);
    }

    public static void recoveryRates(Json json, PgStatsDelta d) {
        ObjectStats s = d.stats();
        json.put("recovering_objects_per_sec", d.rate(Counter.OBJECTS_RECOVERED))
                .put("recovering_bytes_per_sec", d.rate(Counter.BYTES_RECOVERED))
                .put("recovering_keys_per_sec", d.rate(Counter.KEYS_RECOVERED))
                .put("num_objects_recovered", s.get(Counter.OBJECTS_RECOVERED))
                .put("num_bytes_recovered", s.get(Counter.BYTES_RECOVERED))
                .put("num_keys_recovered", s.get(Counter.KEYS_RECOVERED));
    }

    public static void clientRates(Json json, PgStatsDelta d) {
        ObjectStats s = d.stats();
        if (s.get(Counter.READS) > 0 || s.get(Counter.WRITES) > 0) {
            json.put("read_bytes_sec", d.rate(Counter.READ_KIB))
                    .put("write_bytes_sec", d.rate(Counter.WRITE_KIB))
                    .put("read_op_per_sec", d.rate(Counter.READS))
                    .put("write_op_per_sec", d.rate(Counter.WRITES));
        }
    }

    /**
     * Returns one line for each kind of degraded, misplaced or unfound objects: {@code 1/2 objects degraded (50.000%)}.
     */
    public static List<String> problems(ObjectStats total) {
        List<String> lines = new ArrayList<>();
        long copies = total.get(Counter.OBJECT_COPIES);
        long objects = total.get(Counter.OBJECTS);
        addProblem(lines, total.get(Counter.OBJECTS_DEGRADED), copies, "degraded");
        addProblem(lines, total.get(Counter.OBJECTS_MISPLACED), copies, "misplaced");
        addProblem(lines, total.get(Counter.OBJECTS_UNFOUND), objects, "unfound");
        return lines;
    }

    private static void addProblem(List<String> lines, long n, long of, String what) {
        if (n > 0 && of > 0) {
            lines.add(String.format(Locale.ROOT, "%d/%d objects %s (%.3f%%)", n, of, what, 100.0 * n / of));
        }
    }

    /**
     * Returns the rates of the clients' reads and writes, or an empty text if there are none: {@code 1.2 MiB/s rd, 3
     * KiB/s wr, 5 op/s rd, 6 op/s wr}.
     */
    public static String clientLine(PgStatsDelta d) {
        ObjectStats s = d.stats();
        List<String> parts = new ArrayList<>();
        long reads = s.get(Counter.READS);
        long writes = s.get(Counter.WRITES);
        if (reads <= 0 && writes <= 0) {
            return "";
        }
        if (reads > 0) {
            parts.add(NumberFormats.bytes(d.rate(Counter.READ_KIB)) + "/s rd");
        }
        if (writes > 0) {
            parts.add(NumberFormats.bytes(d.rate(Counter.WRITE_KIB)) + "/s wr");
        }
        parts.add(NumberFormats.count(d.rate(Counter.READS)) + " op/s rd");
        parts.add(NumberFormats.count(d.rate(Counter.WRITES)) + " op/s wr");
        return String.join(", ", parts);
    }

    public static String recoveryLine(PgStatsDelta d) {
        ObjectStats s = d.stats();
        if (s.get(Counter.OBJECTS_RECOVERED) <= 0 && s.get(Counter.BYTES_RECOVERED) <= 0) {
            return "";
        }
        String text = NumberFormats.bytes(d.rate(Counter.BYTES_RECOVERED)) + "/s";
        if (s.get(Counter.KEYS_RECOVERED) > 0) {
            text += ", " + NumberFormats.count(d.rate(Counter.KEYS_RECOVERED)) + " keys/s";
        }
        return text + ", " + NumberFormats.count(d.rate(Counter.OBJECTS_RECOVERED)) + " objects/s";
    }

    /** Returns the sections data and io of {@code ceph -s}. The section io is omitted if there is no activity. */
    public String text() {
        ObjectStats total = digest.total();
        int pgs = digest.numPgs();
        List<String> pgLines = new ArrayList<>();
        long unknown = digest.count(s -> s == 0);
        long inactive = digest.count(s -> s != 0 && (s & PgState.ACTIVE) == 0);
        if (unknown > 0) {
            pgLines.add(String.format(Locale.ROOT, "%.3f%% pgs unknown", 100.0 * unknown / pgs));
        }
        if (inactive > 0) {
            pgLines.add(String.format(Locale.ROOT, "%.3f%% pgs not active", 100.0 * inactive / pgs));
        }
        pgLines.addAll(problems(total));
        int most = digest.states().values().stream().reduce(0, Math::max);
        String format = "%-" + Integer.toString(most).length() + "d %s";
        digest.states().forEach((state, count) -> pgLines.add(String.format(format, count, state)));
        StringBuilder out = new StringBuilder("    pools:   " + map.pools().size() + " pools, " + pgs + " pgs\n");
        out.append("    objects: " + NumberFormats.count(total.get(Counter.OBJECTS)) + " objects, "
                + NumberFormats.bytes(total.get(Counter.BYTES)) + "\n");
        out.append("    usage:   " + spaceText() + "\n");
        out.append("    pgs:     " + String.join("\n             ", pgLines) + "\n");
        PgStatsDelta d = digest.delta();
        String client = clientLine(d);
        String recovery = recoveryLine(d);
        if (!client.isEmpty() || !recovery.isEmpty()) {
            out.append(" \n  io:\n");
            out.append(client.isEmpty() ? "" : "    client:   " + client + "\n");
            out.append(recovery.isEmpty() ? "" : "    recovery: " + recovery + "\n");
        }
        return out.toString();
    }

    /** Returns the one-line summary that {@code ceph pg stat} prints. */
    public String oneLine() {
        ObjectStats total = digest.total();
        List<String> states = new ArrayList<>();
        digest.states().forEach((state, count) -> states.add(count + " " + state));
        StringBuilder out = new StringBuilder(digest.numPgs() + " pgs: " + String.join(", ", states) + "; ");
        out.append(NumberFormats.bytes(total.get(Counter.BYTES)) + " data, " + spaceText());
        PgStatsDelta d = digest.delta();
        String client = clientLine(d);
        out.append(client.isEmpty() ? "" : "; " + client);
        List<String> problems = problems(total);
        out.append(problems.isEmpty() ? "" : "; " + String.join("; ", problems));
        String recovery = recoveryLine(d);
        out.append(recovery.isEmpty() ? "" : "; " + recovery + " recovering");
        return out.toString();
    }

    private String spaceText() {
        StoreStatfs space = space();
        return NumberFormats.bytes(space.used()) + " used, " + NumberFormats.bytes(space.available()) + " / "
                + NumberFormats.bytes(space.total()) + " avail";
    }
}
