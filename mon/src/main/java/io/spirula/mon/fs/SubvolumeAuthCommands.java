package io.spirula.mon.fs;

import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.mgrlink.SubvolumeLocation;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Errno;
import io.spirula.mon.auth.AuthService;
import io.spirula.mon.config.ConfigKeyService;
import io.spirula.mon.config.ConfigService;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The commands that give cephx keys access to CephFS subvolumes, such as {@code fs subvolume authorize}. For each of
 * its subvolumes, a key has one MDS grant and one OSD grant. The config-key store records which keys these commands may
 * change, and which tenant owns each key.
 */
public record SubvolumeAuthCommands(AuthService auth, ConfigKeyService records, ConfigService config) {
    private static final List<String> LEVELS = List.of("r", "rw");
    private static final String MONITORS = "allow r";

    /**
     * Runs {@code fs subvolume authorize}, {@code deauthorize} or {@code authorized_list}. Must be called while Paxos
     * is writeable.
     */
    public CommandHandlerResult run(CommandInvocation call, SubvolumeLocation place) {
        if (!(place.path() + place.pool() + place.namespace()).matches("[A-Za-z0-9_./-]+")
                || !call.string("vol_name").matches("[A-Za-z0-9_.-]+")) {
            return CommandHandlerResult.refused(
                    Errno.EINVAL,
                    "capabilities cannot name the volume, the path, the pool or the namespace of " + place.path());
        }
        return switch (call.prefix()) {
            case "fs subvolume authorize" -> authorize(call, place);
            case "fs subvolume deauthorize" -> deauthorize(call, place);
            default -> list(call, place);
        };
    }

    private static String recordOf(CommandInvocation call) {
        return ConfigKeyService.tenantsOf(call.string("vol_name")) + call.string("auth_id");
    }

    private static String mdsGrant(String level, String volume, SubvolumeLocation place) {
        return "allow " + level + " fsname=" + volume + " path=" + place.path();
    }

    /**
     * Returns the access level ({@code r} or {@code rw}) that an MDS grant gives to a subvolume, or null if the grant
     * is for something else. Also recognizes grants that {@code fs authorize} has extended, and grants from upstream
     * Ceph, which name no file system.
     */
    private static @Nullable String levelOf(String grant, String volume, SubvolumeLocation place) {
        if (!grant.contains(place.path())) {
            return null; // Fast path: a listing checks the grants of all keys.
        }
        Matcher parts = Pattern.compile("allow (\\S+)( fsname=" + Pattern.quote(volume) + ")? path="
                        + Pattern.quote(place.path()) + "( .*)?")
                .matcher(grant);
        return !parts.matches() ? null : parts.group(1).equals("r") ? "r" : "rw";
    }

    private static String osdGrant(String level, SubvolumeLocation place) {
        return "allow " + level + " pool=" + place.pool()
                + (place.namespace().isEmpty() ? "" : " namespace=" + place.namespace());
    }

    private static List<String> grants(Map<String, String> caps, String service) {
        return FsCapsMerger.split(caps.getOrDefault(service, ""));
    }

    /**
     * Returns a copy of the caps with the subvolume's grants set to an access level, or removed if {@code level} is
     * null.
     */
    private static SortedMap<String, String> with(
            Map<String, String> caps, String volume, SubvolumeLocation place, @Nullable String level) {
        List<String> mds = grants(caps, "mds");
        List<String> osd = grants(caps, "osd");
        for (String old : LEVELS) {
            if (mds.removeIf(grant -> old.equals(levelOf(grant, volume, place)))) {
                osd.remove(osdGrant(old, place));
            }
        }
        SortedMap<String, String> changed = new TreeMap<>(caps);
        if (level != null) {
            mds.add(mdsGrant(level, volume, place));
            osd.add(osdGrant(level, place));
            changed.putIfAbsent("mon", MONITORS);
        }
        changed.put("mds", String.join(",", mds));
        changed.put("osd", String.join(",", osd));
        changed.values().removeIf(String::isEmpty);
        return changed;
    }

