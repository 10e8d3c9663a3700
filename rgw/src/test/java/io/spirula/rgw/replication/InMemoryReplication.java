package io.spirula.rgw.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.s3.S3ClientException;
import io.spirula.common.s3.S3Transport;
import io.spirula.rgw.replication.send.ReplicationAgent;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.s3.S3Fixture.Answer;
import io.spirula.rgw.s3.encryption.ServerSideEncryption;
import io.spirula.rgw.sync.OpenZone;
import io.spirula.rgw.sync.SyncLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Alice's bucket bkt, and its replication to the bucket copy of another gateway, in virtual time. */
public final class InMemoryReplication {
    public static final ReplicationTarget TARGET = new ReplicationTarget(
            "offsite", "http://target", "us-east-1", "alice", "secret-of-alice", List.of("alice"), "", false, false);

    public final S3Fixture source = new S3Fixture();
    public final S3Fixture target = new S3Fixture();

    /** Whether no request reaches the target. */
    public boolean isCut;

    /** Returns an answer in place of the target's, or null to let the target answer. */
    public Function<S3Transport.Call, @Nullable CompletableFuture<S3Transport.Reply>> quirk = call -> null;

    /** The target's interpretation of the path and the query of a request. */
    public UnaryOperator<String> rewrite = UnaryOperator.identity();

    private final List<S3Fixture> gateways = new ArrayList<>(List.of(source));

    public InMemoryReplication() {
        source.send("PUT", "/bkt");
        target.send("PUT", "/copy");
        replaceTarget(true);
        OpenZone.open(
                        source.gateway,
                        source.reactor,
                        (to, key, body, time) -> new CompletableFuture<>(),
                        SyncLimits.DEFAULT)
                .join();
    }

    /** Adds or removes the target. */
    public void replaceTarget(boolean exists) {
        assertThat(ReplicationTarget.replace(
                        source.gateway.settings(), TARGET.name(), exists ? null : TARGET, exists ? TARGET : null))
                .isCompletedWithValue(true);
    }

    public void keepVersions() {
        String enabled = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";
        source.sendAs("alice", "PUT", "/bkt?versioning", enabled);
        target.sendAs("alice", "PUT", "/copy?versioning", enabled);
    }

    /** Replicates the keys with a prefix, and their delete markers. */
    public void enable(String prefix) {
        enable("bkt", prefix);
    }

    void enable(String bucket, String prefix) {
        String xml = """
                <ReplicationConfiguration><Role>offsite</Role><Rule><Status>Enabled</Status><Prefix>%s</Prefix>
                <DeleteMarkerReplication><Status>Enabled</Status></DeleteMarkerReplication>
                <Destination><Bucket>arn:aws:s3:::copy</Bucket></Destination></Rule></ReplicationConfiguration>""".formatted(prefix);
        assertThat(source.sendAs("alice", "PUT", "/" + bucket + "?replication", xml)
                        .body())
                .isEmpty();
    }

    /** Makes the target refuse the uploads of one key. */
    public void refuse(String key) {
        String policy = """
                {"Version": "2012-10-17", "Statement": [
                  {"Effect": "Deny", "Principal": "*", "Action": "s3:PutObject",
                   "Resource": "arn:aws:s3:::copy/%s"}]}""".formatted(key);
        assertThat(target.sendAs("alice", "PUT", "/copy?policy", policy).body()).isEmpty();
    }

    /** Starts the replication in the source's gateway, or in a further one on its store. */
    public ReplicationAgent start(S3Fixture gateway) {
        if (!gateways.contains(gateway)) {
            gateway.now = source.now;
            gateways.add(gateway);
        }
        var agent = new ReplicationAgent(
                gateway.gateway.metadata(),
                gateway.gateway.storage(),
                gateway.gateway.ids(),
                gateway.gateway.background(),
                source.reactor,
                this::send,
                (source, version) -> ServerSideEncryption.ofStored(gateway.gateway.keys(), source, version));
        agent.start();
        return agent;
    }

    CompletableFuture<S3Transport.Reply> send(S3Transport.Server to, S3Transport.Call call) {
        if (isCut) {
            call.body().close();
            return CompletableFuture.failedFuture(new S3ClientException("connection refused"));
        }
        CompletableFuture<S3Transport.Reply> other = quirk.apply(call);
        if (other != null) {
            call.body().close();
            return other;
        }
        StringBuilder body = new StringBuilder();
        for (Bytes piece = call.body().next().join();
                !piece.isEmpty();
                piece = call.body().next().join()) {
            body.append(piece.utf8());
        }
        call.body().close();
        String[] headers = call.headers().entrySet().stream()
                .filter(header -> !header.getKey().equalsIgnoreCase("authorization"))
                .flatMap(header -> Stream.of(header.getKey(), header.getValue()))
                .toArray(String[]::new);
        String path = rewrite.apply(call.target());
        Answer answer = target.sendAs(TARGET.accessKey(), call.method(), path, body.toString(), headers);
        if (call.method().equals("HEAD") && answer.status() == 200) { // The HTTP server would add this header.
            String data = target.sendAs(TARGET.accessKey(), "GET", path, "").body();
            answer.headers()
                    .set("content-length", Integer.toString(Bytes.of(data).size()));
        }
        return CompletableFuture.supplyAsync(
                () -> new S3Transport.Reply(answer.status(), answer.headers(), Bytes.of(answer.body())),
                source.reactor);
    }

    /** Advances the clock while the agents work. */
    public void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            skip(Duration.ofSeconds(1));
            source.reactor.advance(Duration.ofSeconds(1));
        }
    }

    /** Sets the clocks forward without running any timer. */
    public void skip(Duration time) {
        gateways.forEach(gateway -> gateway.now = gateway.now.plus(time));
        target.now = source.now;
    }
}
