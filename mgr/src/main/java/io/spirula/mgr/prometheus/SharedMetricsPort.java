package io.spirula.mgr.prometheus;

import io.spirula.common.admin.http.BlockingHttpPort;
import io.spirula.common.admin.http.HttpServerRequest;
import io.spirula.common.admin.http.HttpServerResponse;
import io.spirula.common.types.Uuid;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** The listener of the managers that have one process and one address, as those of {@code spirula server} do. */
final class SharedMetricsPort {
    /** A port belongs to the whole process, so this table does, too. */
    private static final Map<Key, SharedMetricsPort> OPEN = new HashMap<>();

    private final List<PrometheusModule> members = new CopyOnWriteArrayList<>();
    private final BlockingHttpPort server;

    private record Key(Uuid cluster, InetSocketAddress address) {}

    private SharedMetricsPort(InetSocketAddress address) throws IOException {
        server = BlockingHttpPort.listen(address, null, this::answer);
    }

    /** Adds a manager to the listener at an address, which the first manager opens. */
    static SharedMetricsPort join(PrometheusModule member, Uuid cluster, InetSocketAddress address) throws IOException {
        Key key = new Key(cluster, address);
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

    void leave(PrometheusModule member) {
        synchronized (OPEN) {
            members.remove(member);
            if (members.isEmpty()) {
                OPEN.values().remove(this);
                server.close();
            }
        }
    }

    InetSocketAddress address() {
        return server.address();
    }

    private HttpServerResponse answer(HttpServerRequest request) {
        List<PrometheusModule> others = new ArrayList<>(members);
        if (others.isEmpty()) {
            return HttpServerResponse.of(503, "text/plain", "no manager runs here\n");
        }
        PrometheusModule best = Collections.max(others, Comparator.comparingLong(PrometheusModule::precedence));
        others.remove(best);
        return best.answer(request, others);
    }
}
