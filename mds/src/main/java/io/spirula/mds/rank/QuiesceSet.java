package io.spirula.mds.rank;

import static io.spirula.mds.rank.QuiesceState.CANCELED;
import static io.spirula.mds.rank.QuiesceState.EXPIRED;
import static io.spirula.mds.rank.QuiesceState.FAILED;
import static io.spirula.mds.rank.QuiesceState.QUIESCED;
import static io.spirula.mds.rank.QuiesceState.QUIESCING;
import static io.spirula.mds.rank.QuiesceState.TIMEDOUT;

import io.spirula.common.command.Json;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.format.NumberFormats;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Directories that are paused together. Times are nanoseconds since 1970. Ceph: QuiesceSet.
 *
 * <pre>
 * QUIESCING -&gt; QUIESCED, TIMEDOUT, CANCELED, FAILED
 * QUIESCED  -&gt; QUIESCING (a new member), RELEASED, EXPIRED, CANCELED, FAILED
 * any other -&gt; QUIESCING (a reset)
 * </pre>
 */
final class QuiesceSet {
    static final Codec<QuiesceSet> CODEC = Codec.struct(1, 1, QuiesceSet::encode, QuiesceSet::decode);

    private static final int SET_BYTES = 1024;
    private static final int MEMBER_BYTES = 256;

    /** The state of a quiesce set or member, and the time at which it was entered. */
    private record StateAndEntryTime(QuiesceState state, long sinceNanos) {
        void encode(Encoder out) {
            out.string(state.name()).u64(sinceNanos);
        }

        static StateAndEntryTime decode(Decoder in) {
            String name = in.string();
            QuiesceState state = Stream.of(QuiesceState.values())
                    .filter(known -> known.name().equals(name))
                    .findFirst()
                    .orElseThrow(() -> new MalformedInput("an unknown state of a quiesce set"));
            return new StateAndEntryTime(state, in.u64());
        }

        Json describe(long referenceNanos) {
            return Json.object().put("name", state.name()).put("age", seconds(referenceNanos - sinceNanos));
        }
    }

    final String id;

    /** The cephx key that has last added members to this quiesce set. */
    String owner;

    /** The version of the database at the last change, or 0 for a new set. */
    long version;

    private final SortedMap<String, StateAndEntryTime> members = new TreeMap<>();
    private final SortedMap<String, StateAndEntryTime> excluded = new TreeMap<>();
    private StateAndEntryTime stage;
    private long timeoutNanos;
    private long expirationNanos;

    QuiesceSet(String id, String owner, long nowNanos) {
        this.id = id;
        this.owner = owner;
        stage = new StateAndEntryTime(QUIESCING, nowNanos);
    }

    QuiesceState state() {
        return stage.state;
    }

    boolean isActive() {
        return stage.state.isActive();
    }

    /** Returns the paths of the members that are not excluded. */
    Collection<String> roots() {
        return members.keySet();
    }

    /** Estimates the memory of this quiesce set in bytes, if the given paths were members, too. */
    long bytesWith(Collection<String> roots) {
        return SET_BYTES
                + id.length()
                + owner.length()
                + bytes(members.keySet())
                + bytes(excluded.keySet())
                + bytes(roots.stream()
                        .filter(root -> !members.containsKey(root) && !excluded.containsKey(root))
                        .toList());
    }

    long bytes() {
        return bytesWith(List.of());
    }

    private static long bytes(Collection<String> roots) {
        return roots.stream().mapToLong(root -> MEMBER_BYTES + root.length()).sum();
    }

    void setTimes(QuiesceRequest request) {
        timeoutNanos = request.timeoutNanos() == QuiesceRequest.NONE ? timeoutNanos : request.timeoutNanos();
        expirationNanos =
                request.expirationNanos() == QuiesceRequest.NONE ? expirationNanos : request.expirationNanos();
    }

    /**
     * Includes and excludes member directories as a {@code quiesce db} command says, and restarts this quiesce set if
     * it has terminated. Returns whether the members have changed.
     */
    boolean changeMembers(QuiesceRequest request, long nowNanos) {
        boolean changed = !isActive();
        for (String root : List.copyOf(members.keySet())) {
            if (request.excludes(root)) {
                excluded.put(root, members.remove(root));
                changed = true;
            }
        }
        if (request.addsRoots()) {
            for (String root : request.roots()) {
                if (!isActive() || !members.containsKey(root)) {
                    excluded.remove(root);
                    members.put(root, new StateAndEntryTime(QUIESCING, nowNanos));
                    changed = true;
                }
            }
        }
        followMembers(nowNanos);
        return changed;
    }

