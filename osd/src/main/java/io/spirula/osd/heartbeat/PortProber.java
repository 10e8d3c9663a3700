package io.spirula.osd.heartbeat;

import io.spirula.common.message.osd.PortProbe;
import io.spirula.common.types.EntityAddr;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Connects to the ports of other OSDs that ask for it, and keeps the last result for each of them. At most one probe of
 * an OSD is in flight. {@link InboundReachability} is the asking side.
 */
public final class PortProber {
    private static final class Probe {
        private final long round;
        private final List<EntityAddr> unreached;
        private int inFlight;

        Probe(PortProbe request) {
            round = request.round();
            unreached = new ArrayList<>(request.addrs());
            inFlight = unreached.size();
        }
    }

    private final BiConsumer<EntityAddr, Consumer<Boolean>> connect;
    private final BooleanSupplier isUnreachable;
    private final Map<Integer, Probe> probes = new HashMap<>();

    /**
     * Creates a prober.
     *
     * @param connect tries to connect to an address, and later says whether it could
     * @param isUnreachable whether this OSD's own peers cannot connect to it
     */
    public PortProber(BiConsumer<EntityAddr, Consumer<Boolean>> connect, BooleanSupplier isUnreachable) {
        this.connect = connect;
        this.isUnreachable = isUnreachable;
    }

    /**
     * Returns the present answer to an OSD's request, and starts the probe if the request is new.
     *
     * @param later gets the result of an urgent request that this call starts
     */
    public PortProbe answer(int osd, PortProbe request, Consumer<PortProbe> later) {
        Probe known = probes.get(osd);
        if (known != null && (known.round == request.round() || known.inFlight > 0)) {
            return answer(known);
        }
        Probe probe = new Probe(request);
        probes.put(osd, probe);
        for (EntityAddr addr : request.addrs()) {
            connect.accept(addr, reached -> {
                if (reached) {
                    probe.unreached.remove(addr);
                }
                if (--probe.inFlight == 0 && request.kind() == PortProbe.Kind.URGENT_REQUEST) {
                    later.accept(answer(probe));
                }
            });
        }
        return answer(probe);
    }

    private PortProbe answer(Probe probe) {
        if (probe.inFlight > 0) {
            return new PortProbe(PortProbe.Kind.PENDING, probe.round, List.of());
        }
        var kind = isUnreachable.getAsBoolean() ? PortProbe.Kind.RESULT_OF_UNREACHABLE_PEER : PortProbe.Kind.RESULT;
        return new PortProbe(kind, probe.round, probe.unreached);
    }
}
