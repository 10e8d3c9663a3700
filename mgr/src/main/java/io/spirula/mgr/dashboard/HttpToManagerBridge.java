package io.spirula.mgr.dashboard;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.admin.http.ApiError;
import io.spirula.common.admin.http.BlockingReactorCall;
import io.spirula.common.admission.CommandAuthorizer;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.json.Jackson;
import io.spirula.common.mgrlink.MonitorStateChange;
import io.spirula.common.mgrlink.MonitorStateSnapshot;
import io.spirula.common.types.Errno;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.cluster.LocalMonitorClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives HTTP request threads access to the manager's state, which belongs to its reactor, and runs Ceph commands for
 * them.
 */
record HttpToManagerBridge(Reactor reactor, ClusterView cluster, LocalMonitorClient monitor) {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final CommandAuthorizer ONLY_READS =
            (spec, _) -> spec.requiredPermission().contains("w")
                    ? CommandHandlerResult.refused(Errno.EACCES, "'" + spec.prefix() + "' is no query")
                    : null;

    /** Returns the monitor's latest state. It is immutable, so any thread may use it. */
    MonitorStateSnapshot state() {
        return cluster.state();
    }

    /** Runs a short task on the reactor and returns its result. */
    <T> T read(Supplier<T> task) {
        return await(done -> done.accept(task.get()));
    }

    /**
     * Runs an asynchronous task on the manager's reactor, and returns the result that the task passes to its callback.
     * Blocks the HTTP request's thread meanwhile, and fails with HTTP 504 after 30 seconds.
     */
    <T> T await(Consumer<Consumer<T>> task) {
        try {
            return BlockingReactorCall.await(reactor, task, TIMEOUT);
        } catch (TimeoutException e) {
            throw new ApiError(504, "timeout", "the monitors have not answered for " + TIMEOUT.toSeconds() + " s");
        }
    }

    /** Writes to the audit log that a REST request was denied because its user's roles do not permit the route. */
    void denied(ApiCall request, String route) {
        CommandInvocation.Caller caller = request.caller();
        reactor.execute(() -> monitor.denied(caller, route));
    }

    /**
     * Runs a Ceph command through the monitor and blocks until its result arrives.
     *
     * @throws ApiError if the command fails
     */
    CommandHandlerResult run(CommandInvocation call, CommandAuthorizer permit) {
        return checked(await(done -> monitor.run(call, permit, done)));
    }

    /**
     * Runs a mutating Ceph command on behalf of the request's user. Always returns null, so that a route without a
     * response body can return this call's result.
     *
     * @param arguments alternating names and values; null values are omitted
     */
    @Nullable
    Object change(ApiCall request, String prefix, @Nullable Object... arguments) {
        changeWithInput(request, "", prefix, arguments);
        return null;
    }
    /**
     * Runs a mutating Ceph command on behalf of the request's user, and passes {@code input} as {@code ceph -i} would.
     * The audit log does not show the input, so it may be a password.
     */
    void changeWithInput(ApiCall request, String input, String prefix, @Nullable Object... arguments) {
        request.requireChange();
        run(call(request.caller(), Bytes.of(input), prefix, arguments), CommandAuthorizer.EVERYTHING);
    }

    /** Runs a Ceph command that only reads, with arguments as for {@link #change}, and returns its JSON. */
    JsonNode query(ApiCall request, String prefix, @Nullable Object... arguments) {
        CommandInvocation call = call(request.caller(), Bytes.EMPTY, prefix, arguments);
        try {
            return Jackson.mapper().readTree(run(call, ONLY_READS).output().toArray());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Blocks until the monitors have committed a change.
     *
     * @throws ApiError if they refuse it
     */
    void commit(MonitorStateChange change) {
        checked(await(done -> {
            monitor.stage(change);
            monitor.commit(done);
        }));
    }

    private static CommandHandlerResult checked(CommandHandlerResult outcome) {
        if (outcome.result() < 0) {
            throw ApiError.ofCommand(-outcome.result(), outcome.text());
        }
        return outcome;
    }

    private static CommandInvocation call(
            CommandInvocation.Caller caller, Bytes input, String prefix, @Nullable Object... arguments) {
        Map<String, Object> named = new TreeMap<>(Map.of("format", "json"));
        for (int i = 0; i < arguments.length; i += 2) {
            Object value = arguments[i + 1];
            if (value != null) {
                // Json prints 1.0 as 1, which a command refuses in place of a float.
                named.put(String.valueOf(arguments[i]), value instanceof Double ? Json.raw(value.toString()) : value);
            }
        }
        return LocalMonitorClient.call(prefix, named, input, caller);
    }
}
