package io.spirula.common.health;

import io.spirula.common.command.Json;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.format.TimeFormats;
import java.time.Instant;

/**
 * A muted health check. Ceph: health_mute_t.
 *
 * @param until the end of the mute; {@code Instant.EPOCH} if it does not expire
 * @param sticky whether the mute stays after the check has cleared
 * @param summary the check's summary when it was muted
 * @param count the check's count when it was muted
 */
public record HealthMute(String code, Instant until, boolean sticky, String summary, long count) {
    public static final Codec<HealthMute> CODEC = Codec.struct(1, 1, HealthMute::encode, HealthMute::decode);

    private void encode(Encoder out) {
        out.string(code).time(until).bool(sticky).string(summary).u64(count);
    }

    private static HealthMute decode(Decoder in) {
        return new HealthMute(in.string(), in.time(), in.bool(), in.string(), in.u64());
    }

    public boolean ends() {
        return until.getEpochSecond() > 0;
    }

    Json json() {
        Json json = Json.object().put("code", code);
        if (ends()) {
            json.put("ttl", TimeFormats.iso(until));
        }
        return json.put("sticky", sticky).put("summary", summary).put("count", count);
    }
}
