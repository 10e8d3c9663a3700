package io.spirula.osd.cls.journal;

import static io.spirula.osd.cls.ClassMethodHelpers.change;
import static io.spirula.osd.cls.ClassMethodHelpers.query;
import static io.spirula.osd.cls.ClassMethodHelpers.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.ClassMethodHelpers;
import io.spirula.osd.cls.OmapAccess;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The cls_journal methods that register, update and list a journal's clients. */
final class JournalClientMethods {
    private static final String CLIENT = "client_";

    private JournalClientMethods() {}

    static List<ClassMethod> methods() {
        return List.of(
                query("get_client", (object, in, out) -> out.put(JournalClient.CODEC, get(object, in.name()))),
                change("client_register", JournalClientMethods::register),
                change("client_update_data", JournalClientMethods::updateData),
                change("client_update_state", JournalClientMethods::updateState),
                change("client_unregister", JournalClientMethods::unregister),
                change("client_commit", JournalClientMethods::commit),
                query("client_list", JournalClientMethods::list));
    }

    /**
     * Returns a client.
     *
     * @throws io.spirula.osd.cls.ClassMethodException with ENOENT if it is not registered
     */
    static JournalClient get(ClassMethodContext object, Bytes id) {
        return JournalClass.get(object, OmapAccess.key(CLIENT, id), JournalClient.CODEC);
    }

    static List<JournalClient> all(ClassMethodContext object) {
        return after(object, Bytes.EMPTY).toList();
    }

    /**
     * Returns the journal clients whose ids sort after {@code id}. An empty {@code id} returns all clients, including
     * the image itself, which is registered with the empty id.
     */
    private static Stream<JournalClient> after(ClassMethodContext object, Bytes id) {
        Bytes first = id.isEmpty() ? Bytes.EMPTY : OmapAccess.key(CLIENT, id);
        return OmapAccess.pairs(object, Bytes.of(CLIENT), first)
                .map(pair -> ClassMethodContext.stored(JournalClient.CODEC, pair.getValue()));
    }

    private static void put(ClassMethodContext object, JournalClient client) {
        OmapAccess.put(object, OmapAccess.key(CLIENT, client.id()), JournalClient.CODEC, client);
    }

    /** Registers a journal client. Its commit position starts at that of the slowest existing client. */
    private static void register(ClassMethodContext object, Decoder in) {
        Bytes id = in.name();
        Bytes data = in.name();
        JournalClass.requireJournal(object);
        require(OmapAccess.raw(object, OmapAccess.key(CLIENT, id)) == null, Errno.EEXIST);
        List<List<JournalPosition>> committed =
                all(object).stream().map(JournalClient::committed).toList();
        List<JournalPosition> start = committed.stream().anyMatch(List::isEmpty)
                ? List.of()
                : committed.stream()
                        .min(Comparator.comparing(List::getFirst, JournalPosition.BY_AGE))
                        .orElse(List.of());
        put(object, new JournalClient(id, data, start, JournalClient.CONNECTED));
    }

    private static void updateData(ClassMethodContext object, Decoder in) {
        Bytes id = in.name();
        Bytes data = in.name();
        JournalClient client = get(object, id);
        put(object, new JournalClient(client.id(), data, client.committed(), client.state()));
    }

    private static void updateState(ClassMethodContext object, Decoder in) {
        Bytes id = in.name();
        int state = in.u8();
        JournalClient client = get(object, id);
        put(object, new JournalClient(client.id(), client.data(), client.committed(), state));
    }

    private static void unregister(ClassMethodContext object, Decoder in) {
        Bytes id = in.name();
        Bytes key = OmapAccess.key(CLIENT, id);
        require(OmapAccess.raw(object, key) != null, Errno.ENOENT);
        OmapAccess.remove(object, key);
        JournalTagMethods.expire(
                object,
                all(object).stream().filter(client -> !client.id().equals(id)).toList());
    }

    /** Stores a journal client's commit position: how far it has replayed the journal. */
    private static void commit(ClassMethodContext object, Decoder in) {
        Bytes id = in.name();
        List<JournalPosition> committed = in.get(JournalPosition.LIST);
        require(committed.size() <= JournalClass.splayWidth(object), Errno.EINVAL);
        JournalClient client = get(object, id);
        if (!client.committed().equals(committed)) {
            put(object, new JournalClient(client.id(), client.data(), committed, client.state()));
        }
    }

    private static void list(ClassMethodContext object, Decoder in, Encoder out) {
        ClassMethodHelpers.requireExistence(object);
        Bytes first = in.name();
        long max = in.u64();
        out.list(after(object, first).limit(max < 0 ? Long.MAX_VALUE : max).toList(), JournalClient.CODEC::encode);
    }
}
