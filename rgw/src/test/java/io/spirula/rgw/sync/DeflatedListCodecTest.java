package io.spirula.rgw.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.rgw.sync.replica.ReplicatedVersionState;
import io.spirula.rgw.sync.replica.VersionTransfer;
import io.spirula.rgw.zone.Period;
import io.spirula.rgw.zone.SyncBacklog;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

class DeflatedListCodecTest {
    /** It is longer than the buffer, also when it is compressed. */
    private static final String SECRET = random(5000);

    private static String random(int length) {
        byte[] bytes = new byte[length];
        new Random(1).nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    private static <T> int size(Codec<T> codec, T call) {
        Bytes encoded = codec.toBytes(call);
        assertThat(codec.fromBytes(encoded)).isEqualTo(call);
        return encoded.size();
    }

    /** @param call returns a call with the secret in the bucket "own", and with a key in a second bucket */
    private static <T> void assertSeparate(Codec<T> codec, BiFunction<String, String, T> call) {
        int wrong = size(
                codec, call.apply("other", new StringBuilder(SECRET).reverse().toString()));
        assertThat(size(codec, call.apply("other", SECRET))).isBetween(wrong - 100, wrong + 100);
        assertThat(size(codec, call.apply("own", SECRET))).isBetween(wrong - 100, wrong + 100);
    }

    private static ZoneRpc.OfferedVersion parcel(String bucket, String key) {
        return new ZoneRpc.OfferedVersion(
                new ZoneRpc.BucketName("", bucket, bucket),
                new VersionTransfer(
                        new ReplicatedVersionState(Bytes.of(key), "null", "1", "", null), Bytes.EMPTY, 0, List.of()));
    }

    private static SyncBacklog.PendingChange change(String bucket, String key) {
        return new SyncBacklog.PendingChange("", bucket, key, "null", "1", "written", 1);
    }

    @Test
    void theLengthOfAnOfferDoesNotConfirmAGuess() {
        assertSeparate(ZoneRpc.OFFER.request(), (bucket, key) -> List.of(parcel("own", SECRET), parcel(bucket, key)));
    }

    @Test
    void theLengthOfABacklogDoesNotConfirmAGuess() {
        assertSeparate(
                ZoneRpc.HELLO.request(),
                (bucket, key) -> new ZoneRpc.HelloRequest(
                        Period.DEFAULT,
                        SyncBacklog.UNKNOWN.withList(List.of(change("own", SECRET), change(bucket, key)))));
    }
}
