package io.spirula.common.auth;

import io.spirula.common.encoding.Bytes;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The key of an entity, and its capabilities as text for each service ({@code mon}, {@code osd}, ...). Ceph:
 * EntityAuth.
 */
public record EntityAuth(CryptoKey key, SortedMap<String, String> caps) {
    /** The usual capabilities of {@code mon.}. */
    public static final Map<String, String> MON_CAPS = Map.of("mon", "allow *");
    /** The usual capabilities of {@code client.admin}. */
    public static final Map<String, String> ADMIN_CAPS =
            Map.of("mds", "allow *", "mgr", "allow *", "mon", "allow *", "osd", "allow *");
    /** The usual capabilities of an OSD. */
    public static final Map<String, String> OSD_CAPS =
            Map.of("mgr", "allow profile osd", "mon", "allow profile osd", "osd", "allow *");

    /** The caps of a metadata server. */
    public static final Map<String, String> MDS_CAPS =
            Map.of("mds", "allow", "mgr", "allow profile mds", "mon", "allow profile mds", "osd", "allow rwx");

    /** The caps of a metadata server that runs apart from the monitors. They reach only the pools of file systems. */
    public static final Map<String, String> SEPARATE_MDS_CAPS =
            Map.of("mds", "allow", "mgr", "profile mds", "mon", "profile mds", "osd", "allow rwx tag cephfs *=*");

    /** The caps of an S3 gateway. */
    public static final Map<String, String> RGW_CAPS =
            Map.of("mgr", "profile rgw", "mon", "profile rgw", "osd", "profile rgw");

    public EntityAuth {
        caps = Collections.unmodifiableSortedMap(new TreeMap<>(caps));
    }

    public EntityAuth(CryptoKey key, Map<String, String> caps) {
        this(key, new TreeMap<>(caps));
    }

    /**
     * Returns the encoded capabilities for a service: a length-prefixed string, or empty bytes if the entity has none.
     */
    public Bytes encodedCaps(String service) {
        String text = caps.get(service);
        return text == null ? Bytes.EMPTY : AuthCaps.encode(text);
    }
}
