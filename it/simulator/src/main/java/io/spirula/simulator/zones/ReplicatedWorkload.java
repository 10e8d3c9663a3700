package io.spirula.simulator.zones;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.s3.S3Transport.Reply;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.xml.XmlElement;
import io.spirula.rgw.xml.XmlWriter;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.Simulation;
import io.spirula.simulator.SimulationFailure;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** The clients of a replicated bucket. They change a few keys through the S3 API, each key by one request at a time. */
final class ReplicatedWorkload {
    /** The key whose versions are encrypted. */
    static final String SECRET_KEY = "a/secret";

    static final List<String> KEYS = List.of("a/1", "a/10", "b/1", SECRET_KEY);

    /** The start of the data of all encrypted versions. */
    static final Bytes SECRET = Bytes.of("top secret");

    /** The start of the labels of copied objects. */
    static final String COPIED = "c";

    private static final int[] SIZES = {0, 20, 20, 20, 17 << 10};
    private static final int PART_BYTES = 5 << 20;

    final Map<String, KeyLedger> ledgers = new TreeMap<>();

    /** The source's versioning. */
    Versioning versioning;

    /** Gets each key of which a version may be about to be removed. */
    Consumer<KeyLedger> beforeRemoval = _ -> {};

    int requests;

    private final Simulation simulation;
    private final ReplicationPlan plan;
    private final RandomGenerator random;

    /** For each key with a request, a test of whether its gateway is still alive. */
    private final Map<String, BooleanSupplier> busy = new TreeMap<>();

    ReplicatedWorkload(Simulation simulation, ReplicationPlan plan) {
        this.simulation = simulation;
        this.plan = plan;
        random = simulation.newRandom();
        versioning = plan.versioning();
        KEYS.forEach(key -> ledgers.put(key, new KeyLedger(simulation, key)));
    }

    boolean isIdle() {
        busy.values().removeIf(isAlive -> !isAlive.getAsBoolean());
        return busy.isEmpty();
    }

    /** Starts a random request, unless its key has one. */
    void act(BucketClient client, SimHost host) {
        KeyLedger ledger = requireNonNull(ledgers.get(KEYS.get(random.nextInt(KEYS.size()))));
        if (!isIdle() && busy.containsKey(ledger.key)) {
            return;
        }
        long process = host.incarnation();
        busy.put(ledger.key, () -> host.incarnation() == process);
        requests++;
        simulation.whenDone(request(client, ledger), (_, error) -> {
            busy.remove(ledger.key);
            if (error != null && !(Futures.cause(error) instanceof StoreException)) {
                throw new SimulationFailure("a request fails with " + error, error);
            }
        });
    }

    private CompletableFuture<?> request(BucketClient client, KeyLedger ledger) {
        int kind = random.nextInt(plan.hasLocks() ? 24 : 20);
        if (kind < 10) {
            return write(client, ledger, kind);
        } else if (kind < 13) {
            return adding(ledger, new KeyLedger.Write("marker", false), () -> client.send("DELETE", ledger.key));
        }
        return client.versions(ledger.key, true).thenCompose(versions -> {
            if (versions.isEmpty()) {
                return CompletableFuture.allOf();
            }
            BucketClient.Listed version =
                    random.nextBoolean() ? versions.getLast() : versions.get(random.nextInt(versions.size()));
            return change(client, ledger, ledger.key + "?versionId=" + version.id(), kind)
                    .thenAccept(line -> ledger.note(line + " " + KeyLedger.brief(version.id())));
        });
    }

    /** Deletes or edits a version, and returns a line for the history. */
    private CompletableFuture<String> change(BucketClient client, KeyLedger ledger, String version, int kind) {
        if (kind < 17) {
            noteRemoval(ledger);
            ledger.mayLackNewest = true;
            if (versioning == Versioning.OFF) { // A target with versions gets a delete marker for this.
                ledger.writes.add(new KeyLedger.Write("marker", false));
            }
            return client.send("DELETE", version).thenApply(reply -> "delete -> " + reply.status());
        } else if (kind < 20) {
            ledger.hasTagEdits = true;
            String value = List.of("", "yes", "no").get(random.nextInt(3));
            String tags = "<Tagging><TagSet><Tag><Key>copy</Key><Value>" + value + "</Value></Tag></TagSet></Tagging>";
            return (value.isEmpty()
                            ? client.send("DELETE", version + "&tagging")
                            : client.put(version + "&tagging", tags))
                    .thenApply(reply -> "tag " + value + " -> " + reply.status());
        } else if (kind < 23) {
            String status = random.nextBoolean() ? "ON" : "OFF";
            return client.put(version + "&legal-hold", "<LegalHold><Status>" + status + "</Status></LegalHold>")
                    .thenApply(reply -> "hold " + status + " -> " + reply.status());
        }
        Duration time = random.nextBoolean() ? Duration.ofSeconds(10) : Duration.ofDays(random.nextInt(100, 200));
        String until = XmlWriter.time(client.clock().now().plus(time).truncatedTo(ChronoUnit.SECONDS));
        return client.put(
                        version + "&retention",
                        "<Retention><Mode>GOVERNANCE</Mode><RetainUntilDate>" + until
                                + "</RetainUntilDate></Retention>")
                .thenApply(reply -> "retain for " + time + " -> " + reply.status());
    }

