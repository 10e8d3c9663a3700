package io.spirula.mgr.advice;

import io.spirula.common.command.Json;
import io.spirula.common.health.Runbook;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One thing that is wrong with the cluster, with the steps that end it.
 *
 * @param code the health check to which it belongs, or an empty text if no check reports it
 * @param severity as for a health check; HEALTH_OK for a state that an operator may have intended
 * @param since when it began, or null if the cluster does not know
 * @param reasons what the cluster has observed, in sentences
 */
public record Problem(
        String code,
        String severity,
        String title,
        @Nullable Instant since,
        List<Fact> facts,
        List<String> reasons,
        List<Step> steps) {
    private static final int REASONS_MAX = 8;

    /**
     * A daemon, a host, a disk or a pool that a problem concerns.
     *
     * @param page its page in the console, such as {@code /osds/3}, or an empty text
     */
    public record Fact(String label, String value, String page) {
        static Fact of(String label, String value) {
            return new Fact(label, value, "");
        }
    }

    public Problem {
        List<String> shown = new ArrayList<>(reasons.subList(0, Math.min(reasons.size(), REASONS_MAX)));
        if (reasons.size() > REASONS_MAX) {
            shown.set(REASONS_MAX - 1, "And " + (reasons.size() - REASONS_MAX + 1) + " more.");
        }
        reasons = List.copyOf(shown);
        facts = facts.stream().filter(fact -> !fact.value.isEmpty()).toList();
        steps = List.copyOf(steps);
    }

    public Json json() {
        return Json.object()
                .put("check", code)
                .put("runbook", Runbook.anchor(code))
                .put("severity", severity)
                .put("title", title)
                .put("since", since == null ? null : since.toString())
                .put(
                        "facts",
                        Json.list(
                                facts,
                                fact -> Json.object()
                                        .put("label", fact.label)
                                        .put("value", fact.value)
                                        .put("page", fact.page)))
                .put("reasons", reasons)
                .put("steps", Json.list(steps, Step::json));
    }
}
