package io.spirula.rgw.imports.iam;

import io.spirula.rgw.iam.CustomerPolicy;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.minio.MinioPolicy;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.policy.PolicyDocument;
import io.spirula.rgw.provision.DeclaredPolicy;
import io.spirula.rgw.provision.Origin;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The translated policies of an export. */
final class ImportedPolicies {
    private final Findings findings;

    /** The policies by their names on MinIO. */
    private final Map<String, DeclaredPolicy> declared = new TreeMap<>();

    /** The ARNs of the policies that this import or an earlier one has created. */
    private final Set<String> arns = new HashSet<>();

    ImportedPolicies(IamExport export, ImportTarget target, Origin origin, Findings findings) {
        this.findings = findings;
        target.policies().values().stream()
                .filter(DeclaredPolicy::wasImported)
                .forEach(policy -> arns.add(policy.arn().toString()));
        Set<String> used = new HashSet<>();
        export.policies().forEach((name, text) -> {
            String key = CustomerPolicy.key("", name);
            CustomerPolicy stored = target.policies().get(key);
            boolean isFree = ImportedNames.isValid(name)
                    && (stored == null
                            || DeclaredPolicy.wasImported(stored)
                                    && stored.name().equals(name))
                    && used.add(key);
            String own = isFree ? name : ImportedNames.substitute(name);
            if (!isFree) {
                findings.warning("policy " + name, "the name is taken or not valid, so the policy is called " + own);
            }
            DeclaredPolicy policy = new DeclaredPolicy(origin, own, translate("policy " + name, text), true);
            declared.put(name, policy);
            arns.add(arn(policy));
        });
    }

    /** Translates a document. One that has no translation denies everything, because it may have had a Deny. */
    String translate(String subject, String text) {
        try {
            MinioPolicy policy = MinioPolicy.ofIdentity(text);
            PolicyDocument.ofIdentity(policy.document(), "").requireKnownKeys(S3Error.MALFORMED_POLICY);
            policy.losses().forEach(loss -> findings.warning(subject, loss));
            return policy.document();
        } catch (S3Exception e) {
            findings.error(subject, "its holders have no rights, because it has no translation: " + e.getMessage());
            return MinioPolicy.DENY_ALL;
        }
    }

    Collection<DeclaredPolicy> all() {
        return declared.values();
    }

    /** Returns the policies with these names. MinIO skips the names of deleted ones too. */
    List<DeclaredPolicy> named(String holder, List<String> names) {
        names.stream()
                .filter(name -> !declared.containsKey(name))
                .forEach(name -> findings.warning(holder, "its policy " + name + " is not in the export"));
        return names.stream().filter(declared::containsKey).map(declared::get).toList();
    }

    boolean isImported(String arn) {
        return arns.contains(arn);
    }

    static String arn(DeclaredPolicy policy) {
        return Arn.ofIam("", "policy/" + policy.name()).toString();
    }
}
