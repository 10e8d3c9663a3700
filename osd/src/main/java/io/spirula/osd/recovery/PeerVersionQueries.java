package io.spirula.osd.recovery;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.pg.OsdPgScan;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.store.StoreException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The primary's queries for the versions of the objects that other members have, and a member's answers to them. */
final class PeerVersionQueries {
    /** The number of objects in the answer to a query for a range. */
    static final int PAGE_OBJECTS = 128;

    private final PgMembership pg;
    private final PgStorage storage;
    private final Map<Long, Consumer<BackfillInterval>> inFlight = new TreeMap<>();
    private long lastTid;

    PeerVersionQueries(PgMembership pg, PgStorage storage) {
        this.pg = pg;
        this.storage = storage;
    }

    /** Drops all queries, because the interval has ended. That also happens when a member goes down. */
    void reset() {
        inFlight.clear();
    }

    /** Asks for one object's version. The answer is zero if the member lacks the object, and empty if it is damaged. */
    void version(PgShard member, ObjectId object, Consumer<Optional<EVersion>> answer) {
        ask(member, object, object, found -> {
            EVersion version = found.objects().get(object);
            answer.accept(
                    EVersion.ZERO.equals(version)
                            ? Optional.empty()
                            : Optional.of(Objects.requireNonNullElse(version, EVersion.ZERO)));
        });
    }

    /** Asks for the versions of the next objects from {@code begin} on. */
    void page(PgShard member, ObjectId begin, Consumer<BackfillInterval> answer) {
        ask(member, begin, ObjectId.MAX, answer);
    }

    private void ask(PgShard member, ObjectId begin, ObjectId end, Consumer<BackfillInterval> answer) {
        inFlight.put(++lastTid, answer);
        send(member, OsdPgScan.GET_VERSIONS, begin, end, new Encoder().u64(lastTid));
    }

    /** Handles a query or an answer. */
    void received(OsdPgScan message) {
        Decoder in = new Decoder(message.objects());
        long tid = in.u64();
        if (message.op() == OsdPgScan.GET_VERSIONS) {
            storage.lookUp(() -> stored(message.begin(), message.end()), found -> {
                Encoder reply = new Encoder().u64(tid).bytes(found.encoded());
                send(message.from(), OsdPgScan.VERSIONS, message.begin(), found.end(), reply);
            });
            return;
        }
        BackfillInterval found = new BackfillInterval(BackfillInterval.decode(in.bytes()), message.end());
        Consumer<BackfillInterval> answer = inFlight.remove(tid);
        if (answer != null) {
            answer.accept(found);
        }
    }

    private BackfillInterval stored(ObjectId begin, ObjectId end) {
        if (!begin.equals(end)) {
            return BackfillInterval.scan(storage.store(), storage.collection(), begin, PAGE_OBJECTS);
        }
        TreeMap<ObjectId, EVersion> one = new TreeMap<>();
        if (StoreException.unlessFailed(() -> storage.store().size(storage.collection(), begin))
                        .orElse(0L)
                >= 0) {
            one.put(begin, BackfillInterval.of(storage.store(), storage.collection(), begin));
        }
        return new BackfillInterval(one, end);
    }

    private void send(PgShard to, int op, ObjectId begin, ObjectId end, Encoder data) {
        ShardPgId id = pg.id().at(to.shard());
        pg.send(to, new OsdPgScan(op, pg.epoch(), pg.interval(), id, begin, end, pg.self(), data.toBytes()));
    }
}
