package io.spirula.common.message.mgr;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A daemon's first message to the manager. Metadata and status are present for services, and null for others. Ceph:
 * MMgrOpen.
 */
public record MgrOpen(
        String daemonName, String serviceName, @Nullable Service service, Bytes config, Bytes configDefaults)
        implements Message {
    /** The description of a service that is not one of Ceph's own daemons. */
    public record Service(Map<String, String> metadata, Map<String, String> status) {
        public Service {
            metadata = Collections.unmodifiableMap(new LinkedHashMap<>(metadata));
            status = Collections.unmodifiableMap(new LinkedHashMap<>(status));
        }
    }

    public static final MessageType<MgrOpen> TYPE =
            new MessageType<>(0x700, "MMgrOpen", 3, 1, MgrOpen::encode, MgrOpen::decode);

    private void encode(Payload.PayloadEncoder out) {
        out.string(daemonName).string(serviceName);
        out.bool(service != null);
        if (service != null) {
            out.map(service.metadata, (k, o) -> o.string(k), (v, o) -> o.string(v))
                    .map(service.status, (k, o) -> o.string(k), (v, o) -> o.string(v));
        }
        out.bytes(config).bytes(configDefaults);
    }

    private static MgrOpen decode(Payload.PayloadDecoder in) {
        return new MgrOpen(
                in.string(),
                in.string(),
                in.bool()
                        ? new Service(
                                in.map(Decoder::string, Decoder::string), in.map(Decoder::string, Decoder::string))
                        : null,
                in.version() >= 3 ? in.bytes() : Bytes.EMPTY,
                in.version() >= 3 ? in.bytes() : Bytes.EMPTY);
    }
}
