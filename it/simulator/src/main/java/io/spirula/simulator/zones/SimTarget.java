package io.spirula.simulator.zones;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.aws.AwsRequestSigner;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.common.s3.S3ClientException;
import io.spirula.common.s3.S3Transport;
import io.spirula.common.s3.S3Transport.Reply;
import io.spirula.common.stream.ByteAccumulator;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.replication.ReplicationTarget;
import io.spirula.rgw.s3.object.HttpTime;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.store.MemoryStore;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.zones.ReplicationPlan.Conditions;
import io.spirula.simulator.zones.ReplicationPlan.Encryption;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/**
 * A replication target, which is a gateway on a store in memory, and the network on the way to it.
 *
 * <p>These faults are fair: a request or its answer is lost, so that the sender sees a reset or a timeout. A request
 * takes effect up to 8 seconds after it was sent, but at most 4 seconds after its sender has seen an error or died. An
 * answer takes up to 8 seconds. The target refuses any request, and its clock is wrong by a constant time. The network
 * never repeats or changes a request, and the target never acknowledges a write that it then lacks, unless it is wiped.
 */
final class SimTarget {
    static final String NAME = "elsewhere";
    static final String BUCKET = "copy";

    private static final int SLOW_MILLIS = 8_000;
    private static final int LATE_MILLIS = 4_000;
    private static final Pattern DIGEST = Pattern.compile("[0-9a-f]{32}");
    private static final Pattern ETAG = Pattern.compile("<ETag>[^<]*");

    final SimHost host;

    /** The ids of the multipart uploads that have received a part. */
    final Set<String> usedUploads = new HashSet<>();

    /** The number of writes that have been sent. */
    int writes;

    boolean isCut;
    boolean isDown;
    boolean isLossy;
    boolean isFull;
    boolean refusesAll;

    /** The key whose writes the target refuses; empty if there is none. */
    String refusedKey = "";

    boolean allowsPlaintext;

    /** Whether any rule so far has asked for delete markers, and for deletions of versions. */
    boolean mayGetMarkers;

    boolean mayGetDeletions;

    private final SimRealm realm;
    private final ReplicationPlan plan;
    private final Map<String, KeyLedger> ledgers;
    private final RandomGenerator random;
    private BucketClient client;

    SimTarget(SimRealm realm, ReplicationPlan plan, Map<String, KeyLedger> ledgers) {
        this.realm = realm;
        this.plan = plan;
        this.ledgers = ledgers;
        random = realm.simulation.newRandom();
        host = new SimHost(realm.simulation, "target");
        host.setClockSkew(Duration.ofMillis(random.nextBoolean() ? 0 : random.nextInt(-600_000, 600_000)));
        client = install();
    }

    private BucketClient install() {
        GatewayStorageLayer gateway = realm.await(GatewayStorageLayer.open(
                new MemoryStore(), host, random, Duration.ofHours(1), EncryptionSettings.DEFAULT));
        realm.await(gateway.keyRing().unlock());
        realm.await(gateway.users().replace(null, BucketClient.USER));
        BucketClient empty = BucketClient.of(gateway, host, host, BUCKET);
        BucketClient.expect(realm.await(empty.create(plan.hasLocks())));
        if (plan.isTargetVersioned()) {
            BucketClient.expect(realm.await(empty.setVersioning(Versioning.ENABLED)));
        }
        if (plan.encryption() == Encryption.ALWAYS) {
            BucketClient.expect(realm.await(empty.put(
                    "?encryption",
                    "<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>"
                            + "<SSEAlgorithm>AES256</SSEAlgorithm>"
                            + "</ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>")));
        }
        return empty;
    }

    /** Returns a client that meets no faults. */
    BucketClient client() {
        return client;
    }

    /** Replaces the server by one with an empty bucket. */
    void wipe() {
        client = install();
    }

    void heal() {
        isCut = false;
        isDown = false;
        isLossy = false;
        isFull = false;
        refusesAll = false;
    }

    /** Returns the target as an administrator stores it. */
    ReplicationTarget definition() {
        String url = plan.encryption() == Encryption.WITHOUT_TLS ? "http://s3" : "https://s3";
        return new ReplicationTarget(
                NAME, url, "us-east-1", "anna", "secret", List.of("anna"), "", true, allowsPlaintext);
    }

    /** Returns the transport of a host's current process. */
    S3Transport transport(SimHost from) {
        return (_, call) -> ByteAccumulator.all(call.body(), _ -> {})
                .whenComplete((_, _) -> call.body().close())
                .thenCompose(body -> new Exchange(from, call, body).start());
    }

    /** One request on its way, and its answer. */
    private final class Exchange {
        final SimHost from;
        final long process;
        final S3Transport.Call call;
        final Bytes body;
        final String key;
        final CompletableFuture<Reply> result = new CompletableFuture<>();

        Exchange(SimHost from, S3Transport.Call call, Bytes body) {
            this.from = from;
            this.call = call;
            this.body = body;
            process = from.incarnation();
            key = call.target()
                    .split("\\?", 2)[0]
                    .substring(BUCKET.length() + 1)
                    .replaceFirst("^/", "");
        }

