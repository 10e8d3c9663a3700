package io.spirula.rgw.operation;

import io.spirula.common.format.Formatter;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.policy.Arn;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** The access decisions of one request and the names that it concerns, for the ops log. Its size is bounded. */
public final class AuditTrail {
    /** The longest ARN, with its version ID, of a short decision. */
    private static final int SHORT_NAME_CHARS_MAX = 256;

    /** Suffices for a DeleteObjects that asks for two actions on each of 1,000 keys. */
    private static final int SHORT_DECISIONS_MAX = 2048;

    /** Long decisions have a limit of their own, so that a client cannot hide its deletions behind a few long keys. */
    private static final int LONG_DECISIONS_CHARS_MAX = 256 << 10;

    private static final int JSON_CHARS_PER_ESCAPE = 6;
    private static final int JSON_CHARS_PER_DECISION = 64;
    private static final int TEXT_CHARS_MAX = 2048;

    private record Decision(String action, String resource, String versionId, boolean allowed) {}

    private final Set<Decision> decisions = new LinkedHashSet<>();
    private final Map<String, String> details = new TreeMap<>();
    private String action = "";
    private int shortDecisions;
    private int longChars;
    private int omitted;

    void declared(DeclaredRights rights) {
        action = rights.name();
    }

    void decided(RequestContext call, Right right, boolean allowed) {
        if (right.actionName().isEmpty() && !allowed) {
            detail(
                    "denied_by",
                    right instanceof Right.Only kind
                            ? kind.name()
                            : right.getClass().getSimpleName());
        }
        // A request for several keys has a decision for each of them, unless it may touch none.
        if (right.actionName().isEmpty() || allowed && right instanceof Right.OnAnyKey) {
            return;
        }
        detailIfSent(call, "x-amz-acl");
        Action asked = right.action();
        Arn resource = right.resource();
        boolean isOnTarget = resource == null && !call.target().isService();
        Decision decision = new Decision(
                asked == null ? right.actionName() : call.versioned(asked).toString(),
                cut(isOnTarget ? call.target().arn().toString() : Objects.toString(resource, "*")),
                isOnTarget ? cut(Objects.toString(call.versionId(), "")) : "",
                allowed);
        if (decisions.contains(decision)) {
            return;
        }
        int nameChars = escapedLength(decision.resource) + escapedLength(decision.versionId);
        int size = JSON_CHARS_PER_DECISION + decision.action.length() + nameChars;
        if (nameChars <= SHORT_NAME_CHARS_MAX && shortDecisions < SHORT_DECISIONS_MAX) {
            shortDecisions++;
            decisions.add(decision);
        } else if (longChars + size <= LONG_DECISIONS_CHARS_MAX) {
            longChars += size;
            decisions.add(decision);
        } else {
            omitted++;
        }
    }

    /** Returns an upper bound for the length of a text in JSON. */
    private static int escapedLength(String text) {
        return text.chars()
                .map(c -> Character.isISOControl(c) || c == '"' || c == '\\' ? JSON_CHARS_PER_ESCAPE : 1)
                .sum();
    }

    private void detailIfSent(RequestContext call, String header) {
        String value = call.headers().get(header);
        if (value != null) {
            detail(header, value);
        }
    }

    void detail(String name, String value) {
        details.put(name, cut(value));
    }

    /** Adds the trail's fields to an open JSON object, and frees the decisions. */
    public void drainTo(Formatter line) {
        line.put("action", action).openArray("authorizations");
        for (Decision decision : decisions) {
            line.openObject("authorization").put("action", decision.action).put("resource", decision.resource);
            if (!decision.versionId.isEmpty()) {
                line.put("version_id", decision.versionId);
            }
            line.put("allowed", decision.allowed).close();
        }
        decisions.clear();
        line.close().put("authorizations_omitted", omitted).openObject("details");
        details.forEach(line::put);
        line.close();
    }

    /** Truncates a text to the longest value of a field in the ops log. */
    public static String cut(String text) {
        return text.substring(0, Math.min(text.length(), TEXT_CHARS_MAX));
    }
}
