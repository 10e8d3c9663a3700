package io.spirula.host.peer;

import io.spirula.common.config.ConfigException;
import io.spirula.common.msgr.LocalAddresses;
import io.spirula.host.disk.DiskSet;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps asking the DNS for this server's own address, and the other servers for their status. Each name has at most one
 * thread, so a hanging one delays no other. Any thread may read the results without waiting.
 */
public final class PeerWatcher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerWatcher.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration ANSWER_LIFETIME = Duration.ofSeconds(8);

    private record Answer(PeerStatus status, long askedNanos) {}

    private final PeerOptions options;
    private final PeerProtocol protocol;
    private final Set<String> inFlight = ConcurrentHashMap.newKeySet();
    private final Map<String, Answer> answers = new ConcurrentHashMap<>();
    private final Map<String, String> silences = new ConcurrentHashMap<>();
    private final Thread thread;
    private volatile List<Peer> peers;
    private volatile List<InetAddress> ownAddresses = List.of();
    private @Nullable String listFailure;

    /**
     * Starts to ask.
     *
     * @throws ConfigException if the entries are malformed, or can never name this server
     */
    public PeerWatcher(PeerOptions options) {
        this.options = options;
        peers = options.read();
        if (!options.isFile() && own().isEmpty()) {
            throw new ConfigException(whyNoAddress());
        }
        protocol = new PeerProtocol(options.secret());
        thread = Thread.ofPlatform().name("peers").daemon().unstarted(this::watch);
        thread.start();
    }

    public PeerOptions options() {
        return options;
    }

    public PeerProtocol protocol() {
        return protocol;
    }

    private void watch() {
        try {
            while (true) {
                readList();
                for (Peer peer : peers) {
                    if (inFlight.add(peer.host())) {
                        Thread.ofVirtual().name("peer").start(() -> ask(peer));
                    }
                }
                Thread.sleep(PERIOD.multipliedBy(1 + peers.size() / 50));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void readList() {
        try {
            peers = options.read();
            listFailure = null;
        } catch (ConfigException e) {
            if (!DiskSet.describe(e).equals(listFailure)) {
                listFailure = DiskSet.describe(e);
                LOG.warn("keeping the last peers: {}", listFailure);
            }
        }
    }

    private void ask(Peer peer) {
        long now = System.nanoTime();
        try {
            if (peer.host().equals(options.host())) {
                ownAddresses = Stream.of(InetAddress.getAllByName(peer.name()))
                        .sorted(Comparator.comparing(InetAddress::getHostAddress))
                        .toList();
            } else {
                answers.put(peer.host(), new Answer(protocol.status(peer, ANSWER_TIMEOUT), now));
            }
        } catch (UnknownHostException e) {
            LOG.debug("{} is not in the DNS", peer.name(), e); // The last address stays through a failure of the DNS.
        } catch (IOException e) {
            answers.remove(peer.host());
            silences.put(peer.host(), DiskSet.describe(e));
        } finally {
            inFlight.remove(peer.host());
        }
    }

    public PeerView view() {
        List<Peer> listed = peers;
        Map<String, PeerStatus> fresh = new HashMap<>();
        for (Peer peer : listed) {
            Answer answer = answers.get(peer.host());
            if (answer != null && System.nanoTime() - answer.askedNanos() < ANSWER_LIFETIME.toNanos()) {
                fresh.put(peer.host(), answer.status());
            }
        }
        return new PeerView(options.host(), listed, fresh, Map.copyOf(silences));
    }

    private Optional<Peer> own() {
        return peers.stream().filter(peer -> peer.host().equals(options.host())).findFirst();
    }

    /** Returns the addresses that this server's name has had last. There are none until it has resolved once. */
    public List<InetAddress> ownAddresses() {
        return ownAddresses;
    }

    /** Returns whether the name of a server has an address outside of this machine. Waits for the DNS. */
    public boolean hasRemotePeer() {
        return peers.stream().anyMatch(peer -> {
            InetAddress address = new InetSocketAddress(peer.name(), peer.port()).getAddress();
            return address != null && !LocalAddresses.contains(address);
        });
    }

    /** Returns the reason why {@link #ownAddresses} is empty. */
    public String whyNoAddress() {
        return own().map(peer -> "this server's name " + peer.name() + " is not in the DNS")
                .orElse("no entry of --peers begins with this server's name, " + options.host());
    }

    @Override
    public void close() {
        thread.interrupt();
        protocol.close();
    }
}
