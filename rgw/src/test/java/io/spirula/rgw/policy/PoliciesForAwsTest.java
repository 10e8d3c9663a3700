package io.spirula.rgw.policy;

import static io.spirula.rgw.policy.PolicyDocumentTest.document;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.rgw.message.S3Error;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Policies that name what only AWS has: they are accepted, grant nothing by it, and deny wherever they might. */
class PoliciesForAwsTest {
    private static final Identity.User ANN = new Identity.User("", "ann", null);
    private static final String OBJECT = "arn:aws:s3:::b/home/x";

    private static PolicyDocument identityPolicy(String effect, String rest) {
        return PolicyDocument.ofIdentity(document("{'Effect': '%s', %s}".formatted(effect, rest)), "")
                .requireKnownKeys(S3Error.MALFORMED_POLICY_DOCUMENT);
    }

    /** Returns whether a statement applies to a request as an Allow, and whether it does as a Deny. */
    private static List<Boolean> applies(String statement, String action, String resource) {
        return List.of("Allow", "Deny").stream()
                .map(effect -> identityPolicy(effect, statement))
                .map(policy -> policy.evaluate(
                        ANN,
                        Action.named(action),
                        Objects.requireNonNull(Arn.parse(resource)),
                        new ConditionContext().add("aws:username", "ann").add("s3:prefix", "home/")))
                .map(decision -> decision != PolicyDecision.PASS)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "glue:GetTable",
                "s3express:*",
                "s3-object-lambda:Get*",
                "s3:GetInventoryConfiguration",
                "S3:*accesspoint*",
                "kms:CreateGrant",
                "iam:CreateInstanceProfile",
                "sts:SetSourceIdentity",
                "sns:Subscribe"
            })
    void anUnsupportedActionMatchesNoRequest(String action) {
        String statement = "'%s': %s, 'Resource': '*'";
        String alone = "'" + action + "'";
        assertThat(applies(statement.formatted("Action", alone), "s3:GetObject", OBJECT))
                .containsOnly(false);
        assertThat(applies(statement.formatted("NotAction", alone), "s3:GetObject", OBJECT))
                .containsOnly(true);
        String mixed = statement.formatted("Action", "[" + alone + ", 's3:GetObject']");
        assertThat(applies(mixed, "s3:GetObject", OBJECT)).containsOnly(true);
        assertThat(identityPolicy("Allow", mixed).unsupportedNames()).containsExactly(action);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"s3:GetObjects", "s3:Gte*", "kms:Decrpyt", "sts:AsumeRole", "s3 :GetObject", "glue:", "Get*"})
    void aMisspelledActionIsRefused(String action) {
        assertThatThrownBy(() -> identityPolicy("Deny", "'Action': '%s', 'Resource': '*'".formatted(action)))
                .hasMessageContaining("invalid action: " + action);
    }

    @Test
    void aBucketPolicyMayNameUnsupportedActionsOfS3Only() {
        String policy = document("{'Effect': 'Deny', 'Principal': '*', 'Action': '%s', 'Resource': 'arn:aws:s3:::b'}");
        assertThat(PolicyDocument.ofBucket(policy.formatted("s3:PutMetricsConfiguration"), "", "b")
                        .unsupportedNames())
                .containsExactly("s3:PutMetricsConfiguration");
        assertThatThrownBy(() -> PolicyDocument.ofBucket(policy.formatted("s4:GetObject"), "", "b"))
                .hasMessageContaining("invalid action");
    }

    @Test
    void amazonsNamesOfActionsDenyOurs() {
        String statement = "'Action': 'iam:CreateOpenIDConnectProvider', 'Resource': '*'";
        assertThat(applies(statement, "iam:CreateOIDCProvider", "arn:aws:iam:::oidc-provider/x"))
                .containsOnly(true);
    }

    @Test
    void aStatementOfAnotherServiceIsNotCheckedFurther() {
        assertThat(applies("""
                'Action': 'ec2:*', 'Resource': 'arn:aws:ec2:*:amazon:image/*',
                'Condition': {'ArnEquals': {'ec2:Vpc': '${ec2:SourceInstanceARN}'}}""", "s3:GetObject", OBJECT)).containsOnly(false);
    }

    /** Each row has a resource, that of a request, and whether Allow and Deny apply. NotResource is the opposite. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "arn:aws:kms:us-east-1:123456789012:key/*         | arn:aws:kms:::key/a           | false | true",
                "arn:aws:kms:us-east-1:123456789012:key/b         | arn:aws:kms:::key/a           | false | false",
                "arn:aws:sns:us-east-1:123456789012:t             | arn:aws:sns:default::t        | false | true",
                "arn:aws:iam::123456789012:role/admin             | arn:aws:iam:::role/admin      | false | true",
                "arn:aws:s3:*:123456789012:accesspoint/a/object/* | arn:aws:s3:::accesspoint/a/object/x | false | false",
                "arn:aws-cn:s3:::b/*                              | arn:aws:s3:::b/x              | false | true",
                "arn:aws-us-gov:s3:::c/*                          | arn:aws:s3:::b/x              | false | false",
                "arn:aws:s3:::b/${aws:PrincipalOrgID}/*           | arn:aws:s3:::b/o-1/x          | false | true",
                "arn:aws:s3:::b/${saml:uid}/${aws:username}       | arn:aws:s3:::b/s/ann          | false | true",
                "arn:aws:s3:::b/${saml:uid}/${aws:username}       | arn:aws:s3:::b/s/bob          | false | false",
                "arn:aws:s3:*                                     | arn:aws:s3:::b/x              | true  | true",
                "arn:aws:sqs                                      | arn:aws:s3:::b/x              | false | false"
            })
    void anUncertainResourceMatchesOnlyWhereThatGrantsLess(String pattern, String arn, boolean allows, boolean denies) {
        String statement = "'Action': '*', '%s': '" + pattern + "'";
        assertThat(applies(statement.formatted("Resource"), "s3:GetObject", arn))
                .containsExactly(allows, denies);
        assertThat(applies(statement.formatted("NotResource"), "s3:GetObject", arn))
                .containsExactly(!denies, !allows);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "'StringEquals': {'aws:SourceVpce': 'vpce-1'}                                  | false | true",
                "'StringNotEquals': {'aws:PrincipalOrgID': 'o-1'}                              | false | true",
                "'BoolIfExists': {'aws:MultiFactorAuthPresent': 'true'}                        | false | true",
                "'Null': {'aws:MultiFactorAuthAge': 'true'}                                    | false | true",
                "'Null': {'s3:DataAccessPointArn': 'false'}                                    | false | true",
                "'ForAllValues:StringEquals': {'aws:TagKeys': 'a'}                             | false | true",
                "'StringEquals': {'aws:ResourceTag/secret': 'yes'}                             | false | true",
                "'StringEquals': {'ec2:Vpc': 'v', 'aws:username': 'bob'}                       | false | false",
                "'StringLike': {'s3:prefix': '${saml:uid}/*'}                                  | false | true",
                "'StringNotLike': {'s3:prefix': '${saml:uid}/*'}                               | false | true",
                "'StringLike': {'s3:prefix': '${saml:uid, \\u0027home\\u0027}/*'}              | false | true",
                "'StringLike': {'s3:prefix': ['${saml:uid}/*', 'home/*']}                      | true  | true",
                "'StringNotLike': {'s3:prefix': ['${saml:uid}/*', 'home/*']}                   | false | false"
            })
    void anUncertainConditionHoldsOnlyForADeny(String condition, boolean allows, boolean denies) {
        String statement = "'Action': 's3:*', 'Resource': '*', 'Condition': {%s}".formatted(condition);
        assertThat(applies(statement, "s3:GetObject", OBJECT)).containsExactly(allows, denies);
    }

    @Test
    void theReasonOfADenialNamesTheUnsupportedKey() {
        PolicyDocument policy = identityPolicy(
                "Deny", "'Action': '*', 'Resource': '*', 'Condition': {'StringEquals': {'aws:SourceVpc': 'v'}}");
        IdentityWithPolicies requester = new IdentityWithPolicies(ANN, List.of(policy), List.of());
        assertThat(new DenialReason(requester, Action.LIST_BUCKET, Arn.ofBucket("", "b"), new ConditionContext())
                        .text(null))
                .startsWith("Statement 1, with the unsupported condition key aws:SourceVpc, of an identity policy");
    }

    @ParameterizedTest
    @CsvSource({
        "Federated, arn:aws:iam::123456789012:saml-provider/corp, false",
        "AWS, arn:aws:sts::123456789012:federated-user/ann, false",
        "Service, glue.amazonaws.com, false",
        "Federated, cognito-identity.amazonaws.com, false",
        "Federated, accounts.google.com, true"
    })
    void aPrincipalOfAwsMatchesOnlyWhatItNames(String type, String name, boolean isGoogle) {
        String policy = document("{'Effect': '%s', '%s': {'" + type + "': '" + name + "'}, 'Action': 'sts:*'}");
        for (Identity identity : List.of(ANN, new Identity.WebIdentity("accounts.google.com"))) {
            boolean named = isGoogle && !identity.equals(ANN);
            Arn role = Arn.ofIam("", "role/r");
            assertThat(PolicyDocument.ofRole(policy.formatted("Allow", "Principal"))
                            .evaluate(identity, Action.ASSUME_ROLE, role, new ConditionContext()))
                    .isEqualTo(named ? PolicyDecision.ALLOW : PolicyDecision.PASS);
            assertThat(PolicyDocument.ofRole(policy.formatted("Deny", "NotPrincipal"))
                            .evaluate(identity, Action.ASSUME_ROLE, role, new ConditionContext()))
                    .isEqualTo(named ? PolicyDecision.PASS : PolicyDecision.DENY);
        }
    }

    @Test
    void severalStatementsMayHaveAnEmptySid() {
        String statement = "{'Sid': '', 'Effect': 'Allow', 'Action': 's3:*', 'Resource': '*'}";
        assertThat(PolicyDocument.ofIdentity(document("[" + statement + "," + statement + "]"), "")
                        .unsupportedNames())
                .isEmpty();
    }

    @Test
    void aPolicyThatTheFirstReleaseUnderstandsNeedsNoUpgrade() {
        PolicyDocument policy = identityPolicy("Deny", """
                'Action': ['*', 'iam:*', 'iam:Get*'], 'Resource': ['*', 'arn:*:s3:::b/${aws:username}/${id.example:sub}'],
                'Condition': {'Bool': {'aws:SecureTransport': 'false'}}""");

        assertThat(policy.unsupportedNames()).isEmpty();
    }
}