    /**
     * Updates the members' states from the quiesce agent, and checks the timeout. Returns whether the set has changed.
     */
    boolean follow(Function<String, QuiesceState> pauses, long nowNanos) {
        StateAndEntryTime before = stage;
        boolean changed = false;
        for (Map.Entry<String, StateAndEntryTime> member : members.entrySet()) {
            QuiesceState reported = pauses.apply(member.getKey());
            if (reported != member.getValue().state) {
                // A pause that is incomplete again has had a gap.
                member.setValue(new StateAndEntryTime(reported == QUIESCED ? QUIESCED : FAILED, nowNanos));
                changed = true;
            }
        }
        followMembers(nowNanos);
        if (stage.state == QUIESCING && nowNanos >= deadlineNanos()) {
            enter(TIMEDOUT, nowNanos);
        }
        return changed || !stage.equals(before);
    }

    private void followMembers(long nowNanos) {
        if (members.isEmpty()) {
            enter(CANCELED, nowNanos);
        } else {
            enter(hasMember(FAILED) ? FAILED : hasMember(QUIESCING) ? QUIESCING : QUIESCED, nowNanos);
        }
    }

    private boolean hasMember(QuiesceState state) {
        return members.values().stream().anyMatch(member -> member.state == state);
    }

    private void enter(QuiesceState next, long nowNanos) {
        stage = stage.state == next ? stage : new StateAndEntryTime(next, nowNanos);
    }

    /** Ends the set and all members with RELEASED or FAILED. */
    void end(QuiesceState last, long nowNanos) {
        members.replaceAll((root, member) -> new StateAndEntryTime(last, nowNanos));
        enter(last, nowNanos);
    }

    /** Restarts the expiration timer of this quiesce set. */
    void renew(long nowNanos) {
        stage = new StateAndEntryTime(stage.state, nowNanos);
    }

    /** Moves a quiesced set to EXPIRED if its expiration time has passed, and returns whether it did. */
    boolean expire(long nowNanos) {
        boolean isOver = stage.state == QUIESCED && nowNanos >= deadlineNanos();
        enter(isOver ? EXPIRED : stage.state, nowNanos);
        return isOver;
    }

    /** Returns the time at which an active set times out or expires. Each member has a timeout of its own. */
    long deadlineNanos() {
        return members.values().stream()
                .filter(member -> member.state == QUIESCING)
                .mapToLong(member -> member.sinceNanos + timeoutNanos)
                .min()
                .orElse(stage.sinceNanos + expirationNanos);
    }

    /** Describes this quiesce set in Ceph's JSON format. The ages in a terminated set count up to its termination. */
    Json describe(long nowNanos) {
        long reference = isActive() ? nowNanos : stage.sinceNanos;
        Json listed = Json.object();
        for (Map<String, StateAndEntryTime> some : List.of(members, excluded)) {
            some.forEach((root, member) -> listed.put(
                    "file:" + root,
                    Json.object()
                            .put("excluded", !members.containsKey(root))
                            .put("state", member.describe(reference))));
        }
        return Json.object()
                .put("version", version)
                .put("age_ref", seconds(nowNanos - reference))
                .put("state", stage.describe(reference))
                .put("timeout", seconds(timeoutNanos))
                .put("expiration", seconds(expirationNanos))
                .put("members", listed);
    }

    private static Object seconds(long nanos) {
        return Json.raw(NumberFormats.fixed(Math.max(0, nanos) / 1e9, 1));
    }

    private void encode(Encoder out) {
        out.string(id).string(owner).u64(version).u64(timeoutNanos).u64(expirationNanos);
        stage.encode(out);
        out.map(members, (root, o) -> o.string(root), StateAndEntryTime::encode);
        out.map(excluded, (root, o) -> o.string(root), StateAndEntryTime::encode);
    }

    private static QuiesceSet decode(Decoder in) {
        var set = new QuiesceSet(in.string(), in.string(), 0);
        set.version = in.u64();
        set.timeoutNanos = in.u64();
        set.expirationNanos = in.u64();
        set.stage = StateAndEntryTime.decode(in);
        set.members.putAll(in.map(Decoder::string, StateAndEntryTime::decode));
        set.excluded.putAll(in.map(Decoder::string, StateAndEntryTime::decode));
        return set;
    }
}
