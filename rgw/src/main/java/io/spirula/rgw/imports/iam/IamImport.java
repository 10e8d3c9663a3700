package io.spirula.rgw.imports.iam;

import io.spirula.rgw.iam.IamGroup;
import io.spirula.rgw.iam.ServiceAccount;
import io.spirula.rgw.provision.Declared;
import io.spirula.rgw.provision.DeclaredUser;
import io.spirula.rgw.provision.Origin;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Turns an export into declarations, and lists what is left out. An imported user owns no buckets, and follows MinIO's
 * access rules. Its service accounts are subusers, so they keep following its rights. Those of MinIO's root belong to a
 * user with all rights in S3, because the gateway's root loses its other keys when it gets a new one.
 */
public final class IamImport {
    /** The most characters of one user's service accounts. Each request of the user holds them in memory. */
    private static final int SERVICE_ACCOUNT_CHARS_MAX = 1 << 20;

    private static final int SERVICE_ACCOUNTS_MAX = 1000;

    /**
     * The options of an import.
     *
     * @param rootNames the access keys that stand for MinIO's root
     * @param removeDeleted whether to suspend imported users, and remove their service accounts, that the export lacks
     */
    public record Options(Origin origin, Set<String> rootNames, boolean removeDeleted) {}

    private final IamExport export;
    private final ImportTarget target;
    private final Options options;
    private final Origin origin;
    private final Findings findings = new Findings();
    private final ImportedPolicies policies;
    private final List<Declared> declarations = new ArrayList<>();
    private final Map<String, List<ImportedGroup>> groupsOfUsers = new HashMap<>();

    /** The access keys of the service accounts that can be imported, by the names of their parents. */
    private final Map<String, List<String>> accountsOfUsers = new TreeMap<>();

    public IamImport(IamExport export, ImportTarget target, Options options) {
        this.export = export;
        this.target = target;
        this.options = options;
        origin = options.origin;
        policies = new ImportedPolicies(export, target, origin, findings);
        declarations.add(new ImportedRoot(origin));
        declarations.addAll(policies.all());
        addGroups();
        export.serviceAccounts().forEach(this::assignToParent);
        export.users().forEach((name, user) -> {
            String subject = "user " + name;
            var own = policies.named(subject, export.userPolicies().getOrDefault(name, List.of()));
            addUser(name, ImportedRights.of(subject, own, groupsOfUsers.getOrDefault(name, List.of()), findings));
        });
        accountsOfUsers.keySet().stream()
                .filter(name -> !export.users().containsKey(name))
                .forEach(root -> addUser(root, ImportedRights.OF_ROOT));
        target.users().values().forEach(this::checkDeleted);
        listExternal("user", export.userPolicies(), export.users().keySet());
        listExternal("group", export.groupPolicies(), export.groups().keySet());
        listExternal("user", export.externalPolicies(), Set.of());
    }

    public List<Declared> declarations() {
        return List.copyOf(declarations);
    }

    public Findings findings() {
        return findings;
    }

    private void listExternal(String kind, Map<String, List<String>> mappings, Set<String> internal) {
        mappings.forEach((name, attached) -> {
            if (!internal.contains(name) && !attached.isEmpty()) {
                findings.warning(
                        kind + " " + name,
                        "not imported, because it is known only to LDAP or OpenID Connect; it had "
                                + String.join(", ", attached));
            }
        });
    }

    private void addGroups() {
        Set<String> used = new HashSet<>();
        export.groups().forEach((name, source) -> {
            String subject = "group " + name;
            String id = ImportedNames.groupId(name);
            String key = IamGroup.key("", name);
            boolean isFree = ImportedNames.isValid(name)
                    && target.groups().getOrDefault(key, id).equals(id)
                    && used.add(key);
            String own = isFree ? name : ImportedNames.substitute(name);
            if (!isFree) {
                findings.warning(subject, "the name is taken or not valid, so the group is called " + own);
            }
            var attached = policies.named(subject, export.groupPolicies().getOrDefault(name, List.of()));
            ImportedGroup group = new ImportedGroup(origin, id, own, source.isEnabled(), attached, policies);
            declarations.add(group);
            source.members()
                    .forEach(member -> groupsOfUsers
                            .computeIfAbsent(member, x -> new ArrayList<>())
                            .add(group));
            if (!source.isEnabled() && !source.members().isEmpty()) {
                findings.warning(subject, "it is disabled, so its members have no rights at all, as on MinIO");
            }
        });
    }

    private void assignToParent(String key, IamExport.ServiceAccount account) {
        String subject = "service account " + key;
        String parent = account.parent();
        if (account.isExternal()) {
            findings.warning(subject, "not imported, because its parent is known only to LDAP or OpenID Connect");
        } else if (!export.users().containsKey(parent) && !options.rootNames.contains(parent)) {
            findings.error(
                    subject,
                    "not imported, because its parent " + parent + " is no user; if that is MinIO's root, set the"
                            + " variable MINIO_ROOT_USER to it");
        } else if (!account.groups().stream().allMatch(group -> isMember(parent, group))) {
            findings.warning(subject, "not imported, because it has groups that its parent lacks");
        } else if (export.users().containsKey(key)) {
            findings.error(subject, "not imported, because a user has the same access key");
        } else {
            accountsOfUsers.computeIfAbsent(parent, x -> new ArrayList<>()).add(key);
        }
    }

    private boolean isMember(String user, String group) {
        IamExport.Group found = export.groups().get(group);
        return found != null && found.members().contains(user);
    }

