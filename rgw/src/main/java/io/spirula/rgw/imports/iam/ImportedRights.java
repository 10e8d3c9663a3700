package io.spirula.rgw.imports.iam;

import io.spirula.rgw.iam.IamGroup;
import io.spirula.rgw.iam.IdentityPolicies;
import io.spirula.rgw.iam.ManagedPolicyLookup;
import io.spirula.rgw.minio.MinioPolicy;
import io.spirula.rgw.provision.DeclaredPolicy;
import io.spirula.rgw.storage.User;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The groups and policies of an imported user. IAM limits their numbers, and MinIO does not. So the user gets the
 * policies of further groups directly, and further policies as inline copies.
 */
record ImportedRights(List<ImportedGroup> groups, List<DeclaredPolicy> attached, Map<String, String> inline) {
    /** The rights of the user that holds the service accounts of MinIO's root. */
    static final ImportedRights OF_ROOT = only("root", MinioPolicy.DENY_ALL.replace("Deny", "Allow"));

    private static ImportedRights only(String name, String document) {
        return new ImportedRights(List.of(), List.of(), Map.of(ImportedNames.PREFIX + name, document));
    }

    static ImportedRights of(String subject, List<DeclaredPolicy> own, List<ImportedGroup> all, Findings findings) {
        Set<DeclaredPolicy> direct = new LinkedHashSet<>(own);
        Map<String, String> inline = new TreeMap<>();
        List<ImportedGroup> joined = new ArrayList<>();
        for (ImportedGroup group : all) {
            if (joined.size() < IamGroup.MAX_OF_USER && group.holdsItsPolicies()) {
                joined.add(group);
                continue;
            }
            findings.warning(
                    subject, "because of IAM's limits, it gets the policies of " + group.subject() + " directly");
            direct.addAll(group.policies());
            if (!group.isEnabled()) {
                inline.put(ImportedNames.PREFIX + ImportedGroup.DISABLED + "-group", MinioPolicy.DENY_ALL);
            }
        }
        List<DeclaredPolicy> managed =
                direct.stream().limit(IdentityPolicies.MAX_ATTACHED).toList();
        direct.stream()
                .skip(managed.size())
                .forEach(policy -> inline.put(ImportedNames.substitute(policy.name()), policy.document()));
        Stream<DeclaredPolicy> loaded =
                Stream.concat(managed.stream(), joined.stream().flatMap(group -> group.policies().stream()));
        if (chars(inline.values().stream()) > IdentityPolicies.MAX_CHARS
                || chars(loaded.distinct().map(DeclaredPolicy::document)) > ManagedPolicyLookup.MAX_CHARS) {
            findings.error(subject, "it has no rights, because its policies are too long together");
            return only("too-many-policies", MinioPolicy.DENY_ALL);
        }
        return new ImportedRights(joined, managed, inline);
    }

    private static long chars(Stream<String> documents) {
        return documents.mapToLong(String::length).sum();
    }

    /** Returns a user with these rights in place of those of an earlier import. Others stay. */
    User storedIn(User user, ImportedPolicies known) {
        IdentityPolicies stored = IdentityPolicies.of(user);
        IdentityPolicies wanted =
                new IdentityPolicies(new TreeMap<>(stored.inline()), new TreeSet<>(stored.attached()));
        wanted.inline().keySet().removeIf(name -> name.startsWith(ImportedNames.PREFIX));
        wanted.attached().removeIf(known::isImported);
        for (DeclaredPolicy policy : attached) {
            wanted = wanted.withManaged(ImportedPolicies.arn(policy), true);
        }
        for (Map.Entry<String, String> policy : inline.entrySet()) {
            wanted = wanted.with(policy.getKey(), policy.getValue());
        }
        User changed = IamGroup.withoutMemberships(wanted.storedIn(user), id -> id.startsWith(ImportedNames.PREFIX));
        for (ImportedGroup group : groups) {
            changed = group.create(0).withMember(changed, true);
        }
        return changed;
    }

    /** Returns the names of the policies and groups, for the report. */
    String description() {
        List<String> names = Stream.of(
                        attached.stream().map(DeclaredPolicy::name),
                        inline.keySet().stream().sorted(),
                        groups.stream().map(ImportedGroup::subject))
                .flatMap(some -> some)
                .toList();
        return names.isEmpty() ? "none" : String.join(", ", names);
    }
}