    private void noteRemoval(KeyLedger ledger) {
        ledger.hasRemovals = true;
        beforeRemoval.accept(ledger);
    }

    private CompletableFuture<?> write(BucketClient client, KeyLedger ledger, int kind) {
        boolean isSecret = ledger.key.equals(SECRET_KEY);
        int variant = random.nextInt(plan.repeats() ? 3 : SIZES.length);
        String label = plan.repeats() ? "r" + random.nextInt(8) / 7 : (kind == 2 ? COPIED : "w") + requests;
        int size = SIZES[plan.repeats() && variant == 0 ? 4 * random.nextInt(2) : variant];
        size += plan.repeats() || size == 0 ? 0 : requests;
        Bytes data = data(isSecret, variant, size);
        Map<String, String> headers = new TreeMap<>(Map.of(BucketClient.LABEL, label));
        headers.put("content-type", random.nextInt(8) == 0 ? "text/html" : "text/plain");
        boolean isTagged = random.nextInt(plan.rules().needsTag() ? 3 : 8) < 2;
        if (isTagged) {
            headers.put("x-amz-tagging", "copy=yes");
        }
        if (isSecret) {
            headers.put("x-amz-server-side-encryption", "AES256");
        }
        if (plan.hasLocks() && random.nextInt(6) == 0) {
            headers.put("x-amz-object-lock-legal-hold", "ON");
        }
        var write = new KeyLedger.Write(label, isTagged);
        if (kind < 2) {
            boolean isLarge = plan.hasLargeObjects() && ledger.key.startsWith("b/") && random.nextBoolean();
            List<Bytes> parts = isLarge ? List.of(data(isSecret, variant, PART_BYTES), data) : List.of(data);
            return adding(ledger, write, () -> upload(client, ledger.key, headers, parts));
        } else if (kind == 2) {
            headers.put("x-amz-copy-source", client.bucket() + "/" + (isSecret ? SECRET_KEY : KEYS.getFirst()));
            headers.put("x-amz-metadata-directive", "REPLACE");
            headers.put("x-amz-tagging-directive", "REPLACE");
            return adding(ledger, write, () -> client.send("PUT", ledger.key, Bytes.EMPTY, headers));
        }
        headers.put("content-md5", ChecksumAlgorithm.MD5.base64(data));
        return adding(ledger, write, () -> client.send("PUT", ledger.key, data, headers));
    }

    private static Bytes data(boolean isSecret, int variant, int size) {
        byte[] bytes = new byte[size];
        Arrays.fill(bytes, (byte) ('a' + variant));
        return Bytes.concat(List.of(isSecret ? SECRET : Bytes.EMPTY, Bytes.of(new String(bytes, US_ASCII))));
    }

    /** Sends a request that adds a version or a delete marker, which replaces a null version without versioning. */
    private CompletableFuture<?> adding(
            KeyLedger ledger, KeyLedger.Write write, Supplier<CompletableFuture<Reply>> request) {
        if (versioning != Versioning.ENABLED) {
            noteRemoval(ledger);
        }
        ledger.writes.add(write);
        ledger.note("write " + write);
        return request.get().thenAccept(reply -> {
            ledger.note("  -> " + reply.status() + " "
                    + KeyLedger.brief(reply.headers().get("x-amz-version-id", "")));
            if (reply.status() / 100 == 4) {
                ledger.writes.remove(write);
            } else if (reply.status() / 100 == 2 && !reply.body().utf8().contains("<Error>")) {
                ledger.mayLackNewest &= write.label().equals("marker");
            }
        });
    }

    private static CompletableFuture<Reply> upload(
            BucketClient client, String key, Map<String, String> headers, List<Bytes> parts) {
        return client.send("POST", key + "?uploads", Bytes.EMPTY, headers).thenCompose(created -> {
            if (created.status() != 200) {
                return completedFuture(created);
            }
            String upload = key + "?uploadId="
                    + XmlElement.parse(created.body(), "InitiateMultipartUploadResult")
                            .required("UploadId");
            StringBuilder list = new StringBuilder("<CompleteMultipartUpload>");
            return AsyncLoop.each(
                            IntStream.rangeClosed(1, parts.size()).boxed().toList(),
                            number -> client.send(
                                            "PUT", upload + "&partNumber=" + number, parts.get(number - 1), Map.of())
                                    .thenAccept(
                                            part -> list.append("<Part><PartNumber>" + number + "</PartNumber><ETag>"
                                                    + part.headers().get("etag", "none") + "</ETag></Part>")))
                    .thenCompose(
                            _ -> client.send("POST", upload, Bytes.of(list + "</CompleteMultipartUpload>"), Map.of()));
        });
    }
}
