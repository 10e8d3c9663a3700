package io.spirula.rgw.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.common.stream.ByteAccumulator;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.storage.UserSettingNames;
import io.spirula.rgw.zone.Period;
import io.spirula.rgw.zone.ZoneConfigStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SyncRpcServerTest {
    private static final String SECRET = "secret-of-alice";

    private final S3Fixture s3 = new S3Fixture();
    private final RealmView zones = new RealmView(
            s3.gateway.metadata(),
            s3.gateway.storage(),
            s3.gateway.ids(),
            s3.gateway.background(),
            s3.reactor,
            (_, _, _, _) -> new CompletableFuture<>(),
            (_, _) -> {});

    SyncRpcServerTest() {
        s3.gateway
                .users()
                .update("alice", user -> user.withSetting(UserSettingNames.SYSTEM, "true"))
                .join();
    }

    /** A call as somebody on the path can record it. */
    private record RecordedCall(RpcEnvelope envelope, Bytes sealed) {
        Response sendTo(SyncRpcServer server) {
            Headers headers = new Headers().set("authorization", envelope.header(SECRET));
            return server.handle(new Request("POST", ZoneTransport.PATH, "", headers, ByteSource.of(sealed), "", false))
                    .join();
        }

        String answerOf(SyncRpcServer server) {
            Bytes body = ByteAccumulator.all(sendTo(server).body(), _ -> {}).join();
            return envelope.openResponse(SECRET, body).utf8();
        }
    }

    private <Q> RecordedCall call(ZoneRpc<Q, ?> rpc, Q question, int salt) {
        Bytes plain = new Encoder()
                .string("")
                .string(rpc.name())
                .string("")
                .string("")
                .put(rpc.request(), question)
                .toBytes();
        RpcEnvelope envelope =
                new RpcEnvelope("alice", zones.nowMs(), plain.size() + RpcEnvelope.TAG_BYTES, "%032x".formatted(salt));
        return new RecordedCall(envelope, envelope.sealRequest(SECRET, plain));
    }

    private SyncRpcServer newGateway() {
        return new SyncRpcServer(zones, new MetadataSync(zones));
    }

    @Test
    void aCallIsAcceptedOnce() {
        SyncRpcServer gateway = newGateway();
        RecordedCall ping = call(ZoneRpc.PING, "", 0);
        assertThat(ping.sendTo(gateway).status()).isEqualTo(200);
        assertThat(ping.sendTo(gateway).status()).isEqualTo(403);
    }

    @Test
    void aChangeCannotBeReplayedToAnotherGatewayOrAfterARestart() {
        var value = new ZoneRpc.MetadataCellValue(ZoneConfigStore.cell("name"), Bytes.of("value"));
        var change = new ZoneRpc.MetadataCommitRequest(Bytes.of("row"), List.of(), List.of(value), List.of());
        List<RecordedCall> calls = List.of(call(ZoneRpc.COMMIT, change, 1), call(ZoneRpc.PERIOD, Period.DEFAULT, 2));
        calls.forEach(call -> assertThat(call.answerOf(newGateway())).doesNotContain("replay"));
        calls.forEach(call -> assertThat(call.answerOf(newGateway())).contains("replay"));
    }
}
