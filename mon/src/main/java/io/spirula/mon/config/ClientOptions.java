package io.spirula.mon.config;

import static io.spirula.common.config.GlobalConf.MS_CLIENT_MODE;

import io.spirula.common.admission.ConfigAccessPolicy;
import io.spirula.common.config.Config;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.mon.session.MonSession;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Decides which options a daemon or client receives: the entries that apply to it, and the defaults for clients. */
final class ClientOptions {
    static final String MAP_OPTIONS = "rbd_default_map_options";

    /** Without {@code ms_mode}, the kernel's rbd driver uses msgr1. */
    static final String SECURE_MAP = "ms_mode=prefer-secure";

    /**
     * The safe defaults that Ceph's clients lack. Each client gets them unless the central configuration has another
     * value. Its own configuration has priority over both. With the kernel's page cache, ceph-fuse serves old data of a
     * file that another mount writes.
     */
    private static final Map<String, String> DEFAULTS = Map.ofEntries(
            Map.entry(MS_CLIENT_MODE.name(), Config.defaults().get(MS_CLIENT_MODE)),
            Map.entry(MAP_OPTIONS, SECURE_MAP),
            Map.entry("fuse_disable_pagecache", "true"));

    private ClientOptions() {}

    /** Returns the values that the monitors send in place of missing entries. */
    static Map<String, String> defaultsFor(EntityName name) {
        return name.type() == EntityType.CLIENT ? DEFAULTS : Map.of();
    }

    /** Returns the values for a session, given the entries that apply to its name and host. */
    static Map<String, String> sentTo(MonSession session, NavigableMap<String, ConfigService.OptionEntry> entries) {
        Map<String, String> values = new TreeMap<>(defaultsFor(session.name()));
        entries.forEach((option, entry) -> {
            if (!isSharedSecret(entry) || readsSharedSecrets(session)) {
                values.put(option, entry.value());
            }
        });
        return values;
    }

    /** Returns whether a name is reserved for S3 gateways. */
    static boolean isGateway(EntityName name) {
        return (name + ".").startsWith("client.rgw.");
    }

    private static boolean isSharedSecret(ConfigService.OptionEntry entry) {
        String section = entry.target().section();
        return (section.equals("global") || section.equals("client")) && ConfigAccessPolicy.isSecret(entry.option());
    }

    /** A gateway of any name has {@code profile rgw}, or else the right to manage all pools. */
    private static boolean readsSharedSecrets(MonSession session) {
        return session.name().type() != EntityType.CLIENT
                || isGateway(session.name())
                || session.caps().hasGatewayProfile()
                || session.caps().allows("osd", "rw");
    }
}
