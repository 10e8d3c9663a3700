package io.spirula.common.maps.mon;

import io.spirula.common.auth.KeyType;
import io.spirula.common.auth.KeyTypePolicy;
import io.spirula.common.format.Formatter;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.maps.ClusterMapDumpFormats;
import java.util.stream.Collectors;

/** Formats a monitor map as text or JSON, as Ceph does. Source: MonMap::dump and MonMap::print (mon/MonMap.cc). */
final class MonMapText {
    private MonMapText() {}

    static String print(MonMap map) {
        StringBuilder out = new StringBuilder();
        out.append("epoch ").append(Integer.toUnsignedString(map.epoch())).append('\n');
        out.append("fsid ").append(map.fsid()).append('\n');
        out.append("last_changed ").append(TimeFormats.local(map.lastChanged())).append('\n');
        out.append("created ").append(TimeFormats.local(map.created())).append('\n');
        out.append("min_mon_release ").append(map.minMonRelease().number());
        out.append(" (").append(map.minMonRelease()).append(")\n");
        out.append("election_strategy: ").append(map.strategy()).append('\n');
        if (map.stretchMode()) {
            out.append("stretch_mode_enabled ").append(map.stretchMode()).append('\n');
            out.append("tiebreaker_mon ").append(map.tiebreaker()).append('\n');
        }
        if (map.stretchMode() || !map.disallowedLeaders().isEmpty()) {
            out.append("disallowed_leaders " + String.join(",", map.disallowedLeaders()) + "\n");
        }
        for (int rank = 0; rank < map.size(); rank++) {
            MonInfo info = map.monitor(rank);
            out.append(rank + ": " + ClusterMapDumpFormats.addrs(info.addrs()) + " mon." + info.name());
            if (!info.crushLocation().isEmpty()) {
                out.append("; crush_location ").append(location(info));
            }
            out.append('\n');
        }
        if (map.statesKeyPolicy()) {
            KeyTypePolicy policy = map.keyPolicy();
            out.append("auth_epoch " + Integer.toUnsignedString(policy.epoch()) + "\n");
            out.append("auth_service_cipher " + cipherName(policy.service()) + "\n");
            out.append(policy.allowed().stream()
                    .map(MonMapText::cipherName)
                    .collect(Collectors.joining(", ", "auth_allowed_ciphers ", "\n")));
            out.append("auth_preferred_cipher " + cipherName(policy.preferred()) + "\n");
        }
        return out.toString();
    }

    private static String cipherName(int code) {
        KeyType type = KeyType.of(code);
        return type != null ? type.toString() : code == 0 ? "none" : "???";
    }

    private static void cipher(int code, Formatter f) {
        f.put("name", cipherName(code)).put("value", code);
    }

    private static void keyPolicy(KeyTypePolicy policy, Formatter f) {
        f.putUnsigned("auth_epoch", policy.epoch());
        f.object("auth_service_cipher", () -> cipher(policy.service(), f));
        f.objects("auth_allowed_ciphers", "key_type", policy.allowed(), code -> cipher(code, f));
        f.object("auth_preferred_cipher", () -> cipher(policy.preferred(), f));
    }

    private static String location(MonInfo info) {
        return info.crushLocation().entrySet().stream()
                .map(e -> e.getKey() + "=" + e.getValue())
                .collect(Collectors.joining(",", "{", "}"));
    }

    static void dump(MonMap map, Formatter f) {
        f.putUnsigned("epoch", map.epoch());
        if (map.statesKeyPolicy()) {
            keyPolicy(map.keyPolicy(), f);
        }
        f.put("fsid", map.fsid().toString());
        f.put("modified", TimeFormats.utc(map.lastChanged())).put("created", TimeFormats.utc(map.created()));
        f.put("min_mon_release", map.minMonRelease().number());
        f.put("min_mon_release_name", map.minMonRelease().toString());
        f.put("election_strategy", map.strategy());
        f.put("disallowed_leaders: ", String.join(",", map.disallowedLeaders()));
        f.put("stretch_mode", map.stretchMode()).put("tiebreaker_mon", map.tiebreaker());
        f.put("removed_ranks: ", removedRanks(map));
        f.object("features", () -> {
            features(f, "persistent", map.persistentFeatures());
            features(f, "optional", map.optionalFeatures());
        });
        f.objects("mons", "mon", map.ranks(), name -> monitor(map, map.rank(name), f));
    }

    /**
     * Writes the fields that Ceph 20's {@code mon dump} has in addition to those of {@link #dump}. Two of them,
     * disallowed_leaders and removed_ranks, also exist in Ceph 16, but under keys that end with a colon.
     */
    static void dumpNewerMembers(MonMap map, Formatter f) {
        if (!map.statesKeyPolicy()) {
            keyPolicy(map.keyPolicy(), f);
        }
        f.put("disallowed_leaders", String.join(",", map.disallowedLeaders()));
        f.put("removed_ranks", removedRanks(map));
    }

    private static String removedRanks(MonMap map) {
        return map.removedRanks().stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    private static void features(Formatter f, String name, long bits) {
        f.array(name, () -> {
            for (int i = 0; i < MonMap.FEATURE_NAMES.size(); i++) {
                if ((bits & 1L << i) != 0) {
                    f.put("feature", MonMap.FEATURE_NAMES.get(i));
                }
            }
        });
    }

    static void monitor(MonMap map, int rank, Formatter f) {
        MonInfo info = map.monitor(rank);
        f.put("rank", rank).put("name", info.name());
        ClusterMapDumpFormats.dump(f, "public_addrs", info.addrs());
        String legacy = ClusterMapDumpFormats.legacy(info.addrs());
        f.put("addr", legacy).put("public_addr", legacy);
        f.put("priority", info.priority()).put("weight", info.weight());
        f.put("crush_location", location(info));
    }
}
