package io.spirula.rgw.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.spirula.common.admin.GatedFormat;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.zone.Period;
import io.spirula.rgw.zone.RealmMembership;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Sends RPCs to the gateways of one peer zone, and fails over to its next endpoint after an error. Learns the peer's
 * clock offset from a rejection, so clock skew does not stop replication. Makes no call but {@link #RELEASE_CHECK}
 * until the peer has shown that it does not run release 0.1.
 */
final class ZoneRpcClient {
    /**
     * The HTTP status with which a peer zone rejects a request for clock skew. The response body is the peer's time in
     * milliseconds, which the sender then uses for its requests. The body is encrypted and authenticated, because a
     * forged time could make the sender sign requests that an attacker can replay later.
     */
    static final int SKEWED = 412;

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /** The lowest throughput at which a request still completes before its timeout. */
    private static final int MIN_BYTES_PER_MS = 32;

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    /**
     * The time without any reply from the peer zone after which the link is probed with a ping, if calls are in flight.
     */
    private static final Duration SILENCE = Duration.ofSeconds(1);

    /** The number of probes that must fail in a row for an outage. */
    private static final int OUTAGE_PROBES = 4;

    /**
     * The time for which calls sent before a link outage may still be answered after the link is back. Then they are
     * failed.
     */
    private static final Duration GRACE = Duration.ofSeconds(5);

    /** The time for which the calls of a peer zone that has not answered the check of its release are just served. */
    private static final Duration UNCHECKED = Duration.ofSeconds(30);

    /**
     * A call of {@link ZoneRpc#KEYS} without a request, which fails and changes nothing. Only the error tells release
     * 0.1 from 0.2: both send the same messages, but 0.1 does not know this call.
     */
    private static final ZoneRpc<String, String> RELEASE_CHECK =
            new ZoneRpc<>(ZoneRpc.KEYS.name(), Codec.of((nothing, out) -> {}, in -> ""), ZoneRpc.PING.response());

    /** The release of the peer zone, as far as its answers show it. */
    private enum Release {
        UNKNOWN,
        TOO_OLD,
        SUPPORTED
    }

    /** An RPC in flight. */
    private record InFlightCall(CompletableFuture<Bytes> answer, Duration timeout) {}

    private final RealmView zones;
    private final Supplier<Period.Zone> peer;
    /** The index of the peer's endpoint in use, modulo the number of endpoints. */
    private int endpointIndex;

    private long calls;

    /** The sequence number of the latest call that was answered. */
    private long answered;

    /** The calls in flight, by sequence number. */
    private final NavigableMap<Long, InFlightCall> inFlight = new TreeMap<>();

    private long silentSinceNanos;
    private int failedProbes;
    private int outages;

    /** No new outage of the link is declared before this time. */
    private long patientUntilNanos;

    private long clockAheadMs;
    private String problem = "";
    private Release release = Release.UNKNOWN;
    private long uncheckedUntilNanos;

    ZoneRpcClient(RealmView zones, Supplier<Period.Zone> peer) {
        this.zones = zones;
        this.peer = peer;
        this.patientUntilNanos = zones.nanoTime();
        this.uncheckedUntilNanos = patientUntilNanos;
    }

    /** Returns why the last call did not reach the peer zone, or why the zone is refused, or else an empty string. */
    String problem() {
        return isRefused() ? refusal() : problem;
    }

    /** Returns whether the peer zone answers, and runs release 0.1. */
    boolean isRefused() {
        return release == Release.TOO_OLD && problem.isEmpty();
    }

    private String refusal() {
        return "zone " + peer.get().name()
                + " runs release 0.1 and is refused; it serves with outdated rights until you" + " upgrade or stop it: "
                + GatedFormat.WAY_FROM_0_1;
    }

    /**
     * Decides on a call from the peer zone, and fails if that zone runs release 0.1. A zone that cannot be called back
     * is admitted, unless its last answer was one of that release.
     */
    CompletableFuture<Void> admit(String call) {
        if (call.equals(ZoneRpc.KEYS.name())) {
            release = Release.SUPPORTED;
        }
        if (release == Release.SUPPORTED || release == Release.UNKNOWN && zones.nanoTime() - uncheckedUntilNanos < 0) {
            return CompletableFuture.allOf();
        }
        return CompletableFuture.anyOf(checkRelease(zones.membership().self()), zones.after(PROBE_TIMEOUT))
                .handle((x, error) -> release)
                .thenAccept(found -> {
                    if (found == Release.TOO_OLD) {
                        throw new SyncException(refusal());
                    }
                    uncheckedUntilNanos = zones.nanoTime() + UNCHECKED.toNanos();
                });
    }

    /** Asks the peer zone for its release. Fails if it does not answer, or runs release 0.1. */
    private CompletableFuture<?> checkRelease(RealmMembership.ZoneIdentity self) {
        return call(RELEASE_CHECK, "", self, peer.get().endpoints().size())
                .exceptionallyCompose(
                        error -> release == Release.SUPPORTED ? completedFuture("") : failedFuture(error));
    }

    /**
     * Returns the number of link outages that have ended. Calls that started before the end of the last one are
     * probably lost.
     */
    int outages() {
        return outages;
    }

    /** Sends an RPC to the peer zone. If it fails with a {@link SyncException}, the peer may still have executed it. */
    <Q, A> CompletableFuture<A> call(ZoneRpc<Q, A> call, Q question) {
        return call(call, question, zones.membership().self());
    }

    /** Sends an RPC with the credentials in {@code self} instead of this zone's stored system key. */
    <Q, A> CompletableFuture<A> call(ZoneRpc<Q, A> call, Q question, RealmMembership.ZoneIdentity self) {
        Supplier<CompletableFuture<A>> send =
                () -> call(call, question, self, peer.get().endpoints().size());
        return release == Release.SUPPORTED ? send.get() : checkRelease(self).thenCompose(x -> send.get());
    }

    /**
     * Sends an RPC, and retries at the next endpoint if the connection could not be established, because the peer then
     * cannot have executed it.
     */
    private <Q, A> CompletableFuture<A> call(
            ZoneRpc<Q, A> call, Q question, RealmMembership.ZoneIdentity self, int attempts) {
        Period.Zone zone = peer.get();
        if (zone.endpoints().isEmpty() || self.accessKey().isEmpty()) {
            problem = self.accessKey().isEmpty()
                    ? "this zone has no system key: set it with 'zone modify --access-key --secret'"
                    : "zone " + zone.name() + " has no endpoint: set it with 'zone modify --endpoints'";
            return failedFuture(new SyncException(problem));
        }
        long number = ++calls;
        int used = endpointIndex;
        Bytes plain = encode(call, question, self);
        CompletableFuture<Bytes> sent = send(endpoint(zone, used), self, plain, TIMEOUT, true);
        silentSinceNanos = inFlight.isEmpty() ? zones.nanoTime() : silentSinceNanos;
        inFlight.put(number, new InFlightCall(sent, timeout(TIMEOUT, plain)));
        CompletableFuture<A> result = sent.handle((answer, error) -> {
            inFlight.remove(number);
            if (error != null) {
                String reason = "cannot call " + endpoint(zone, used) + ": " + SyncException.reason(error);
                // A call that was lost while the link was down says nothing about the time after it came back.
                if (number > answered) {
                    endpointIndex = endpointIndex == used ? used + 1 : endpointIndex;
                    problem = reason;
                }
                throw new SyncException(reason);
            }
            gotThrough(number);
            Decoder in = new Decoder(answer);
            if (!in.bool()) {
                String reason = in.string();
                if (call.name().equals(ZoneRpc.KEYS.name())) {
                    release = reason.contains(SyncRpcServer.UNKNOWN_CALL) ? Release.TOO_OLD : Release.SUPPORTED;
                }
                throw new SyncException(
                        release == Release.TOO_OLD ? refusal() : "zone " + zone.name() + " answers: " + reason);
            }
            return in.get(call.response());
        });
        return result.exceptionallyCompose(error ->
                attempts > 1 && sent.isCompletedExceptionally() && sent.exceptionNow() instanceof ConnectException
                        ? call(call, question, self, attempts - 1)
                        : failedFuture(error));
    }

    /**
     * Sends a ping if the link is down or silent. It does not wait for earlier calls, which may have been lost and end
     * only with their long timeouts.
     */
    void probe() {
        Period.Zone zone = peer.get();
        RealmMembership.ZoneIdentity self = zones.membership().self();
        boolean isSilent = !inFlight.isEmpty() && zones.nanoTime() - silentSinceNanos > SILENCE.toNanos();
        if (problem.isEmpty() && !isSilent
                || zone.endpoints().isEmpty()
                || self.accessKey().isEmpty()) {
            return;
        }
        long number = ++calls;
        int tried = problem.isEmpty() ? endpointIndex : zones.ids().unique().hashCode();
        Bytes ping = encode(ZoneRpc.PING, "", self);
        // A probe without an answer is a result. The task that greets the zone reports that the link is down.
        zones.background()
                .start(
                        "probe the link to zone " + zone.name(),
                        () -> send(endpoint(zone, tried), self, ping, PROBE_TIMEOUT, true)
                                .handle((x, error) -> error == null)
                                .thenAccept(isAnswered -> probed(number, tried, isAnswered)));
    }

    private void probed(long number, int tried, boolean isAnswered) {
        if (!isAnswered) {
            failedProbes += number > answered ? 1 : 0;
            return;
        }
        if (failedProbes >= OUTAGE_PROBES && zones.nanoTime() - patientUntilNanos >= 0) {
            outages++;
            zones.reactor().schedule(GRACE, () -> abandonBefore(number));
        }
        endpointIndex = tried;
        gotThrough(number);
    }

    /**
     * Fails the calls that were sent before a link outage, so that their callers retry.
     *
     * <p>The failed calls may only be slow, and then compete with their retries for the link. So no new outage is
     * declared until the retries have had their full timeout. Otherwise each outage of a slow link would add to its
     * load, until no call could complete.
     */
    private void abandonBefore(long number) {
        for (InFlightCall lost : List.copyOf(inFlight.headMap(number).values())) {
            long until = zones.nanoTime() + 2 * lost.timeout.toNanos();
            patientUntilNanos = until - patientUntilNanos > 0 ? until : patientUntilNanos;
            lost.answer.completeExceptionally(new SyncException("no answer since the link was down"));
        }
    }

    private static Duration timeout(Duration least, Bytes request) {
        return least.plusMillis(request.size() / MIN_BYTES_PER_MS);
    }

    private void gotThrough(long number) {
        answered = Math.max(answered, number);
        silentSinceNanos = zones.nanoTime();
        failedProbes = 0;
        problem = "";
    }

    private static String endpoint(Period.Zone zone, int endpointIndex) {
        return zone.endpoints()
                .get(Math.floorMod(endpointIndex, zone.endpoints().size()));
    }

    private <Q> Bytes encode(ZoneRpc<Q, ?> call, Q question, RealmMembership.ZoneIdentity self) {
        return new Encoder()
                .string(peer.get().id())
                .string(call.name())
                .string(self.id())
                .string(zones.membership().period().id())
                .put(call.request(), question)
                .toBytes();
    }

    private CompletableFuture<Bytes> send(
            String endpoint, RealmMembership.ZoneIdentity self, Bytes plain, Duration timeout, boolean mayAdjust) {
        RpcEnvelope envelope = new RpcEnvelope(
                self.accessKey(),
                zones.nowMs() + clockAheadMs,
                plain.size() + RpcEnvelope.TAG_BYTES,
                zones.ids().unique());
        String secret = self.secretKey();
        return zones.transport()
                .post(endpoint, envelope.header(secret), envelope.sealRequest(secret, plain), timeout(timeout, plain))
                .thenCompose(reply -> {
                    if (reply.status() == 200) {
                        return completedFuture(envelope.openResponse(secret, reply.body()));
                    }
                    boolean isSkewed = reply.status() == SKEWED;
                    String text = (isSkewed ? envelope.openResponse(secret, reply.body()) : reply.body()).utf8();
                    if (isSkewed && mayAdjust && text.matches("\\d{1,16}")) {
                        clockAheadMs = Long.parseLong(text) - zones.nowMs();
                        return send(endpoint, self, plain, timeout, false);
                    }
                    throw new SyncException("status " + reply.status() + (text.startsWith("<") ? "" : ", " + text));
                });
    }
}
