package io.spirula.rgw.iam;

import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.policy.PolicyDocument;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A customer-managed policy. Its default version applies to the users, groups and roles that it is attached to.
 *
 * @param owner the IAM account, or the tenant
 * @param createdMs the time of creation in milliseconds since 1970
 * @param lastNumber the highest number that a version has had; numbers are not reused
 * @param versions the versions, the newest first
 */
public record CustomerPolicy(
        String id,
        String owner,
        String path,
        String name,
        String description,
        long createdMs,
        String defaultVersionId,
        int lastNumber,
        List<Version> versions)
        implements IamEntityRegistry.IamEntity {
    /** The maximum number of policies of an account or a tenant. */
    public static final int MAX_OWNED = 1500;

    private static final int MAX_VERSIONS = 5;
    private static final int MAX_DOCUMENT = 6144;

    /** A version of a policy. Its ID is {@code v} and a number. */
    public record Version(String id, long createdMs, String document) {}

    /** Parses the document of a new version like {@link PolicyDocument#ofIdentity}, and checks its length. */
    public static PolicyDocument parse(String text, @Nullable String tenant) {
        S3Error.LIMIT_EXCEEDED.throwIf(
                text.chars().filter(c -> !Character.isWhitespace(c)).count() > MAX_DOCUMENT,
                "A managed policy has up to " + MAX_DOCUMENT + " characters besides white space.");
        return PolicyDocument.ofIdentity(text, tenant);
    }

    /** Returns the unique lookup key of a policy, which consists of its account or tenant and its name. */
    public static String key(String owner, String name) {
        return owner + "/" + name.toLowerCase(Locale.ROOT);
    }

    @Override
    public String key() {
        return key(owner, name);
    }

    public Arn arn() {
        return Arn.ofIam(owner, "policy" + path + name);
    }

    /** Returns the document of the default version. */
    public String document() {
        return version(defaultVersionId).document();
    }

    /** Returns a version. Fails with NoSuchEntity if it does not exist. */
    public Version version(String versionId) {
        return versions.stream()
                .filter(version -> version.id.equals(versionId))
                .findFirst()
                .orElseThrow(() -> S3Error.NO_SUCH_ENTITY.exception("The policy has no version " + versionId + "."));
    }

    /** Returns this policy with a new version. Fails with LimitExceeded if it has five. */
    public CustomerPolicy withVersion(String document, long nowMs, boolean asDefault) {
        S3Error.LIMIT_EXCEEDED.throwIf(
                versions.size() >= MAX_VERSIONS, "A policy has up to " + MAX_VERSIONS + " versions. Delete one first.");
        Version added = new Version("v" + (lastNumber + 1), nowMs, document);
        return with(
                asDefault ? added.id : defaultVersionId,
                lastNumber + 1,
                Stream.concat(Stream.of(added), versions.stream()));
    }

    /** Returns this policy without its oldest version besides the default one, if it has five. */
    public CustomerPolicy withRoomForVersion() {
        Version oldest = versions.getLast().id.equals(defaultVersionId) ? null : versions.getLast();
        return versions.size() < MAX_VERSIONS
                ? this
                : withoutVersion(Objects.requireNonNullElse(oldest, versions.get(MAX_VERSIONS - 2)).id);
    }

    /** Returns this policy without a version. Fails with DeleteConflict for the default version. */
    public CustomerPolicy withoutVersion(String versionId) {
        S3Error.DELETE_CONFLICT.throwIf(
                version(versionId).id.equals(defaultVersionId), "The default version cannot be deleted.");
        return with(defaultVersionId, lastNumber, versions.stream().filter(version -> !version.id.equals(versionId)));
    }

    public CustomerPolicy withDefault(String versionId) {
        return with(version(versionId).id, lastNumber, versions.stream());
    }

    /** Returns this policy with empty documents, so that a listing takes little memory. */
    public CustomerPolicy summary() {
        return with(
                defaultVersionId,
                lastNumber,
                versions.stream().map(version -> new Version(version.id, version.createdMs, "")));
    }

    private CustomerPolicy with(String defaultId, int last, Stream<Version> all) {
        return new CustomerPolicy(id, owner, path, name, description, createdMs, defaultId, last, all.toList());
    }
}
