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
    /** The limit for all decisions. It fits a DeleteObjects with 1,000 keys whose ARNs have 180 characters. */
    private static final int DECISIONS_CHARS_MAX = 256 << 10;

    private static final int JSON_CHARS_PER_DECISION = 64;
    private static final int TEXT_CHARS_MAX = 2048;

    private record Decision(String action, String resource, String versionId, boolean allowed) {}

    private final Set<Decision> decisions = new LinkedHashSet<>();
    private final Map<String, String> details = new TreeMap<>();
    private String action = "";
    private int chars;
    private int omitted;

    void declared(DeclaredRights rights) {
        action = rights.name();
    }

    void decided(RequestContext call, Right right, boolean allowed) {
        if (right.actionName().isEmpty()) {
            return;
        }
        Action asked = right.action();
        Arn resource = right.resource();
        boolean isOnTarget = resource == null && !call.target().isService();
        Decision decision = new Decision(
                asked == null ? right.actionName() : call.versioned(asked).toString(),
                cut(isOnTarget ? call.target().arn().toString() : Objects.toString(resource, "*")),
                isOnTarget ? cut(Objects.toString(call.versionId(), "")) : "",
                allowed);
        int size = JSON_CHARS_PER_DECISION
                + decision.action.length()
                + decision.resource.length()
                + decision.versionId.length();
        if (decisions.contains(decision)) {
            return;
        }
        if (chars + size > DECISIONS_CHARS_MAX) {
            omitted++;
        } else {
            decisions.add(decision);
            chars += size;
        }
    }

    void detail(String name, String value) {
        details.put(name, cut(value));
    }

    /** Adds the trail's fields to an open JSON object. */
    public void write(Formatter line) {
        line.put("action", action).openArray("authorizations");
        for (Decision decision : decisions) {
            line.openObject("authorization").put("action", decision.action).put("resource", decision.resource);
            if (!decision.versionId.isEmpty()) {
                line.put("version_id", decision.versionId);
            }
            line.put("allowed", decision.allowed).close();
        }
        line.close().put("authorizations_omitted", omitted).openObject("details");
        details.forEach(line::put);
        line.close();
    }

    /** Truncates a text to the longest value of a field in the ops log. */
    public static String cut(String text) {
        return text.substring(0, Math.min(text.length(), TEXT_CHARS_MAX));
    }
}
