package io.spirula.mon.session;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityName;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** All sessions of a monitor in the order of their creation. */
public final class MonSessionMap {
    /**
     * The number of sessions up to which a peon reports its list of clients to the leader with every lease
     * acknowledgement. With more sessions, the list is sent only once per tick.
     */
    private static final int ALWAYS_LISTED_MAX = 256;

    private final Set<MonSession> all = new LinkedHashSet<>();

    private final NavigableMap<Integer, SessionFeatureCounts> peonFeatures = new TreeMap<>();
    private final NavigableMap<Integer, List<ClientInstance>> peonClients = new TreeMap<>();
    private boolean isListDue;
    private long added;

    public void add(MonSession session) {
        all.add(session);
        added++;
    }

    public void remove(MonSession session) {
        all.remove(session);
    }

    /** Returns the number of sessions that have been created since the start. */
    public long added() {
        return added;
    }

    public int count() {
        return all.size();
    }

    public List<MonSession> all() {
        return List.copyOf(all);
    }

    /**
     * Returns the features of the clients of this monitor. On the leader, includes those that the peons have reported.
     */
    public SessionFeatureCounts features() {
        SessionFeatureCounts sum = SessionFeatureCounts.of(all);
        for (SessionFeatureCounts others : peonFeatures.values()) {
            sum = sum.plus(others);
        }
        return sum;
    }

    /** Discards the client features and client lists that peons have reported. Called after an election. */
    public void clearPeonReports() {
        peonFeatures.clear();
        peonClients.clear();
    }

    /**
     * Makes this peon's next {@link #report} to the leader include the list of its clients, even if the list is long.
     */
    public void listClientsSoon() {
        isListDue = true;
    }

    /**
     * Encodes a peon's report to the leader about its clients. It always has their feature bits. It lists the clients
     * themselves only if there are few, or after {@link #listClientsSoon}.
     */
    public Bytes report() {
        Encoder out = new Encoder().put(SessionFeatureCounts.CODEC, SessionFeatureCounts.of(all));
        if (isListDue || all.size() <= ALWAYS_LISTED_MAX) {
            isListDue = false;
            out.list(ClientInstance.of(all), (client, o) -> o.put(ClientInstance.CODEC, client));
        }
        return out.toBytes();
    }

    /** Records the {@link #report} of a peon. */
    public void reported(int rank, Bytes report) {
        Decoder in = new Decoder(report);
        if (in.hasRemaining()) {
            peonFeatures.put(rank, in.get(SessionFeatureCounts.CODEC));
        }
        if (in.hasRemaining()) {
            peonClients.put(rank, in.list(d -> d.get(ClientInstance.CODEC)));
        }
    }

    /** Returns the entity names of the clients, at this monitor or at peons, whose address equals a blocklist entry. */
    public List<EntityName> keysAt(EntityAddr entry) {
        return Stream.concat(Stream.of(ClientInstance.of(all)), peonClients.values().stream())
                .flatMap(List::stream)
                .filter(client -> client.address().equals(entry))
                .map(ClientInstance::key)
                .distinct()
                .toList();
    }

    /** Calls {@code action} for every session with a subscription to {@code what}. */
    public void subscribers(String what, Consumer<MonSession> action) {
        for (MonSession session : all()) {
            if (session.subscriptions().containsKey(what)) {
                action.accept(session);
            }
        }
    }

    /** Calls {@code action} for every subscription of a kind, with its session and its name. */
    public void subscriptions(Predicate<String> kind, BiConsumer<MonSession, String> action) {
        for (MonSession session : all()) {
            for (String what : List.copyOf(session.subscriptions().keySet())) {
                if (kind.test(what)) {
                    action.accept(session, what);
                }
            }
        }
    }
}
