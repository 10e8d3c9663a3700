package io.spirula.host;

import io.spirula.common.config.MonHostParser;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.host.disk.Membership;
import io.spirula.mgr.plan.ClusterState;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Finds the cluster by a join token at first, and later by the monitors' last addresses and the operator's news. */
final class TokenDiscovery implements Discovery {
    private static final int ADDRESSES_MAX = 64;

    private final ServerOptions options;
    private volatile Map<String, String> announced = Map.of();

    /** The address from which the daemons connect. After a move, that is the old one for as long as it exists. */
    private Optional<String> source = Optional.empty();

    TokenDiscovery(ServerOptions options) {
        this.options = options;
    }

    @Override
    public Optional<Membership> prepare(ServerStartup startup, boolean isFirstRun, ServerProbes probes, Pause pause)
            throws IOException, InterruptedException {
        if (isFirstRun) {
            Map<String, String> found = new TreeMap<>();
            startup.disks()
                    .onEach(
                            startup.disks().all(),
                            disk -> Files.isReadable(disk.path()) && Files.isDirectory(disk.path())
                                    ? disk.announced()
                                    : Map.<String, String>of())
                    .values()
                    .forEach(found::putAll);
            announced = found;
        }
        return Optional.of(startup.prepare(isFirstRun && options.mayCreate(), announced));
    }

    @Override
    public boolean hasMoved(Membership machine, Map<String, String> news) {
        String wanted = news.getOrDefault(machine.host(), machine.address());
        boolean isNew = !announced.entrySet().containsAll(news.entrySet());
        announced = news;
        return hasLostSource(machine)
                || isNew && news.size() > (news.containsKey(machine.host()) ? 1 : 0)
                || options.address() == null
                        && (!wanted.equals(machine.address()) && HostNetwork.isOwn(wanted)
                                || HostNetwork.hasMoved(machine));
    }

    /** Connections from an address that is gone would hang for many minutes. */
    private boolean hasLostSource(Membership machine) {
        Optional<String> last = source;
        source = HostNetwork.source(machine).or(() -> last);
        return !source.equals(last)
                && last.filter(address -> !HostNetwork.isOwn(address)).isPresent();
    }

    @Override
    public Optional<JoinToken> token(Membership machine) {
        return Optional.ofNullable(options.token())
                .filter(token -> Instant.now().isBefore(token.expiry()));
    }

    @Override
    public List<String> possibleAddresses() {
        return options.address() == null
                ? HostNetwork.ownAddresses().limit(ADDRESSES_MAX).toList()
                : List.of();
    }

    @Override
    public List<String> monitors(Membership machine) {
        List<EntityAddr> last = MonHostParser.parse(machine.monHost()).stream()
                .map(EntityAddrs::front)
                .toList();
        Stream<EntityAddr> guessed = announced.entrySet().stream()
                .filter(host -> machine.monitorHosts().isEmpty()
                        || machine.monitorHosts().contains(host.getKey()))
                .flatMap(host -> last.stream().map(old -> EntityAddr.msgr2(host.getValue(), old.port(), 0)));
        return Stream.concat(guessed, last.stream())
                .distinct()
                .map(address -> ClusterState.monHost(List.of(address)))
                .toList();
    }
}
