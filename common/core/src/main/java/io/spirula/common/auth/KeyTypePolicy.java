package io.spirula.common.auth;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.types.EntityType;
import java.util.List;

/**
 * The types of keys that a cluster uses, as recorded in its monitor map. The fields are {@linkplain KeyType#code
 * codes}, because the map of a newer release may name unknown types. Ceph: the fields {@code auth_*} of MonMap.
 *
 * <p>Spirula's monitors always allow {@code aes256k}, and use it wherever no program of upstream Ceph is involved.
 *
 * @param epoch a number that upstream Ceph's monitors increment when they discard the secrets of all services, which
 *     invalidates all service tickets
 * @param service the type of the services' rotating secrets (auth_service_cipher)
 * @param allowed the types of keys that may log in (auth_allowed_ciphers)
 * @param preferred the type of new keys (auth_preferred_cipher)
 */
public record KeyTypePolicy(int epoch, int service, List<Integer> allowed, int preferred) {
    /** The key policy of a monitor map without the {@code auth_*} fields. Source: MonMap::decode. */
    public static final KeyTypePolicy DEFAULT = new KeyTypePolicy(
            0, KeyType.AES.code(), List.of(KeyType.AES.code(), KeyType.AES256K.code()), KeyType.AES.code());

    public static final Codec<KeyTypePolicy> CODEC = Codec.of(
            (p, out) -> out.u32(p.epoch)
                    .u32(p.service)
                    .list(p.allowed, (code, o) -> o.u32((int) code))
                    .u32(p.preferred),
            in -> new KeyTypePolicy(in.i32(), in.i32(), in.list(4, Decoder::i32), in.i32()));

    public KeyTypePolicy {
        allowed = List.copyOf(allowed);
    }

    /**
     * Returns whether keys of a type may log in. If the list of allowed types lacks {@code aes256k}, the list is
     * ignored and every type may log in.
     */
    public boolean allows(KeyType type) {
        return allowed.contains(type.code()) || !allowed.contains(KeyType.AES256K.code());
    }

    /** Returns the key type for a new entity if the operator does not specify one. */
    public KeyType ofNewKey(EntityType entity) {
        return entity == EntityType.CLIENT ? usable(preferred) : KeyType.AES256K;
    }

    /**
     * Returns the key type for a service's new rotating secrets, which only the service's daemons must support.
     * Metadata servers get the configured type, because they may be upstream Ceph's. All other daemons are Spirula's
     * and get {@code aes256k}.
     */
    KeyType ofSecrets(EntityType daemons) {
        return daemons == EntityType.MDS ? usable(service) : KeyType.AES256K;
    }

    private KeyType usable(int code) {
        return code != KeyType.AES256K.code() && allows(KeyType.AES) ? KeyType.AES : KeyType.AES256K;
    }
}
