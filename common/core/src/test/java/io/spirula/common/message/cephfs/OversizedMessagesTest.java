package io.spirula.common.message.cephfs;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.message.Payload;
import io.spirula.common.msgr.MessageRegistry;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OversizedMessagesTest {
    @Test
    void hugeMetadataAndPathsAreRefusedBeforeTheyAreDecoded() {
        String text = "x".repeat(2 << 20);
        var request = ClientRequest.of(
                1,
                MdsOp.UNLINK,
                CallerCredentials.ROOT,
                RequestArgs.NONE,
                FilePath.of(1, text),
                FilePath.NONE,
                Instant.EPOCH,
                Bytes.EMPTY);
        for (Payload payload : List.of(
                ClientRequest.TYPE.encode(request),
                ClientSession.TYPE.encode(ClientSession.requestOpen(Map.of("k", text))))) {
            assertThatThrownBy(() -> MessageRegistry.CLIENTS.decode(payload)).isInstanceOf(MalformedInput.class);
        }
    }
}
