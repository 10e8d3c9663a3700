package io.spirula.mds.rank;

import io.spirula.common.metrics.PerfCounters;
import io.spirula.common.metrics.PerfCounters.Description;
import io.spirula.common.metrics.PerfRegistry;
import io.spirula.mds.state.InodeCache;
import io.spirula.mds.store.Journal;
import java.util.List;

/** The gauges of a rank, under the names that Ceph's dashboards use. */
final class RankPerfGauges {
    private RankPerfGauges() {}

    static void register(InodeCache cache, Journal journal, RankClients clients, PerfRegistry registry) {
        PerfCounters mds = clients.server().counters();
        mds.gauge("inodes", Description.shown("Inodes", "inos", 10), cache::inodeCount);
        mds.gauge(
                "caps",
                Description.shown("Capabilities", "caps", 8),
                clients.coherence().caps()::count);
        var memory = new PerfCounters("mds_mem");
        memory.gauge("ino", Description.shown("Inodes", "ino", 8), cache::inodeCount);
        memory.gauge("dn", Description.shown("Dentries", "dn", 8), cache.directories()::entryCount);
        memory.gauge("dir", Description.shown("Directories", "dir", 8), cache.directories()::fragmentCount);
        memory.gauge(
                "cap",
                Description.shown("Capabilities", "cap", 8),
                clients.coherence().caps()::count);
        var server = new PerfCounters("mds_server");
        server.total(
                "handle_client_request",
                Description.shown("Client requests", "hcr", 8),
                clients.server()::requestCount);
        var sessions = new PerfCounters("mds_sessions");
        sessions.gauge(
                "session_count",
                Description.shown("Session count", "sess", 8),
                () -> clients.sessions().all().size());
        var log = new PerfCounters("mds_log");
        log.gauge("seg", Description.shown("Segments", "segs", 8), journal::segmentCount);
        log.total("replayed", Description.shown("Events replayed", "repl", 8), journal::replayedCount);
        var purge = new PerfCounters("purge_queue");
        purge.gauge(
                "pq_item_in_journal",
                Description.shown("Files that wait for purging or truncation", "pqij", 5),
                clients.coherence().caps().purgeQueue()::backlog);
        cache.counters().register(mds, "inode_cache", "inodes");
        List.of(mds, memory, server, sessions, log, purge).forEach(registry::add);
    }
}
