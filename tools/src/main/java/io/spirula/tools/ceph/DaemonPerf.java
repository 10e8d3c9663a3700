package io.spirula.tools.ceph;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spirula.common.json.Jackson;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/**
 * Implements {@code ceph daemonperf}: prints the changes of a daemon's performance counters, one line per interval.
 * Shows only the counters that have a short name for the column heading. Source: pybind/ceph_daemon.py, DaemonWatcher.
 */
record DaemonPerf(AdminSocketClient daemon, PrintStream out) {
    private static final int WIDTH = 5;
    private static final int SHOWN = 8;
    private static final int COUNTER = 8;
    private static final int LONGRUNAVG = 4;
    private static final ObjectMapper JSON = Jackson.mapper();

    private record Column(String group, String counter, String heading, int type) {}

    /**
     * Prints the headings, and then one line of counter values per interval.
     *
     * @param count the number of lines; negative for no limit
     */
    void run(long intervalSeconds, long count) throws IOException {
        List<Column> columns = columns();
        StringBuilder groups = new StringBuilder();
        StringBuilder headings = new StringBuilder();
        String group = "";
        for (Column c : columns) {
            if (!c.group.equals(group)) {
                long wide =
                        columns.stream().filter(o -> o.group.equals(c.group)).count() * WIDTH - 1;
                groups.append(centered(c.group, (int) wide)).append(' ');
                group = c.group;
            }
            headings.append(String.format("%-" + (WIDTH - 1) + "s ", c.heading));
        }
        out.println(groups.toString().stripTrailing());
        out.println(headings.toString().stripTrailing());
        JsonNode before = ask("perf dump");
        for (long line = 0; count < 0 || line < count; line++) {
            out.flush();
            LockSupport.parkNanos(intervalSeconds * 1_000_000_000L);
            JsonNode now = ask("perf dump");
            StringBuilder values = new StringBuilder();
            for (Column c : columns) {
                values.append(String.format("%" + (WIDTH - 1) + "s ", value(c, before, now, intervalSeconds)));
            }
            out.println(values.toString().stripTrailing());
            before = now;
        }
    }

    private static String centered(String text, int width) {
        int left = Math.max(0, (width - text.length()) / 2);
        return "-".repeat(left) + text + "-".repeat(Math.max(0, width - text.length() - left));
    }

    private JsonNode ask(String prefix) throws IOException {
        return JSON.readTree(daemon.ask(Map.of("prefix", prefix, "format", "json")));
    }

    private List<Column> columns() throws IOException {
        List<Column> columns = new ArrayList<>();
        for (Map.Entry<String, JsonNode> group : ask("perf schema").properties()) {
            group.getValue().forEachEntry((counter, about) -> {
                String nick = about.path("nick").asText();
                int type = about.path("type").asInt();
                if (!nick.isEmpty() && about.path("priority").asInt() >= SHOWN) {
                    columns.add(new Column(group.getKey(), counter, nick, type));
                }
            });
        }
        return columns;
    }

    private static String value(Column c, JsonNode before, JsonNode now, long seconds) {
        JsonNode is = now.path(c.group).path(c.counter);
        JsonNode was = before.path(c.group).path(c.counter);
        if ((c.type & LONGRUNAVG) != 0) {
            long count = is.path("avgcount").asLong() - was.path("avgcount").asLong();
            double sum = is.path("sum").asDouble() - was.path("sum").asDouble();
            return count == 0 ? "0" : short4(sum / count);
        }
        return short4((c.type & COUNTER) != 0 ? (is.asDouble() - was.asDouble()) / seconds : is.asDouble());
    }

    /** Formats a number with at most four characters. */
    private static String short4(double value) {
        String units = " kMGTPE";
        double rest = value;
        int unit = 0;
        while (rest >= 1000 && unit < units.length() - 1) {
            rest /= 1024;
            unit++;
        }
        String number = rest > 0 && rest < 1
                ? String.format(java.util.Locale.ROOT, "%.2f", rest).substring(1)
                : Long.toString((long) rest);
        return unit == 0 ? number : number + units.charAt(unit);
    }
}
