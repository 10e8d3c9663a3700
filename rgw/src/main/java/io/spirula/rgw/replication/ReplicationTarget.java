package io.spirula.rgw.replication;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.storage.NamedDocumentStore;
import io.spirula.rgw.zone.ZoneJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An S3 server to which an administrator lets buckets be replicated.
 *
 * @param url the scheme, the host and the port
 * @param owners the ids of the users and accounts whose buckets may use the target
 * @param authorities the certificates to trust, as PEM; empty for those that Java trusts
 * @param deletesVersions whether rules may delete versions at the target permanently
 * @param allowsPlaintext whether encrypted objects may be sent without TLS, and stored without encryption
 */
public record ReplicationTarget(
        String name,
        String url,
        String region,
        String accessKey,
        String secretKey,
        List<String> owners,
        String authorities,
        boolean deletesVersions,
        boolean allowsPlaintext) {
    /** The regular expression for valid names. */
    public static final String NAME = "[A-Za-z0-9][\\w.-]{0,63}";

    /** The most targets that a gateway stores. */
    public static final int MAX_COUNT = 1000;

    private static final String KIND = "replication-target";

    /** The document that the first target leaves behind. No target has this name. */
    private static final String USED = ".used";

    /** Returns whether a target has ever been stored. Until then, no bucket can have a configuration. */
    public static CompletableFuture<Boolean> wasEverAdded(NamedDocumentStore settings) {
        return settings.find(KIND, USED).thenApply(Objects::nonNull);
    }

    /** Returns a stored target, or null if there is none of this name. */
    public static CompletableFuture<@Nullable ReplicationTarget> find(NamedDocumentStore settings, String name) {
        return settings.find(KIND, name).thenApply(text -> text == null ? null : parse(text));
    }

    /** Returns all stored targets in the order of their names. */
    public static CompletableFuture<List<ReplicationTarget>> list(NamedDocumentStore settings) {
        List<ReplicationTarget> all = new ArrayList<>();
        return AsyncLoop.whileTrue(() -> settings.list(KIND, all.isEmpty() ? USED : all.getLast().name, MAX_COUNT)
                        .thenApply(page -> all.addAll(page.values().stream()
                                .map(ReplicationTarget::parse)
                                .toList())))
                .thenApply(x -> all);
    }

    /**
     * Stores, replaces or removes a target. Returns false if the stored one is no longer {@code before}.
     *
     * @param before the target as it was read; null to add one
     * @param after the new target; null to remove it
     */
    public static CompletableFuture<Boolean> replace(
            NamedDocumentStore settings,
            String name,
            @Nullable ReplicationTarget before,
            @Nullable ReplicationTarget after) {
        return settings.replace(KIND, USED, null, "true")
                .thenCompose(x -> settings.find(KIND, name))
                .thenCompose(stored -> Objects.equals(stored == null ? null : parse(stored), before)
                        ? settings.replace(
                                KIND,
                                name,
                                stored,
                                after == null ? null : ZoneJson.write(after).utf8())
                        : completedFuture(false));
    }

    private static ReplicationTarget parse(String text) {
        return ZoneJson.read(Bytes.of(text), ReplicationTarget.class);
    }

    public boolean usesTls() {
        return url.startsWith("https:");
    }

    /** Returns the name and the URL, so that no secret reaches a log. */
    @Override
    public String toString() {
        return name + " (" + url + ")";
    }
}