    private CommandHandlerResult authorize(CommandInvocation call, SubvolumeLocation place) {
        String id = call.string("auth_id");
        String level = call.string("access_level", "rw");
        if (id.isEmpty() || !LEVELS.contains(level)) {
            return CommandHandlerResult.refused(Errno.EINVAL, "give an auth ID, and the access level r or rw");
        }
        if (!id.matches("[A-Za-z0-9_.@:+-]{1,255}")) {
            return CommandHandlerResult.refused(
                    Errno.EINVAL, "an auth ID consists of at most 255 letters, digits and _.@:+-");
        }
        if (config.givesSecretsTo(EntityName.client(id))
                && !call.sender().caps().managesKeys()) {
            return CommandHandlerResult.refused(
                    Errno.EACCES, "auth ID: " + id + " would receive the secret options of other clients");
        }
        EntityAuth known = auth.find(EntityName.client(id));
        Bytes tenant = Bytes.of(call.string("tenant_id"));
        Bytes owner = records.latest(recordOf(call));
        if (known != null && owner == null && !call.flag("allow_existing_id")) {
            return CommandHandlerResult.refused(
                    Errno.EPERM, "auth ID: " + id + " exists and not created by mgr plugin. Not allowed to modify");
        }
        if (known != null && owner != null && !owner.equals(tenant)) {
            return CommandHandlerResult.refused(Errno.EPERM, "auth ID: " + id + " is already in use");
        }
        CryptoKey key = known == null ? auth.newKey() : known.key();
        SortedMap<String, String> caps =
                with(known == null ? Map.of() : known.caps(), call.string("vol_name"), place, level);
        auth.put(EntityName.client(id), new EntityAuth(key, caps));
        records.put(recordOf(call), tenant);
        boolean shown = !tenant.isEmpty() && isForSubvolumesOnly(caps);
        return CommandHandlerResult.committed("", Bytes.of(shown ? key.toBase64() + "\n" : ""));
    }

    /**
     * Returns whether a key's caps grant access to subvolumes and nothing else. Only the secret of such a key may be
     * shown to the sender of a subvolume command.
     */
    private static boolean isForSubvolumesOnly(Map<String, String> caps) {
        List<String> mds = grants(caps, "mds");
        List<String> osd = grants(caps, "osd");
        return caps.keySet().equals(Set.of("mds", "mon", "osd"))
                && MONITORS.equals(caps.get("mon"))
                && mds.size() == osd.size()
                && mds.stream()
                        .allMatch(g -> g.matches("allow rw? fsname=[A-Za-z0-9_.-]+ path=/volumes/[A-Za-z0-9_./-]+"))
                && osd.stream()
                        .allMatch(g -> g.matches("allow rw? pool=[A-Za-z0-9_./-]+( namespace=[A-Za-z0-9_./-]+)?"));
    }

    private CommandHandlerResult deauthorize(CommandInvocation call, SubvolumeLocation place) {
        String id = call.string("auth_id");
        if (records.latest(recordOf(call)) == null) {
            return CommandHandlerResult.refused(Errno.ENOENT, "auth ID: " + id + " doesn't exist");
        }
        EntityAuth known = auth.find(EntityName.client(id));
        SortedMap<String, String> left =
                with(known == null ? Map.of() : known.caps(), call.string("vol_name"), place, null);
        if (!left.getOrDefault("mds", "").contains(" fsname=" + call.string("vol_name") + " path=/volumes/")) {
            records.remove(recordOf(call));
        }
        if (known != null && (left.isEmpty() || left.equals(Map.of("mon", MONITORS)))) {
            auth.remove(EntityName.client(id));
        } else if (known != null) {
            auth.put(EntityName.client(id), new EntityAuth(known.key(), left));
        }
        return CommandHandlerResult.committed("");
    }

    /**
     * Replaces a renamed pool's name in the OSD caps that were granted for a volume's subvolumes. Otherwise these keys
     * would give access to any later pool with the old name.
     */
    void renamePool(String volume, String from, String to) {
        String prefix = ConfigKeyService.tenantsOf(volume);
        Pattern pool = Pattern.compile("^(allow rw? pool=)" + Pattern.quote(from) + "(?= |$)");
        for (String record : records.allLatest(prefix).keySet()) {
            EntityName name = EntityName.client(record.substring(prefix.length()));
            EntityAuth known = auth.find(name);
            List<String> osd = known == null ? List.of() : grants(known.caps(), "osd");
            if (known != null && osd.stream().anyMatch(pool.asPredicate())) {
                osd.replaceAll(grant -> pool.matcher(grant).replaceFirst("$1" + Matcher.quoteReplacement(to)));
                SortedMap<String, String> caps = new TreeMap<>(known.caps());
                caps.put("osd", String.join(",", osd));
                auth.put(name, new EntityAuth(known.key(), caps));
            }
        }
    }

    private CommandHandlerResult list(CommandInvocation call, SubvolumeLocation place) {
        List<Json> found = new ArrayList<>();
        auth.entities()
                .forEach((name, key) -> LEVELS.stream()
                        .filter(level -> grants(key.caps(), "mds").stream()
                                .anyMatch(grant -> level.equals(levelOf(grant, call.string("vol_name"), place))))
                        .forEach(level -> found.add(Json.object().put(name.id(), level))));
        return CommandOutputFormats.indented(found);
    }
}
