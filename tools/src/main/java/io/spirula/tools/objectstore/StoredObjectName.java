package io.spirula.tools.objectstore;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.json.Jackson;
import io.spirula.common.json.JsonFormatter;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.store.CollectionId;
import org.jspecify.annotations.Nullable;

/**
 * The name of an object on the command line:
 * {@code ["1.0",{"oid":"name","key":"","snapid":-2,"hash":1,"max":0,"pool":1,"namespace":"","max":0}]}.
 *
 * @param collection the collection, or null if only the object was given
 */
record StoredObjectName(@Nullable CollectionId collection, ObjectId object) {

    /**
     * Parses the name of an object. Returns null if it has another form.
     *
     * @throws IllegalArgumentException if the id of the placement group is invalid
     */
    static @Nullable StoredObjectName parse(String text) {
        JsonNode node = Jackson.treeOrMissing(text);
        boolean pair = node.isArray() && node.size() == 2;
        JsonNode object = pair ? node.get(1) : node;
        if (!object.isObject() || !object.has("oid")) {
            return null;
        }
        CollectionId collection = pair ? collection(node.get(0).asText()) : null;
        return new StoredObjectName(
                collection,
                new ObjectId(
                        object.path("pool").asLong(),
                        Bytes.of(object.path("namespace").asText()),
                        Bytes.of(object.path("key").asText()),
                        Bytes.of(object.path("oid").asText()),
                        object.path("snapid").asLong(ObjectId.HEAD),
                        (int) object.path("hash").asLong(),
                        object.path("max").asInt() != 0));
    }

    static CollectionId collection(String text) {
        return text.equals("meta") ? CollectionId.META : CollectionId.of(ShardPgId.parse(text));
    }

    static String text(CollectionId collection) {
        ShardPgId pg = collection.pg();
        return pg == null ? "meta" : pg.toString();
    }

    /** Returns the name as {@code --op list} prints it. */
    @Override
    public String toString() {
        ShardPgId pg = collection == null ? null : collection.pg();
        JsonFormatter json = JsonFormatter.compact();
        if (collection != null) {
            json.openArray("pair").put("pgid", text(collection));
        }
        json.openObject("object")
                .put("oid", object.name().utf8())
                .put("key", object.key().utf8())
                .put("snapid", object.snap())
                .put("hash", Integer.toUnsignedLong(object.hash()))
                .put("max", 0)
                .put("pool", object.pool())
                .put("namespace", object.namespace().utf8());
        if (pg != null && pg.shard() != ShardPgId.NO_SHARD) {
            json.put("shard_id", pg.shard());
        }
        json.put("max", 0).close(); // Upstream Ceph prints this key twice.
        if (collection != null) {
            json.close();
        }
        return json.toString();
    }
}
