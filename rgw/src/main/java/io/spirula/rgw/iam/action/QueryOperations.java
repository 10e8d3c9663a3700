package io.spirula.rgw.iam.action;

import io.spirula.common.http.message.Response;
import io.spirula.rgw.operation.DeclaredRights;
import io.spirula.rgw.policy.Action;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The operations of IAM or of STS by their names, each with its declared rights. */
final class QueryOperations {
    /** Runs an operation. It must ask for its declared action as soon as it knows the resource. */
    @FunctionalInterface
    interface ActionHandler {
        CompletableFuture<Response> run(IamRequest request);
    }

    record QueryOperation(DeclaredRights rights, ActionHandler handler) {}

    private final Map<String, QueryOperation> operations = new TreeMap<>();

    void add(String name, Action action, ActionHandler handler) {
        add(name, DeclaredRights.afterLookup(action), handler);
    }

    void add(String name, DeclaredRights rights, ActionHandler handler) {
        operations.put(name, new QueryOperation(rights, handler));
    }

    @Nullable
    QueryOperation find(String name) {
        return operations.get(name);
    }

    Set<String> names() {
        return operations.keySet();
    }
}
