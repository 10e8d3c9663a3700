package io.spirula.host;

import io.spirula.common.config.ConfigException;
import io.spirula.host.disk.DiskSet;
import io.spirula.host.disk.Membership;
import io.spirula.host.peer.Peer;
import io.spirula.host.peer.PeerView;
import io.spirula.host.peer.PeerWatcher;
import io.spirula.librados.RadosException;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.util.Optional;

/** Prepares the disks of a server that has {@code --peers}. It waits for the DNS and for the other servers. */
final class PeerStartup {
    /** Waits for a moment, and returns false if the process is to end. */
    interface Pause {
        boolean await() throws InterruptedException;
    }

    private final ServerOptions options;
    private final DiskSet disks;
    private final PeerWatcher peers;
    private final ServerProbes probes;
    private final PrintStream out;
    private String reason = "";
    private int waits;
    private int joinAttempts;

    PeerStartup(ServerOptions options, DiskSet disks, PeerWatcher peers, ServerProbes probes, PrintStream out) {
        this.options = options;
        this.disks = disks;
        this.peers = peers;
        this.probes = probes;
        this.out = out;
    }

    /**
     * Returns this server's membership, or nothing if the process is to end first.
     *
     * @throws ConfigException if the server must not start
     */
    Optional<Membership> prepare(boolean mayBeEmpty, Pause pause) throws IOException, InterruptedException {
        ServerStartup startup = new ServerStartup(options, disks, out);
        Optional<Membership> known = startup.check(mayBeEmpty);
        known.ifPresent(this::requireOwnDisks);
        probes.setEmpty(known.isEmpty());
        do {
            probes.beginRound();
            if (peers.ownAddresses().isEmpty()) {
                waitBecause(peers.whyNoAddress());
                continue;
            }
            HostNetwork.Addresses addresses = HostNetwork.named(options.address(), peers.ownAddresses());
            requireReachable(addresses);
            Optional<Membership> membership = known.isPresent()
                    ? Optional.of(startup.resumeAt(known.get(), addresses))
                    : form(startup, addresses);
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

    private Optional<Membership> form(ServerStartup startup, HostNetwork.Addresses addresses)
            throws IOException, InterruptedException {
        PeerView view = peers.view();
        switch (view.formation()) {
            case PeerView.Formation.Wait(String why) -> waitBecause(why);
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
                    waitBecause("cannot join yet: " + member.host() + " " + e.getMessage());
                    return Optional.empty();
                }
                probes.setEmpty(false);
                try {
                    return Optional.of(startup.join(token, addresses, view));
                } catch (RadosException e) {
                    probes.setEmpty(true);
                    waitBecause("cannot join yet: the monitors at " + token.monHost() + " fail: " + e.getMessage());
                }
            }
        }
        return Optional.empty();
    }

    private void waitBecause(String why) {
        probes.readiness.notServing(why);
        // The first answers take a moment.
        if (++waits > 5 && !why.equals(reason)) {
            reason = why;
            out.println("waiting      " + why);
        }
    }
}
