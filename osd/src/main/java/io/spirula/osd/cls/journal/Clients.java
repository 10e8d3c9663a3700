package io.spirula.osd.cls.journal;

import static io.spirula.osd.cls.Methods.change;
import static io.spirula.osd.cls.Methods.query;
import static io.spirula.osd.cls.Methods.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassContext;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.Methods;
import io.spirula.osd.cls.Omap;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The cls_journal methods that register, update and list a journal's clients. */
final class Clients {
    private static final String CLIENT = "client_";

    private Clients() {}

    static List<ClassMethod> methods() {
        return List.of(
                query("get_client", (object, in, out) -> out.put(Client.CODEC, get(object, in.name()))),
                change("client_register", Clients::register),
                change("client_update_data", Clients::updateData),
                change("client_update_state", Clients::updateState),
                change("client_unregister", Clients::unregister),
                change("client_commit", Clients::commit),
                query("client_list", Clients::list));
    }

    /** Returns a client. Throws ClassException with ENOENT if it is not registered. */
    static Client get(ClassContext object, Bytes id) {
        return JournalClass.get(object, Omap.key(CLIENT, id), Client.CODEC);
    }

    static List<Client> all(ClassContext object) {
        return after(object, Bytes.EMPTY).toList();
    }

    /**
     * Returns the journal clients whose ids sort after {@code id}, or all if it is empty. The first of all is the image
     * itself, whose id is empty.
     */
    private static Stream<Client> after(ClassContext object, Bytes id) {
        Bytes first = id.isEmpty() ? Bytes.EMPTY : Omap.key(CLIENT, id);
        return Omap.pairs(object, Bytes.of(CLIENT), first)
                .map(pair -> ClassContext.stored(Client.CODEC, pair.getValue()));
    }

    private static void put(ClassContext object, Client client) {
        Omap.put(object, Omap.key(CLIENT, client.id()), Client.CODEC, client);
    }

    /** Registers a journal client. Its commit position starts at that of the slowest existing client. */
    private static void register(ClassContext object, Decoder in) {
        Bytes id = in.name();
        Bytes data = in.name();
        JournalClass.requireJournal(object);
        require(Omap.raw(object, Omap.key(CLIENT, id)) == null, Errno.EEXIST);
        List<List<Position>> committed =
                all(object).stream().map(Client::committed).toList();
        List<Position> start = committed.stream().anyMatch(List::isEmpty)
                ? List.of()
                : committed.stream()
                        .min(Comparator.comparing(List::getFirst, Position.BY_AGE))
                        .orElse(List.of());
        put(object, new Client(id, data, start, Client.CONNECTED));
    }

    private static void updateData(ClassContext object, Decoder in) {
        Bytes id = in.name();
        Bytes data = in.name();
        Client client = get(object, id);
        put(object, new Client(client.id(), data, client.committed(), client.state()));
    }

    private static void updateState(ClassContext object, Decoder in) {
        Bytes id = in.name();
        int state = in.u8();
        Client client = get(object, id);
        put(object, new Client(client.id(), client.data(), client.committed(), state));
    }

    private static void unregister(ClassContext object, Decoder in) {
        Bytes id = in.name();
        Bytes key = Omap.key(CLIENT, id);
        require(Omap.raw(object, key) != null, Errno.ENOENT);
        Omap.remove(object, key);
        Tags.expire(
                object,
                all(object).stream().filter(client -> !client.id().equals(id)).toList());
    }

    /** Stores a journal client's commit position: how far it has replayed the journal. */
    private static void commit(ClassContext object, Decoder in) {
        Bytes id = in.name();
        List<Position> committed = in.get(Position.LIST);
        require(committed.size() <= JournalClass.splayWidth(object), Errno.EINVAL);
        Client client = get(object, id);
        if (!client.committed().equals(committed)) {
            put(object, new Client(client.id(), client.data(), committed, client.state()));
        }
    }

    private static void list(ClassContext object, Decoder in, Encoder out) {
        Methods.requireExistence(object);
        Bytes first = in.name();
        long max = in.u64();
        out.list(after(object, first).limit(max < 0 ? Long.MAX_VALUE : max).toList(), Client.CODEC::encode);
    }
}
