package io.spirula.host;

import io.spirula.common.admin.http.HttpServerRequest;
import io.spirula.common.admin.http.HttpServerResponse;
import io.spirula.common.config.ConfigException;
import io.spirula.common.deployment.DeploymentMetadata;
import io.spirula.host.disk.Membership;
import io.spirula.host.peer.Peer;
import io.spirula.host.peer.PeerProtocol;
import io.spirula.host.peer.PeerStatus;
import io.spirula.host.peer.PeerView;
import io.spirula.host.peer.PeerWatcher;
import io.spirula.librados.RadosException;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** Finds the cluster through {@code --peers}. A start waits for the DNS and for the other servers. */
final class PeerDiscovery implements Discovery {
    private final ServerOptions options;
    private final PeerWatcher peers;
    private String reason = "";
    private int waits;
    private int joinAttempts;

    PeerDiscovery(ServerOptions options, PeerWatcher peers) {
        this.options = options;
        this.peers = peers;
    }

    @Override
    public boolean hasMoved(Membership machine, Map<String, String> announced) {
        return HostNetwork.hasMoved(machine, options.address(), peers.ownAddresses());
    }

    @Override
    public List<String> possibleAddresses() {
        return List.of();
    }

    @Override
    public List<String> monitors(Membership machine) {
        return peers.view().monitors(machine.fsid().toString());
    }

    @Override
    public Optional<JoinToken> token(Membership machine) {
        if (!(peers.view().formation() instanceof PeerView.Formation.Join(var members))) {
            return Optional.empty();
        }
        try {
            return Optional.of(JoinToken.decode(peers.protocol().token(members.get(joinAttempts++ % members.size()))))
                    .filter(token -> token.fsid().equals(machine.fsid()));
        } catch (IOException e) {
            return Optional.empty(); // The next attempt asks another peer.
        }
    }

    @Override
    public Optional<PeerView> peers() {
        return Optional.of(peers.view());
    }

    @Override
    public Map<String, String> metadata() {
        String node = peers.options().node();
        return node == null
                ? Map.of(DeploymentMetadata.HAS_PEERS, "true")
                : Map.of(DeploymentMetadata.HAS_PEERS, "true", DeploymentMetadata.NODE, node);
    }

    @Override
    public Optional<HttpServerResponse> answer(
            HttpServerRequest request, Function<String, PeerStatus> status, Supplier<String> token) {
        return request.method().equals("POST") && request.rawPath().equals(PeerProtocol.PATH)
                ? Optional.of(peers.protocol()
                        .answer(
                                peers.options().host(),
                                request.body(),
                                () -> status.apply(peers.view().first()),
                                token))
                : Optional.empty();
    }

    @Override
    public void close() {
        peers.close();
    }

    @Override
    public Optional<Membership> prepare(ServerStartup startup, boolean mayBeEmpty, ServerProbes probes, Pause pause)
            throws IOException, InterruptedException {
        Optional<Membership> known = startup.check(mayBeEmpty);
        known.ifPresent(this::requireOwnDisks);
        probes.setEmpty(known.isEmpty());
        do {
            probes.beginRound();
            if (peers.ownAddresses().isEmpty()) {
                waitBecause(peers.whyNoAddress(), startup, probes);
                continue;
            }
            HostNetwork.Addresses addresses = HostNetwork.named(options.address(), peers.ownAddresses());
            requireReachable(addresses);
            Optional<Membership> membership = known.isPresent()
                    ? Optional.of(startup.resumeAt(known.get(), addresses))
                    : form(startup, addresses, probes);
            if (membership.isPresent()) {
                startup.noteMounts();
                probes.readiness.notServing("the daemons are starting");
                return membership;
            }
        } while (pause.await());
        return Optional.empty();
    }

    /** Refuses the loopback address that {@code /etc/hosts} often gives a machine's own name. */
    private void requireReachable(HostNetwork.Addresses addresses) {
        if (InetAddress.ofLiteral(addresses.ofMonitors()).isLoopbackAddress() && peers.hasRemotePeer()) {
            throw new ConfigException("this server's name has the address " + addresses.ofMonitors()
                    + ", which its peers cannot reach: correct /etc/hosts");
        }
    }

    /** Keeps the copy of another server's disks from running beside the original. */
    private void requireOwnDisks(Membership machine) {
        String self = peers.options().host();
        if (!machine.host().equals(self) && peers.view().hosts().anyMatch(machine.host()::equals)) {
            throw new ConfigException("these disks belong to the server " + machine.host() + ": give " + self
                    + " its own, or empty ones");
        }
    }

    private Optional<Membership> form(ServerStartup startup, HostNetwork.Addresses addresses, ServerProbes probes)
            throws IOException, InterruptedException {
        PeerView view = peers.view();
        switch (view.formation()) {
            case PeerView.Formation.Wait(String why) -> waitBecause(why, startup, probes);
            case PeerView.Formation.Create _ -> {
                if (!options.mayCreate()) {
                    throw new ConfigException(
                            "no server has a cluster, and --if-empty is 'fail': are the disks mounted?");
                }
                probes.setEmpty(false);
                return Optional.of(startup.create(view.self(), addresses));
            }
            case PeerView.Formation.Join(var members) -> {
                Peer member = members.get(joinAttempts++ % members.size());
                JoinToken token;
                try {
                    token = JoinToken.decode(peers.protocol().token(member));
                } catch (IOException e) {
                    waitBecause("cannot join yet: " + member.host() + " " + e.getMessage(), startup, probes);
                    return Optional.empty();
                }
                probes.setEmpty(false);
                try {
                    return Optional.of(startup.join(token, addresses, view));
                } catch (RadosException e) {
                    probes.setEmpty(true);
                    waitBecause(
                            "cannot join yet: the monitors at " + token.monHost() + " fail: " + e.getMessage(),
                            startup,
                            probes);
                }
            }
        }
        return Optional.empty();
    }

    private void waitBecause(String why, ServerStartup startup, ServerProbes probes) {
        probes.readiness.notServing(why);
        // The first answers take a moment.
        if (++waits > 5 && !why.equals(reason)) {
            reason = why;
            startup.out().println("waiting      " + why);
        }
    }
}
