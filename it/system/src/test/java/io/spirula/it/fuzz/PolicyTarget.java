package io.spirula.it.fuzz;

import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.policy.ConditionContext;
import io.spirula.rgw.policy.Identity;
import io.spirula.rgw.policy.PolicyDocument;
import java.util.List;

/** The fuzz target for policies. The input is the kind of policy, a value of the request, a line feed, and JSON. */
final class PolicyTarget {
    private static final List<Identity> IDENTITIES = List.of(
            new Identity.Anonymous(),
            new Identity.User("", "ann", new Identity.AccountMembership("RGW1", "/", "ann", false)),
            new Identity.RoleSession("", "RGW1", "/", "role", "session"));

    private PolicyTarget() {}

    static FuzzTarget create() {
        List<String> seeds = List.of(
                condition("StringLike", "a*?${aws:username}${*}", "abc"),
                condition("ForAllValues:StringEqualsIgnoreCase", "a", "A"),
                condition("NumericLessThanIfExists", "10.5", "3"),
                condition("DateGreaterThan", "2026-01-01T00:00:00Z", "1772366400"),
                condition("IpAddress", "192.0.2.0/24", "192.0.2.1"),
                condition("NotIpAddress", "2001:db8::/32", "::1"),
                condition("ArnLike", "arn:aws:s3:::*", "arn:aws:s3:::b"),
                condition("BinaryEquals", "YQ==", "YQ=="),
                condition("Bool", "true", "true"),
                condition("Null", "false", "a"),
                seed("Ia", "'NotAction': ['iam:*', 's3:Put*'], 'NotResource': 'arn:aws:s3:::b/${aws:username}/*'"),
                seed("Ra", "'Principal': {'AWS': ['arn:aws:iam::RGW1:user/ann']}, 'Action': 'sts:AssumeRole'"),
                seed("Ta", "'Principal': '*', 'Action': 'sns:Publish', 'Resource': '*'"));
        return FuzzTarget.ofText(List.of(S3Exception.class), seeds, PolicyTarget::evaluate);
    }

    private static String condition(String operator, String operand, String value) {
        return seed(
                "B" + value,
                "'Principal': '*', 'Action': 's3:Get*', 'Resource': 'arn:aws:s3:::b/*', "
                        + "'Condition': {'%s': {'aws:Referer': ['%s']}}".formatted(operator, operand));
    }

    private static String seed(String head, String statement) {
        return "%s\n{'Version': '2012-10-17', 'Statement': [{'Effect': 'Allow', %s}]}"
                .formatted(head, statement)
                .replace('\'', '"');
    }

    private static boolean evaluate(String input) {
        int end = input.indexOf('\n');
        if (end < 1) {
            return false;
        }
        String value = input.substring(1, end);
        String text = input.substring(end + 1);
        PolicyDocument policy = switch (input.charAt(0)) {
            case 'I' -> PolicyDocument.ofIdentity(text, "");
            case 'R' -> PolicyDocument.ofRole(text);
            case 'T' -> PolicyDocument.ofTopic(text);
            default -> PolicyDocument.ofBucket(text, "", "b");
        };
        policy.isPublic();
        for (Identity identity : IDENTITIES) {
            ConditionContext facts =
                    new ConditionContext().add("aws:Referer", value).add("aws:username", value);
            policy.evaluate(identity, Action.GET_OBJECT, Arn.ofObject("", "b", value), facts);
            policy.evaluate(identity, Action.ASSUME_ROLE, Arn.ofIam("RGW1", "role/role"), facts);
        }
        return true;
    }
}