        CompletableFuture<Reply> start() {
            realm.simulation.guard(this::checkRequest);
            writes += call.method().matches("GET|HEAD") ? 0 : 1;
            from.schedule(call.timeout(), () -> fail("the target does not answer in time"));
            int fate = isLossy ? random.nextInt(call.method().matches("GET|HEAD") ? 60 : 14) : -1;
            if (isDown || fate == 0) {
                from.schedule(delay(20), () -> fail("cannot connect to the target"));
            } else if (fate == 1) {
                from.execute(() -> fail("the connection was reset"));
                host.schedule(delay(LATE_MILLIS), () -> arrive(" (late)", _ -> {}));
            } else if (fate == 2) {
                host.schedule(
                        delay(20), () -> arrive(" (reset)", _ -> back(20, () -> fail("the connection was reset"))));
            } else if (fate == 3) {
                host.schedule(delay(20), () -> arrive(" (a proxy says 504)", _ -> answer(20, error(504))));
            } else if (fate == 4 && random.nextInt(4) == 0) {
                host.schedule(delay(20), () -> arrive(" (unanswered)", _ -> {}));
            } else if (fate == 5) {
                host.schedule(delay(SLOW_MILLIS - LATE_MILLIS), () -> {
                    if (from.incarnation() == process) {
                        host.schedule(delay(LATE_MILLIS), () -> arrive(" (slow)", reply -> answer(20, reply)));
                    }
                });
            } else {
                host.schedule(delay(20), () -> arrive("", reply -> answer(fate == 6 ? SLOW_MILLIS : 20, reply)));
            }
            return result;
        }

        /** Checks the rules that hold for every request, whether it arrives or not. */
        private void checkRequest() {
            KeyLedger ledger = ledgers.get(key);
            if (ledger == null) {
                return;
            }
            ledger.require(
                    allowsPlaintext || plan.protectsSecrets() || !body.startsWith(ReplicatedWorkload.SECRET),
                    () -> "gets encrypted data in plain text");
            if (call.method().equals("DELETE") && !call.target().matches(".*(tagging|uploadId).*")) {
                ledger.require(
                        call.target().contains("versionId") ? mayGetDeletions : mayGetMarkers,
                        () -> "gets a deletion that no rule has asked for: " + call.target());
            }
        }

        private void arrive(String remark, Consumer<Reply> then) {
            if (isCut || isDown) {
                return;
            }
            realm.simulation.expect("a request at the target", serve(), reply -> {
                realm.simulation.trace(call.target().hashCode() + reply.status());
                KeyLedger ledger = ledgers.get(key);
                if (ledger != null) {
                    String id = reply.headers().get("x-amz-version-id");
                    String query = call.target().replaceFirst("^[^?]*", "").replaceAll("=\\w{28}", "=#");
                    ledger.note("    " + from + " sends " + call.method() + query + " "
                            + call.headers().getOrDefault(BucketClient.LABEL, "") + " -> " + reply.status()
                            + (id == null ? "" : " " + KeyLedger.brief(id)) + remark);
                }
                then.accept(reply);
            });
        }

        private CompletableFuture<Reply> serve() {
            boolean isWrite = !call.method().matches("GET|HEAD");
            Map<String, String> headers = new TreeMap<>(call.headers());
            boolean isConditional = headers.containsKey("if-match") || headers.containsKey("if-none-match");
            if (refusesAll || isWrite && key.equals(refusedKey)) {
                return completedFuture(error(403));
            } else if (isFull && !body.isEmpty()) {
                return completedFuture(error(507));
            } else if (isConditional && plan.conditions() == Conditions.REFUSED) {
                return completedFuture(error(501));
            }
            if (call.target().contains("partNumber")) {
                usedUploads.add(call.target().replaceFirst(".*uploadId=", ""));
            }
            if (plan.conditions() == Conditions.IGNORED) {
                headers.keySet().removeIf(name -> name.startsWith("if-"));
            }
            if (plan.encryption() == Encryption.IGNORED) {
                headers.remove("x-amz-server-side-encryption");
            }
            headers.computeIfPresent("if-match", (_, etag) -> disguise(etag));
            Bytes sent = call.method().equals("POST") ? disguise(body) : body;
            if (headers.equals(call.headers()) && sent.equals(body)) {
                return client.pass(call.method(), call.target(), headers, body).thenApply(this::finish);
            }
            headers.keySet().removeAll(List.of("authorization", "x-amz-date", AwsRequestSigner.PAYLOAD_HEADER));
            String resource = call.target().substring(BUCKET.length() + 2);
            return client.send(call.method(), resource, sent, headers).thenApply(this::finish);
        }

        private Reply finish(Reply reply) {
            Headers headers = reply.headers().set("date", HttpTime.format(host.now()));
            Optional.ofNullable(headers.get("etag")).ifPresent(etag -> headers.set("etag", disguise(etag)));
            return new Reply(reply.status(), headers, call.isStreamed() ? reply.body() : disguise(reply.body()));
        }

        private void answer(int mostMillis, Reply reply) {
            back(mostMillis, () -> result.complete(reply));
        }

        private void back(int mostMillis, Runnable task) {
            if (!isCut && from.incarnation() == process) {
                from.schedule(delay(mostMillis), task);
            }
        }

        private void fail(String reason) {
            result.completeExceptionally(new S3ClientException(reason));
        }
    }

    private Duration delay(int mostMillis) {
        return Duration.ofMillis(random.nextInt(mostMillis));
    }

    private static Reply error(int status) {
        return new Reply(status, new Headers(), Bytes.of("<Error><Code>Injected</Code></Error>"));
    }

    /** Converts between an ETag of the gateway and the one that the target shows, in either direction. */
    String disguise(String etag) {
        return plan.encryption() == Encryption.ALWAYS
                ? DIGEST.matcher(etag)
                        .replaceAll(digest ->
                                new StringBuilder(digest.group()).reverse().toString())
                : etag;
    }

    private Bytes disguise(Bytes document) {
        return plan.encryption() == Encryption.ALWAYS
                ? Bytes.of(ETAG.matcher(document.utf8()).replaceAll(element -> disguise(element.group())))
                : document;
    }
}
