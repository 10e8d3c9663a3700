package io.spirula.host;

import io.spirula.common.admin.http.HttpServerRequest;
import io.spirula.common.admin.http.HttpServerResponse;
import io.spirula.host.disk.Membership;
import io.spirula.host.peer.PeerStatus;
import io.spirula.host.peer.PeerView;
import io.spirula.host.peer.PeerWatcher;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** The way in which a server finds its cluster: by a token, or by the DNS names of its peers. */
sealed interface Discovery extends AutoCloseable permits TokenDiscovery, PeerDiscovery {
    /** Waits for a moment, and returns false if the process is to end. */
    interface Pause {
        boolean await() throws InterruptedException;
    }

    /**
     * Creates, joins or resumes a cluster. Returns nothing if the process is to end first.
     *
     * @param isFirstRun whether empty disks may create or join a cluster
     * @throws ConfigException if the server must not start
     */
    Optional<Membership> prepare(ServerStartup startup, boolean isFirstRun, ServerProbes probes, Pause pause)
            throws IOException, InterruptedException;

    /**
     * Returns whether the daemons have to start again, because addresses have changed.
     *
     * @param announced the addresses that an operator has given, by the names of their hosts
     */
    boolean hasMoved(Membership machine, Map<String, String> announced);

    /** Returns the addresses to which an operator may move this server. */
    List<String> possibleAddresses();

    /** Returns where other servers' monitors may be now, as entries of {@code mon_host}. Never blocks. */
    List<String> monitors(Membership machine);

    /** Returns a token with which a server that has lost its key can get another. It may block for seconds. */
    Optional<JoinToken> token(Membership machine);

    /**
     * Returns the servers that are known by name. Such a name stands for one server whatever its disks and its address
     * are, so an empty directory takes the place of a missing disk.
     */
    default Optional<PeerView> peers() {
        return Optional.empty();
    }

    /** Returns the entries that this way adds to the daemons' metadata. */
    default Map<String, String> metadata() {
        return Map.of();
    }

    /** Answers a request of another server on the probe port, if this way has such requests. */
    default Optional<HttpServerResponse> answer(
            HttpServerRequest request, Function<String, PeerStatus> status, Supplier<String> token) {
        return Optional.empty();
    }

    @Override
    default void close() {}

    static Discovery of(ServerOptions options) {
        return options.peers() == null
                ? new TokenDiscovery(options)
                : new PeerDiscovery(options, new PeerWatcher(options.peers()));
    }
}
