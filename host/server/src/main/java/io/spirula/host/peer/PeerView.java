package io.spirula.host.peer;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The latest statuses of a server's peers, and the decisions that follow from them.
 *
 * @param self the server's own host name
 * @param peers all entries of {@code --peers}, in their order
 * @param answers the statuses of the others that answer, by host name
 * @param silences the reasons why the remaining ones do not, by host name
 */
public record PeerView(String self, List<Peer> peers, Map<String, PeerStatus> answers, Map<String, String> silences) {
    private static final int MOST_NAMED = 5;

    /** The next step of a server whose disks are empty. */
    public sealed interface Formation {
        record Create() implements Formation {}

        /** One of the members has to give a token. */
        record Join(List<Peer> members) implements Formation {}

        record Wait(String reason) implements Formation {}
    }

    /**
     * Decides what becomes of empty disks. There is never a second cluster, because only the first server creates one,
     * and only on the word of every other one that its disks are empty. A majority would not do: the silent server may
     * have the only copy.
     */
    public Formation formation() {
        List<Peer> members = others(status -> !status.fsid().isEmpty()).toList();
        if (answers.values().stream()
                        .map(PeerStatus::fsid)
                        .filter(fsid -> !fsid.isEmpty())
                        .distinct()
                        .count()
                > 1) {
            return new Formation.Wait("the disks of the other servers belong to several clusters");
        }
        if (!members.isEmpty()) {
            return new Formation.Join(members);
        }
        List<String> unknown = hosts().filter(host -> !host.equals(self) && !has(host, PeerStatus::isEmpty))
                .toList();
        if (!unknown.isEmpty()) {
            return new Formation.Wait("the disks are empty, and other servers may have a cluster: " + explain(unknown));
        }
        Optional<Peer> rival = others(status -> !status.first().equals(first())).findFirst();
        if (rival.isPresent()) {
            return new Formation.Wait("the --peers of " + rival.get().host() + " do not begin with " + first()
                    + ": give all servers the same list");
        }
        return isFirst() ? new Formation.Create() : new Formation.Wait(first() + " has yet to create the cluster");
    }

    public boolean isFirst() {
        return first().equals(self);
    }

    /** Returns the host that may create the cluster. */
    public String first() {
        return peers.getFirst().host();
    }

    public Stream<String> hosts() {
        return peers.stream().map(Peer::host);
    }

    private boolean has(String host, Predicate<PeerStatus> property) {
        PeerStatus status = answers.get(host);
        return status != null && property.test(status);
    }

    private Stream<Peer> others(Predicate<PeerStatus> property) {
        return peers.stream().filter(peer -> has(peer.host(), property));
    }

    /** Returns the present addresses of the other servers' monitors, as entries of {@code mon_host}. */
    public List<String> monitors(String fsid) {
        return hosts().flatMap(host -> Stream.ofNullable(answers.get(host)))
                .filter(status -> status.fsid().equals(fsid))
                .flatMap(status -> status.monitors().stream())
                .toList();
    }

    /**
     * Returns whether this server has to take clients before it has caught up, because they would find no other. Only
     * the first one that serves does so, so that the others still hold up a rolling update or a drain.
     *
     * @param running the hosts that have an OSD up; a silent one of these may well have caught up
     */
    public boolean isLastResort(Collection<String> running) {
        Predicate<String> mayServe = host -> !host.equals(self) && !answers.containsKey(host) && running.contains(host);
        return others(status -> status.isServing() && status.hasCaughtUp())
                        .findAny()
                        .isEmpty()
                && hosts().noneMatch(mayServe)
                && hosts().takeWhile(host -> !host.equals(self)).noneMatch(host -> has(host, PeerStatus::isServing));
    }

    /** Returns a sentence about those of some hosts that do not take part in a cluster now, if there are any. */
    public Optional<String> absent(Collection<String> hosts, String fsid) {
        List<String> absent = hosts.stream()
                .filter(host ->
                        !host.equals(self) && !has(host, status -> status.fsid().equals(fsid)))
                .toList();
        return absent.isEmpty() ? Optional.empty() : Optional.of(explain(absent));
    }

    /** Returns a sentence about the servers whose disks belong to another cluster, if there are any. */
    public Optional<String> strangers(String fsid) {
        return Optional.of(strangerHosts(fsid))
                .filter(hosts -> !hosts.isEmpty())
                .map(this::explain);
    }

    private List<String> strangerHosts(String fsid) {
        return others(status -> !status.fsid().isEmpty() && !status.fsid().equals(fsid))
                .map(Peer::host)
                .toList();
    }

    /** Returns whether this server must take no clients, because another cluster has as many servers as its own. */
    public boolean isOutnumbered(String fsid) {
        return strangerHosts(fsid).size()
                > others(status -> status.fsid().equals(fsid)).count();
    }

    private String explain(List<String> hosts) {
        return hosts.stream()
                        .limit(MOST_NAMED)
                        .map(host -> host + " " + describe(host))
                        .collect(Collectors.joining(", "))
                + (hosts.size() > MOST_NAMED ? ", and " + (hosts.size() - MOST_NAMED) + " more" : "");
    }

    private String describe(String host) {
        PeerStatus status = answers.get(host);
        if (status == null) {
            return hosts().anyMatch(host::equals)
                    ? silences.getOrDefault(host, "does not answer")
                    : "is not among the peers";
        }
        return status.isEmpty()
                ? "has empty disks"
                : status.fsid().isEmpty() ? "is starting" : "has the disks of the cluster " + status.fsid();
    }
}