    private static String userId(String name) {
        boolean isValid = name.matches("[^\\p{Cntrl}$:/]{1,255}")
                && !name.matches(User.FIRST + "|anonymous|RGW[0-9]{17}|" + ImportedNames.PREFIX + ".*-[0-9a-f]{8}");
        return isValid ? name : ImportedNames.substitute(name);
    }

    /** Returns whether a user can get an access key, and reports it otherwise. */
    private boolean isKeyFree(String subject, String key, String id, String subuser) {
        User holder = target.users().get(target.keyHolders().getOrDefault(key, ""));
        User.AccessKey stored = holder == null ? null : holder.key(key);
        if (holder != null
                && stored != null
                && !(holder.id().equals(id) && stored.subuser().equals(subuser))) {
            findings.error(subject, "not imported, because the user " + holder.id() + " has this access key here");
            return false;
        }
        if (!key.matches("[^\\p{Cntrl}]{1,255}")) {
            findings.error(subject, "not imported, because this is no valid access key");
            return false;
        }
        return true;
    }

    private void addUser(String name, ImportedRights rights) {
        String subject = "user " + name;
        String id = userId(name);
        User stored = target.users().get(id);
        IamExport.User source = export.users().get(name); // null for the root
        if (stored != null && !name.equals(stored.settings().get(UserSettingNames.MINIO_NAME))) {
            findings.error(subject, "not imported, with its service accounts, because another user has this name here");
            return;
        }
        if (source != null && !isKeyFree(subject, name, id, "")) {
            accountsOfUsers
                    .getOrDefault(name, List.of())
                    .forEach(key -> findings.error("service account " + key, "not imported, like its parent"));
            return;
        }
        if (source == null) {
            findings.warning(subject, "the root's service accounts belong to the user " + id + ", and use only S3");
        } else if (!id.equals(name)) {
            findings.warning(subject, "the name is reserved or not valid, so the user with this key is called " + id);
        }
        List<DeclaredUser.Key> keys = new ArrayList<>();
        List<DeclaredUser.Setting> settings = new ArrayList<>();
        settings.add(setting("follow MinIO's access rules", user -> adopt(user, name)));
        settings.add(setting("set the rights: " + rights.description(), user -> rights.storedIn(user, policies)));
        if (source != null) {
            keys.add(new DeclaredUser.Key(
                    origin, new User.AccessKey(name, source.secret().text(), "", true)));
            if (!source.isEnabled()) {
                settings.add(setting("suspend", user -> user.withSuspended(true)));
            }
        }
        addServiceAccounts(name, id, keys, settings);
        if (stored != null) {
            checkDeletedAccounts(stored, accountsOfUsers.getOrDefault(name, List.of()), settings);
        }
        List<DeclaredUser.Attachment> attached = rights.attached().stream()
                .map(policy -> new DeclaredUser.Attachment(origin, policy.name()))
                .toList();
        declarations.add(new DeclaredUser(origin, id, keys, attached, settings));
    }

    private User adopt(User user, String name) {
        if (user.settings().containsKey(UserSettingNames.MINIO_NAME)) {
            return user;
        }
        if (!user.keys().isEmpty()) {
            throw origin.mistake("the user " + user.id() + " was created during the import");
        }
        return user.withSetting(UserSettingNames.MINIO_NAME, name).withMaxBuckets(-1);
    }

    private DeclaredUser.Setting setting(String description, UnaryOperator<User> edit) {
        return new DeclaredUser.Setting(origin, description, edit);
    }

    private void addServiceAccounts(
            String parent, String id, List<DeclaredUser.Key> keys, List<DeclaredUser.Setting> settings) {
        long chars = 0;
        for (String key : accountsOfUsers.getOrDefault(parent, List.of())) {
            String subject = "service account " + key;
            IamExport.ServiceAccount source = export.serviceAccounts().get(key);
            if (source == null || !isKeyFree(subject, key, id, key)) {
                continue;
            }
            String policy = source.policy() == null ? null : policies.translate(subject, source.policy());
            chars += policy == null ? 0 : policy.length();
            if (chars > SERVICE_ACCOUNT_CHARS_MAX || keys.size() > SERVICE_ACCOUNTS_MAX) {
                findings.error(subject, "not imported, because its parent has too many service accounts");
                continue;
            }
            ServiceAccount limits = new ServiceAccount(policy, source.expiry());
            settings.add(setting("set the limits of the " + subject, user -> limits.storedIn(user, key)));
            keys.add(new DeclaredUser.Key(
                    origin, new User.AccessKey(key, source.secret().text(), key, source.isEnabled())));
        }
    }

    private void checkDeletedAccounts(User stored, List<String> exported, List<DeclaredUser.Setting> settings) {
        for (String subuser : stored.settingsUnder(UserSettingNames.SUBUSER).keySet()) {
            if (!ServiceAccount.exists(stored, subuser) || exported.contains(subuser)) {
                continue;
            }
            String subject = "service account " + subuser;
            if (options.removeDeleted) {
                settings.add(setting("remove the " + subject, user -> ServiceAccount.removedFrom(user, subuser)));
            } else {
                findings.error(subject, "the export lacks it, but it stays valid without --remove-deleted");
            }
        }
    }

    private void checkDeleted(User stored) {
        String name = stored.settings().get(UserSettingNames.MINIO_NAME);
        if (name == null
                || stored.id().equals(User.FIRST)
                || stored.suspended()
                || export.users().containsKey(name)
                || accountsOfUsers.containsKey(name)) {
            return;
        }
        if (options.removeDeleted) {
            var suspension = setting("suspend", user -> user.withSuspended(true));
            declarations.add(new DeclaredUser(origin, stored.id(), List.of(), List.of(), List.of(suspension)));
        } else {
            findings.error("user " + name, "the export lacks it, but it stays enabled without --remove-deleted");
        }
    }
}
