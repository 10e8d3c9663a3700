package io.spirula.mgr.advice;

import io.spirula.common.command.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One step towards the end of a problem. A text that does not apply is empty.
 *
 * @param host the host on which to run the command
 * @param command a line for a shell. It has a word in capitals only for hardware that the cluster cannot know yet
 * @param page a page of the console that helps, such as {@code /docs/operate/repair}
 * @param action the same change as the command, for a button
 */
public record Step(
        String text,
        String host,
        String command,
        String page,
        @Nullable Action action) {
    /**
     * A command of the monitors or the manager.
     *
     * @param request the body for {@code POST /api/command}
     * @param whatIf the words for {@code ceph what-if} if the command moves data, otherwise none
     */
    public record Action(String label, Json request, List<String> whatIf) {}

    static Step say(String text) {
        return new Step(text, "", "", "", null);
    }

    static Step run(String text, String host, String command) {
        return new Step(text, host, command, "", null);
    }

    Step see(String helpfulPage) {
        return new Step(text, host, command, helpfulPage, action);
    }

    /** Adds a button for the command {@code prefix}, whose arguments are alternating names and values. */
    Step button(String label, String prefix, Object... arguments) {
        Json request = Json.object().put("prefix", prefix);
        for (int i = 0; i < arguments.length; i += 2) {
            request.put(arguments[i].toString(), arguments[i + 1]);
        }
        return new Step(text, host, command, page, new Action(label, request, List.of()));
    }

    /** Returns this step with a button that first shows the effects of its command. */
    Step previewed(String... words) {
        return action == null
                ? this
                : new Step(text, host, command, page, new Action(action.label, action.request, List.of(words)));
    }

    public Json json() {
        Json button = action == null
                ? null
                : Json.object()
                        .put("label", action.label)
                        .put("request", action.request)
                        .put("what_if", action.whatIf);
        return Json.object()
                .put("text", text)
                .put("host", host)
                .put("command", command)
                .put("page", page)
                .put("action", button);
    }
}
