package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A bucket.
 *
 * @param tenant the tenant that the name belongs to; empty for most
 * @param id distinguishes the bucket from earlier ones of the same name
 * @param objectLock whether the bucket was created for object locks
 * @param acl the encoded access control list
 * @param documents the bucket's configurations, such as its policy and its CORS rules, by the name of their subresource
 */
public record Bucket(
        String tenant,
        String name,
        String id,
        String owner,
        Instant created,
        Versioning versioning,
        boolean objectLock,
        Bytes acl,
        Map<String, String> documents) {
    public static final Codec<Bucket> CODEC = Codec.struct(1, 1, Bucket::encode, Bucket::decode);

    /** Returns the name of the {@link io.spirula.rgw.store.Table} that holds the bucket index. */
    public String table() {
        return tableOf(id);
    }

    /** Returns the name of the index of the bucket with this id. */
    public static String tableOf(String id) {
        return "bucket." + id;
    }

    /** Returns the name of the scratch table that exists while the bucket index is being rebuilt. */
    public String rebuildTable() {
        return table() + ".rebuild";
    }

    /** Returns the name, with the tenant and a slash before it if there is one. */
    public String qualifiedName() {
        return tenant.isEmpty() ? name : tenant + "/" + name;
    }

    public @Nullable String document(String name) {
        return documents.get(name);
    }

    /** Returns whether another state of this bucket has the same configurations of these names. */
    public boolean hasSameDocuments(Bucket other, String... names) {
        return Stream.of(names).allMatch(each -> Objects.equals(document(each), other.document(each)));
    }

    /** Returns this bucket with a configuration changed, or removed if {@code value} is null. */
    public Bucket withDocument(String subresource, @Nullable String value) {
        Map<String, String> changed = new TreeMap<>(documents);
        changed.compute(subresource, (key, old) -> value);
        return new Bucket(tenant, name, id, owner, created, versioning, objectLock, acl, changed);
    }

    public Bucket withVersioning(Versioning other) {
        return new Bucket(tenant, name, id, owner, created, other, objectLock, acl, documents);
    }

    public Bucket withObjectLock() {
        return new Bucket(tenant, name, id, owner, created, versioning, true, acl, documents);
    }

    public Bucket withAcl(Bytes other) {
        return new Bucket(tenant, name, id, owner, created, versioning, objectLock, other, documents);
    }

    /** Returns a copy of this bucket with another name, id and creation time. */
    public Bucket copy(String newName, String newId, Instant time) {
        return new Bucket(tenant, newName, newId, owner, time, versioning, objectLock, acl, documents);
    }

    /** Returns this bucket with another owner, tenant and name. Its ACL is reset to private. */
    public Bucket moved(User newOwner, String newName) {
        return new Bucket(
                newOwner.tenant(), newName, id, newOwner.id(), created, versioning, objectLock, Bytes.EMPTY, documents);
    }

    private void encode(Encoder out) {
        out.string(tenant).string(name).string(id).string(owner).time(created);
        out.string(versioning.name()).bool(objectLock).bytes(acl);
        out.map(documents, (k, x) -> x.string(k), (v, x) -> x.string(v));
    }

    private static Bucket decode(Decoder in) {
        return new Bucket(
                in.string(),
                in.string(),
                in.string(),
                in.string(),
                in.time(),
                Versioning.valueOf(in.string()),
                in.bool(),
                in.bytes(),
                in.map(Decoder::string, Decoder::string));
    }

    /**
     * Returns a small copy of this bucket for queues and caches. The copy has no ACL, and only the configurations with
     * the given names. All configurations together, such as the policy and the lifecycle rules, can take megabytes.
     */
    public Bucket withOnly(String... names) {
        Map<String, String> kept = new TreeMap<>(documents);
        kept.keySet().retainAll(List.of(names));
        return new Bucket(tenant, name, id, owner, created, versioning, objectLock, Bytes.EMPTY, kept);
    }
}
