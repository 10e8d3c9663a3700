package io.spirula.rgw.notification;

import io.spirula.rgw.gateway.ObjectGateway;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.stream.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The topics of all tenants. */
public record Topics(ObjectGateway gateway) {
    private static final String KIND = "topic";

    /** Returns the name of a topic as a resource. */
    public Arn arn(String tenant, String name) {
        return new Arn("aws", "sns", ObjectGateway.REGION, tenant, name);
    }

    /** Returns a topic, or null if there is none. */
    public CompletableFuture<@Nullable Topic> find(Arn arn) {
        return gateway.settings()
                .find(KIND, key(arn))
                .thenApply(stored -> stored == null ? null : Topic.of(arn, stored));
    }

    /**
     * Creates, changes or removes a topic.
     *
     * @param edit gets the present topic or null, and returns the new one or null
     */
    public CompletableFuture<Void> update(Arn arn, UnaryOperator<@Nullable Topic> edit) {
        return gateway.settings().find(KIND, key(arn)).thenCompose(stored -> {
            Topic after = edit.apply(stored == null ? null : Topic.of(arn, stored));
            return gateway.settings()
                    .replace(KIND, key(arn), stored, after == null ? null : after.toDocument())
                    .thenAccept(S3Error.OPERATION_ABORTED::throwUnless);
        });
    }

    /** Returns up to {@code max} topics of a tenant with names above {@code after}. */
    public CompletableFuture<List<Topic>> list(String tenant, String after, int max) {
        List<Topic> found = new ArrayList<>();
        String prefix = tenant + "/";
        String[] last = {prefix + after};
        return Loop.whileTrue(() -> gateway.settings().list(KIND, last[0], max).thenApply(page -> {
                    page.forEach((key, document) -> {
                        last[0] = key;
                        if (key.startsWith(prefix) && found.size() < max) {
                            found.add(Topic.of(arn(tenant, key.substring(prefix.length())), document));
                        }
                    });
                    return found.size() < max && !page.isEmpty() && last[0].startsWith(prefix);
                }))
                .thenApply(x -> found);
    }

    private static String key(Arn arn) {
        return arn.account() + "/" + arn.resource();
    }
}
