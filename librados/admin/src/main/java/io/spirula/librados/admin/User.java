package io.spirula.librados.admin;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A cephx user. Ceph: {@code ceph auth get}.
 *
 * @param name the full name, such as {@code client.backup}
 * @param key the secret key in Base64, for {@link io.spirula.librados.RadosBuilder#key}
 * @param caps the capabilities by type of daemon, such as {@code allow rw pool=data} for {@code osd}
 */
public record User(String name, String key, Map<String, String> caps) {
    static User decode(JsonValue json) {
        Map<String, String> caps = new TreeMap<>();
        json.get("caps").members().forEach((daemon, grant) -> caps.put(daemon, grant.text()));
        return new User(json.text("entity"), json.text("key"), Collections.unmodifiableMap(caps));
    }

    /** Returns the name and the capabilities, without the key. */
    @Override
    public String toString() {
        return name + " " + caps;
    }
}
