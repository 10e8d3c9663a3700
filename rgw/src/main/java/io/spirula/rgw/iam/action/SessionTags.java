package io.spirula.rgw.iam.action;

import io.spirula.rgw.iam.StsSession;
import io.spirula.rgw.message.S3Error;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The tags of a new session. Source: "Pass session tags in AWS STS" in the IAM User Guide.
 *
 * @param transitive the keys of the tags that all sessions further down the chain inherit
 */
record SessionTags(SortedMap<String, String> values, List<String> transitive) {
    /** Returns the tags of a request. Fails with ValidationError if a transitive key belongs to no tag. */
    static SessionTags of(SortedMap<String, String> values, List<String> transitive) {
        List<String> keys = new ArrayList<>();
        for (String given : transitive) {
            List<String> named =
                    values.keySet().stream().filter(given::equalsIgnoreCase).toList();
            S3Error.VALIDATION_ERROR.throwIf(named.isEmpty(), "The transitive key " + given + " belongs to no tag.");
            keys.addAll(named);
        }
        return new SessionTags(values, keys.stream().distinct().toList());
    }

    /** Adds the transitive tags of the session that starts this one. Fails if a tag would replace one of them. */
    SessionTags inheriting(@Nullable StsSession parent) {
        StsSession.AssumedRole role = parent == null ? null : parent.role();
        if (role == null || role.transitive() == null) {
            return this;
        }
        SortedMap<String, String> all = new TreeMap<>(values);
        List<String> keys = new ArrayList<>(transitive);
        for (String key : role.transitive()) {
            S3Error.VALIDATION_ERROR.throwIf(
                    values.keySet().stream().anyMatch(key::equalsIgnoreCase),
                    "The tag " + key + " is inherited from the calling session, and cannot be set again.");
            all.put(key, role.tags().getOrDefault(key, ""));
            keys.add(key);
        }
        S3Error.PACKED_POLICY_TOO_LARGE.throwIf(all.size() > StsActions.MAX_TAGS, "The session has too many tags.");
        return new SessionTags(all, keys);
    }

    /** Adds the tags to the request's line in the ops log. */
    void log(IamRequest request) {
        String text = values.entrySet().stream()
                .map(tag -> tag.getKey() + "=" + tag.getValue())
                .collect(Collectors.joining(","));
        request.call().authorization().logDetail("session_tags", text);
    }
}
