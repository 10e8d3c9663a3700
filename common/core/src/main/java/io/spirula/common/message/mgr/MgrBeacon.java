package io.spirula.common.message.mgr;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;
import io.spirula.common.message.Payload;
import io.spirula.common.message.UndecodedStruct;
import io.spirula.common.message.mon.MonCommandDescription;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.Uuid;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A manager's periodic message to the monitors that it is alive. The information about its modules is still encoded.
 * Ceph: MMgrBeacon.
 */
public record MgrBeacon(
        long version,
        EntityAddrs addrs,
        long gid,
        boolean available,
        String name,
        Uuid fsid,
        List<String> moduleNames,
        List<MonCommandDescription> commands,
        Map<String, String> metadata,
        Map<String, String> services,
        List<UndecodedStruct> modules,
        long features,
        List<EntityAddrs> clients,
        List<String> clientNames)
        implements Message {
    public static final MessageType<MgrBeacon> TYPE =
            new MessageType<>(0x703, "MMgrBeacon", 11, 8, MgrBeacon::encode, MgrBeacon::decode);

    public MgrBeacon {
        moduleNames = List.copyOf(moduleNames);
        commands = List.copyOf(commands);
        metadata = Collections.unmodifiableMap(new LinkedHashMap<>(metadata));
        services = Collections.unmodifiableMap(new LinkedHashMap<>(services));
        modules = List.copyOf(modules);
        clients = List.copyOf(clients);
        clientNames = List.copyOf(clientNames);
    }

    private void encode(Payload.PayloadEncoder out) {
        PaxosServiceHeader.encode(version, out);
        out.put(EntityAddrs.CODEC, addrs)
                .u64(gid)
                .bool(available)
                .string(name)
                .put(Uuid.CODEC, fsid)
                .list(moduleNames, (v, o) -> o.string(v))
                .list(commands, (v, o) -> o.put(MonCommandDescription.CODEC, v))
                .map(metadata, (k, o) -> o.string(k), (v, o) -> o.string(v))
                .map(services, (k, o) -> o.string(k), (v, o) -> o.string(v))
                .list(modules, (v, o) -> o.put(UndecodedStruct.CODEC, v))
                .u64(features)
                .list(clients, (v, o) -> o.put(EntityAddrs.CODEC, v))
                .list(clientNames, (v, o) -> o.string(v));
    }

    private static MgrBeacon decode(Payload.PayloadDecoder in) {
        return new MgrBeacon(
                PaxosServiceHeader.decode(in),
                in.get(EntityAddrs.CODEC),
                in.u64(),
                in.bool(),
                in.string(),
                in.get(Uuid.CODEC),
                in.list(Decoder::string),
                in.list(d -> d.get(MonCommandDescription.CODEC)),
                in.map(Decoder::string, Decoder::string),
                in.map(Decoder::string, Decoder::string),
                in.list(d -> d.get(UndecodedStruct.CODEC)),
                in.u64(),
                in.list(d -> d.get(EntityAddrs.CODEC)),
                in.list(Decoder::string));
    }
}
