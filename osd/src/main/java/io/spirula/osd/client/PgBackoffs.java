package io.spirula.osd.client;

import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.message.op.OsdBackoff;
import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.Features;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.op.PgObjectRange;
import io.spirula.osd.pgcore.PgMembership;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The backoffs that clients have for one PG's objects. Requests that a client sent before it received a backoff are
 * dropped, and the client sends them again, in order, after the release. So requests that wait for an OSD that is down
 * take no memory from requests that can be served.
 *
 * <p>A backoff that is released before the client has acknowledged it stays in effect until the acknowledgement
 * arrives. The client repeats all requests that it sent before, and none of them may overtake an earlier one.
 *
 * <p>Source: Ceph's dev/osd_internals/backoff, PG::add_backoff and release_backoffs, Session::check_backoff.
 */
public final class PgBackoffs {
    /**
     * The maximum number of backoffs for one connection in one PG, and for one key's single objects. Further requests
     * are queued on the OSD instead, where they count in their key's share of the memory.
     */
    private static final int MAX_PER_CLIENT = 1000;

    private enum State {
        SENT,
        ACKNOWLEDGED,
        RELEASED
    }

    private static final class Backoff {
        private final long id;
        private final String user;
        private final ObjectId begin;
        private final ObjectId end;
        private State state = State.SENT;

        Backoff(long id, String user, ObjectId begin, ObjectId end) {
            this.id = id;
            this.user = user;
            this.begin = begin;
            this.end = end;
        }

        boolean covers(ObjectId object) {
            int fromBegin = object.compareTo(begin);
            return fromBegin == 0 || fromBegin > 0 && object.compareTo(end) < 0;
        }
    }

    private final PgMembership pg;
    private final OsdServicesForClientOps osd;
    private final Map<Connection, List<Backoff>> byClient = new LinkedHashMap<>(0);

    PgBackoffs(PgMembership pg, OsdServicesForClientOps osd) {
        this.pg = pg;
        this.osd = osd;
    }

    /** Returns whether a backoff of the client covers the request. */
    boolean covers(ClientOp op) {
        List<Backoff> backoffs = byClient.isEmpty() ? null : byClient.get(op.connection());
        if (backoffs == null) {
            return false;
        }
        ObjectId object = op.message().object();
        return backoffs.stream().anyMatch(b -> b.covers(object));
    }

    /**
     * Sends the request's client a backoff for the whole PG. Returns false if the client does not support backoffs or
     * has too many.
     */
    boolean blockPg(ClientOp op) {
        PgPool pool = pg.pool();
        if (pool == null) {
            return false;
        }
        PgObjectRange all = PgObjectRange.of(pg.id().pg(), pool.pgNum());
        return block(op, all.begin(), all.end());
    }

    /**
     * Sends the request's client a backoff for one object. Returns false if the client does not support backoffs or has
     * too many.
     */
    boolean blockObject(ClientOp op, ObjectId object) {
        String user = op.user();
        long ofKey = byClient.values().stream()
                .flatMap(List::stream)
                .filter(backoff -> backoff.user.equals(user))
                .count();
        return ofKey < MAX_PER_CLIENT && block(op, object, object);
    }

    private boolean block(ClientOp op, ObjectId begin, ObjectId end) {
        Connection client = op.connection();
        if (client.peerType() == EntityType.OSD // an OSD's own reads wait here
                || (client.peerFeatures() & Features.RADOS_BACKOFF) != Features.RADOS_BACKOFF) {
            return false;
        }
        List<Backoff> backoffs = byClient.computeIfAbsent(client, c -> new ArrayList<>(1));
        // Those of single objects leave room for that of the whole PG, which covers all further requests.
        if (backoffs.size() >= MAX_PER_CLIENT + (begin.equals(end) ? 0 : 1)) {
            return false;
        }
        Backoff backoff = new Backoff(osd.nextBackoffId(), op.user(), begin, end);
        backoffs.add(backoff);
        send(client, OsdBackoff.Op.BLOCK, backoff);
        return true;
    }

    /** Handles the client's acknowledgement of a backoff. */
    public void acknowledged(Connection client, long id) {
        keep(client, backoff -> {
            if (backoff.id != id) {
                return true;
            }
            boolean released = backoff.state == State.RELEASED;
            backoff.state = State.ACKNOWLEDGED;
            return !released;
        });
    }

    /** Releases the backoffs for one object, which can be served again. */
    public void release(ObjectId object) {
        release(backoff -> backoff.begin.equals(object) && backoff.end.equals(object));
    }

    /** Releases all backoffs, because the PG is active again or the interval has ended. */
    void releaseAll() {
        release(backoff -> true);
    }

    private void release(Predicate<Backoff> which) {
        if (byClient.isEmpty()) {
            return;
        }
        for (Connection client : List.copyOf(byClient.keySet())) {
            keep(client, backoff -> {
                if (backoff.state == State.RELEASED || !which.test(backoff)) {
                    return true;
                }
                send(client, OsdBackoff.Op.UNBLOCK, backoff);
                boolean known = backoff.state == State.ACKNOWLEDGED;
                backoff.state = State.RELEASED;
                return !known;
            });
        }
    }

    private void keep(Connection client, Predicate<Backoff> which) {
        List<Backoff> backoffs = byClient.get(client);
        if (backoffs != null) {
            backoffs.removeIf(which.negate());
            if (backoffs.isEmpty()) {
                byClient.remove(client);
            }
        }
    }

    private void send(Connection client, OsdBackoff.Op op, Backoff backoff) {
        client.send(new OsdBackoff(pg.id(), pg.epoch(), op, backoff.id, backoff.begin, backoff.end));
    }

    /** Forgets the backoffs of a closed connection. */
    void forget(Connection client) {
        byClient.remove(client);
    }
}
