package io.spirula.mgr.status;

import static io.spirula.common.command.CommandPreconditions.invalidIf;

import io.spirula.common.clusterstats.PgStatsDelta;
import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.format.NumberFormats;
import io.spirula.common.pg.ObjectStats;
import io.spirula.mgr.stats.PgMap;
import io.spirula.mgr.stats.ServiceDaemonRegistry;
import java.util.List;

/** The commands for services and I/O rates. Sources: mgr/DaemonServer.cc, pybind/mgr/iostat. */
public record ServiceCommands(PgMap pgMap, ServiceDaemonRegistry serviceDaemons) {
    public void register(CommandCatalog commands) {
        commands.json("service dump", c -> serviceDaemons.dump());
        commands.json("service status", c -> serviceDaemons.status());
        commands.on("iostat", this::iostat);
    }

    /**
     * Returns a line with the current rates of clients' reads and writes, optionally below a heading. Source:
     * pybind/mgr/iostat.
     */
    private CommandHandlerResult iostat(CommandInvocation call) {
        long width = call.integer("width", 80);
        invalidIf(width < 0 || width > 10_000, "no terminal is " + width + " columns wide");
        PgStatsDelta now = pgMap.delta(null);
        long read = now.rate(ObjectStats.Counter.READ_KIB);
        long written = now.rate(ObjectStats.Counter.WRITE_KIB);
        long reads = now.rate(ObjectStats.Counter.READS);
        long writes = now.rate(ObjectStats.Counter.WRITES);
        List<String> headings = List.of("Read", "Write", "Total", "Read IOPS", "Write IOPS", "Total IOPS");
        List<String> values = List.of(
                NumberFormats.bytes(read) + "/s",
                NumberFormats.bytes(written) + "/s",
                NumberFormats.bytes(read + written) + "/s",
                Long.toString(reads),
                Long.toString(writes),
                Long.toString(reads + writes));
        int column = (int) Math.max(12, width / headings.size() - 1);
        StringBuilder out = new StringBuilder();
        if (call.flag("print_header")) {
            String rule = ("+" + "-".repeat(column)).repeat(headings.size()) + "+\n";
            out.append(rule).append(line(headings, column)).append(rule);
        }
        return CommandHandlerResult.output(out.append(line(values, column)).toString());
    }

    private static String line(List<String> cells, int width) {
        StringBuilder line = new StringBuilder();
        cells.forEach(c -> line.append('|')
                .append(" ".repeat(Math.max(0, width - 1 - c.length())))
                .append(c)
                .append(' '));
        return line.append("|\n").toString();
    }
}
