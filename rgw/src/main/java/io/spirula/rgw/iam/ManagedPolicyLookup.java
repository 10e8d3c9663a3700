package io.spirula.rgw.iam;

import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.policy.Arn;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds managed policies, both built-in and customer-managed ones. */
public record ManagedPolicyLookup(IamEntityRegistry<CustomerPolicy> stored) {
    /** Limits the managed policies of one caller together, because each of its requests holds them in memory. */
    public static final int MAX_CHARS = 128 << 10;

    /** Returns the policy with an ARN, or null. */
    private CompletableFuture<@Nullable CustomerPolicy> find(String arn) {
        Arn parsed = Arn.parse(arn);
        return find(parsed == null ? "" : parsed.account(), arn);
    }

    /** Returns the policy with an ARN if it is built in or belongs to this account or tenant, and otherwise null. */
    public CompletableFuture<@Nullable CustomerPolicy> find(String owner, String arn) {
        Optional<ManagedPolicy> builtIn = ManagedPolicy.find(arn);
        if (builtIn.isPresent()) {
            return CompletableFuture.completedFuture(builtIn.get().entity());
        }
        return stored.findByKey(CustomerPolicy.key(owner, ManagedPolicy.name(arn)))
                .thenApply(policy -> policy != null && policy.arn().toString().equals(arn) ? policy : null);
    }

    /**
     * Returns the ARNs of the policies with exactly these names, and skips other names. A policy of the default tenant
     * takes precedence over a built-in one.
     */
    public CompletableFuture<List<String>> named(Set<String> names) {
        Stream<String> builtIn = Arrays.stream(ManagedPolicy.values()).map(ManagedPolicy::arn);
        return stored.list("", policy -> policy.arn().toString()).thenApply(own -> {
            Map<String, String> arns = new TreeMap<>();
            Stream.concat(builtIn, own.stream()).forEach(arn -> arns.put(ManagedPolicy.name(arn), arn));
            arns.keySet().retainAll(names);
            return List.copyOf(arns.values());
        });
    }

    /**
     * Returns the documents of policies. Fails with AccessDenied if they are too long together, or if one does not
     * exist, because it may have had a Deny statement.
     */
    CompletableFuture<List<String>> documents(Collection<String> arns) {
        if (arns.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        List<String> documents = new ArrayList<>();
        return AsyncLoop.each(
                        arns,
                        arn -> find(arn).thenAccept(policy -> {
                            documents.add(S3Error.ACCESS_DENIED
                                    .throwIfNull(policy, "The sender's policy %s does not exist.", arn)
                                    .document());
                            S3Error.ACCESS_DENIED.throwIf(
                                    documents.stream().mapToInt(String::length).sum() > MAX_CHARS,
                                    "The sender's managed policies have more than " + MAX_CHARS
                                            + " characters together.");
                        }))
                .thenApply(unused -> documents);
    }
}
