package io.spirula.mon.api;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spirula.common.admin.http.ReactorCall;
import io.spirula.common.command.CommandCall;
import io.spirula.common.command.Json;
import io.spirula.common.command.Outcome;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.json.Jackson;
import io.spirula.mon.CommandRunner;
import io.spirula.mon.Permit;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads the state of a monitor, and runs its commands, for threads other than its reactor. */
record MonitorAccess(Reactor reactor, CommandRunner commands) {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final ObjectMapper JSON = Jackson.mapper();

    /** Runs a short task on the reactor and returns its result. */
    <T> T read(Supplier<T> task) {
        return await(done -> done.accept(task.get()));
    }

    /** Runs a task on the reactor and waits until it passes a result. */
    <T> T await(Consumer<Consumer<T>> task) {
        try {
            return ReactorCall.await(reactor, task, PATIENCE);
        } catch (TimeoutException e) {
            throw new ApiError(504, "timeout", "the monitors have not answered for " + PATIENCE.toSeconds() + " s");
        }
    }

    /** Records in the audit log that the roles of a request's user do not cover a route. */
    void denied(ApiCall request, String route) {
        CommandCall.Caller caller = request.caller();
        reactor.execute(() -> commands.denied(caller, route));
    }

    /** Runs a command. Throws ApiError if it is refused. */
    Outcome run(CommandCall call, Permit permit) {
        return checked(await(done -> commands.run(call, permit, done)));
    }

    /**
     * Runs a command that only reads, and returns its output. Throws ApiError if the command is refused.
     *
     * @param arguments the names and values of the arguments; those without a value are left out
     */
    JsonNode ask(String prefix, @Nullable Object... arguments) {
        CommandCall call = call(CommandCall.Caller.NOBODY, Bytes.EMPTY, prefix, arguments);
        return parse(checked(this.<Outcome>await(done -> commands.ask(call, done)))
                .output()
                .utf8());
    }

    /** Parses JSON that this process has written. */
    static JsonNode parse(String json) {
        try {
            return JSON.readTree(json);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("no JSON: " + json, e);
        }
    }

    /** Runs a command that changes something for a request's user. Returns null, the answer of most such routes. */
    @Nullable
    Object change(ApiCall request, String prefix, @Nullable Object... arguments) {
        changeWithInput(request, "", prefix, arguments);
        return null;
    }
    /** Runs a command like {@link #change}, with an input that the audit log does not show. */
    void changeWithInput(ApiCall request, String input, String prefix, @Nullable Object... arguments) {
        run(call(request.caller(), Bytes.of(input), prefix, arguments), Permit.EVERYTHING);
    }

    private static Outcome checked(Outcome outcome) {
        if (outcome.result() < 0) {
            throw ApiError.ofCommand(-outcome.result(), outcome.text());
        }
        return outcome;
    }

    private static CommandCall call(
            CommandCall.Caller caller, Bytes input, String prefix, @Nullable Object... arguments) {
        Json command = Json.object().put("prefix", prefix).put("format", "json");
        for (int i = 0; i < arguments.length; i += 2) {
            if (arguments[i + 1] != null) {
                command.put(String.valueOf(arguments[i]), arguments[i + 1]);
            }
        }
        return CommandCall.parse(List.of(Json.render(command, "json").utf8()), input, caller);
    }
}
