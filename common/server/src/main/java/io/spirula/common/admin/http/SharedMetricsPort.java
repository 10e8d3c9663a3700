package io.spirula.common.admin.http;

import io.spirula.common.metrics.text.PrometheusTextWriter;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A port with the metrics of all daemons that have chosen its address within this process, as those of {@code spirula
 * server} can. One page has the series of all of them, except for those of a daemon that does not answer in time.
 */
public final class SharedMetricsPort {
    /** A daemon whose metrics are on the port. Its methods run on the threads of HTTP requests. */
    public interface Member {
        /** Returns the daemon's name for the log. */
        String name();

        /** Returns a number that is highest for the member that answers the port's requests. */
        long precedence();

        /**
         * Reads the daemon's metrics.
         *
         * @param isAnswering whether this member answers the request, and so adds the series that several could have
         */
        PrometheusTextWriter metrics(boolean isAnswering) throws TimeoutException;

        /** Answers a request, with {@code page} as the source of the metrics of all members. */
        HttpServerResponse answer(HttpServerRequest request, PrometheusScrapeHandler.MetricsCollector page);
    }

    private record Key(Object group, InetSocketAddress address) {}

    private static final Logger LOG = LoggerFactory.getLogger(SharedMetricsPort.class);

    /** A port belongs to the whole process, so this table does, too. */
    private static final Map<Key, SharedMetricsPort> OPEN = new HashMap<>();

    private final List<Member> members = new CopyOnWriteArrayList<>();
    private final BlockingHttpPort server;

    private SharedMetricsPort(InetSocketAddress address) throws IOException {
        server = BlockingHttpPort.listen(address, null, this::answer);
    }

    /**
     * Adds a daemon to the listener at an address, which the first daemon opens.
     *
     * @param group equal for the daemons that may share a port, such as the fsid of their cluster
     * @throws IOException if the address cannot be bound
     */
    public static SharedMetricsPort join(Member member, Object group, InetSocketAddress address) throws IOException {
        boolean isWildcard = address.getAddress().isAnyLocalAddress();
        Key key = new Key(group, isWildcard ? new InetSocketAddress(address.getPort()) : address);
        synchronized (OPEN) {
            SharedMetricsPort port = OPEN.get(key);
            if (port == null) {
                port = new SharedMetricsPort(address);
                OPEN.put(key, port);
            }
            port.members.add(member);
            return port;
        }
    }

    /** Removes a daemon. The last one closes the port. */
    public void leave(Member member) {
        synchronized (OPEN) {
            members.remove(member);
            if (members.isEmpty()) {
                OPEN.values().remove(this);
                server.close();
            }
        }
    }

    public InetSocketAddress address() {
        return server.address();
    }

    private HttpServerResponse answer(HttpServerRequest request) {
        List<Member> others = new ArrayList<>(members);
        if (others.isEmpty()) {
            return HttpServerResponse.of(503, "text/plain", "no daemon runs here\n");
        }
        Member first = Collections.max(others, Comparator.comparingLong(Member::precedence));
        others.remove(first);
        return first.answer(request, () -> page(first, others));
    }

    /** Reads all members at once, so that the deadlines of those that hang do not add up. */
    private static PrometheusTextWriter page(Member first, List<Member> others) throws TimeoutException {
        List<CompletableFuture<Optional<PrometheusTextWriter>>> pages = others.stream()
                .map(other -> CompletableFuture.supplyAsync(() -> read(other, false), Thread::startVirtualThread))
                .toList();
        List<PrometheusTextWriter> found = new ArrayList<>();
        read(first, true).ifPresent(found::add);
        pages.forEach(page -> page.join().ifPresent(found::add));
        return found.stream().reduce(PrometheusTextWriter::add).orElseThrow(TimeoutException::new);
    }

    private static Optional<PrometheusTextWriter> read(Member member, boolean isAnswering) {
        try {
            return Optional.of(member.metrics(isAnswering));
        } catch (TimeoutException | RejectedExecutionException e) {
            LOG.info("the metrics lack those of {}, which does not answer", member.name());
            return Optional.empty();
        }
    }
}
