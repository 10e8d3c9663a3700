package io.spirula.rgw.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.gateway.UserSettingNames;
import io.spirula.rgw.message.Headers;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.stream.ByteSource;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SyncRpcServerTest {

    @Test
    void aCallIsAcceptedOnce() {
        S3Fixture s3 = new S3Fixture();
        s3.gateway
                .users()
                .update("alice", user -> user.withSetting(UserSettingNames.SYSTEM, "true"))
                .join();
        RealmView zones =
                new RealmView(s3.gateway, s3.reactor, (_, _, _, _) -> new CompletableFuture<>(), (_, _) -> {});
        SyncRpcServer service = new SyncRpcServer(zones, new MetadataSync(zones));
        Bytes plain = new Encoder()
                .string("")
                .string("ping")
                .string("")
                .string("")
                .put(ZoneRpc.PING.request(), "")
                .toBytes();
        RpcEnvelope envelope =
                new RpcEnvelope("alice", zones.nowMs(), plain.size() + RpcEnvelope.TAG_BYTES, "0".repeat(32));
        Headers headers = new Headers().set("authorization", envelope.header("secret-of-alice"));

        for (int status : new int[] {200, 403}) {
            ByteSource body = ByteSource.of(envelope.sealRequest("secret-of-alice", plain));
            Request request = new Request("POST", ZoneTransport.PATH, "", headers, body, "", false);
            assertThat(service.handle(request).join().status()).isEqualTo(status);
        }
    }
}
