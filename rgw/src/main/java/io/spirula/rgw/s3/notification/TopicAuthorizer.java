package io.spirula.rgw.s3.notification;

import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.notification.Topic;
import io.spirula.rgw.operation.ConditionContextBuilder;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.policy.PolicyDecision;
import io.spirula.rgw.policy.PolicyDocument;

/** Checks access to a topic. The topic's owner and the principals that its policy allows have access. */
final class TopicAuthorizer {
    private TopicAuthorizer() {}

    /** Fails with AuthorizationError unless the sender may do an action with a topic. */
    static void require(RequestContext call, Topic topic, Action action) {
        S3Error.AUTHORIZATION_ERROR.throwUnless(isAllowed(call, topic, action));
    }

    /** Fails with AccessDenied unless the sender may have events sent to a topic. */
    static void requirePublish(RequestContext call, Topic topic) {
        if (!isAllowed(call, topic, Action.PUBLISH)) {
            throw S3Error.ACCESS_DENIED.exception("The topic's policy does not allow it.");
        }
    }

    /** Fails with AuthorizationError unless the caller's identity policies allow an action on its own topics. */
    static void requireOwn(RequestContext call, Arn topic, Action action) {
        S3Error.AUTHORIZATION_ERROR.throwUnless(call.access().isAllowedOwn(call, action, topic));
    }

    private static boolean isAllowed(RequestContext call, Topic topic, Action action) {
        if (!call.access().isAllowedOwn(call, action, topic.arn())) {
            return false;
        }
        boolean owns = call.user() != null && call.userId().equals(topic.owner());
        if (owns
                && (call.caller().identity().isRoot()
                        || !call.caller().requester().needsPolicy())) {
            return true; // Somebody must be able to correct the policy.
        }
        String policy = topic.attribute(Topic.POLICY);
        PolicyDecision decision = policy.isEmpty()
                ? PolicyDecision.PASS
                : PolicyDocument.ofTopic(policy)
                        .evaluate(call.caller().identity(), action, topic.arn(), ConditionContextBuilder.of(call));
        return decision == PolicyDecision.ALLOW || decision == PolicyDecision.PASS && owns;
    }
}
