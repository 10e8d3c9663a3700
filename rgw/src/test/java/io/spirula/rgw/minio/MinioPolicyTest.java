package io.spirula.rgw.minio;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.policy.ConditionContext;
import io.spirula.rgw.policy.Identity;
import io.spirula.rgw.policy.PolicyDecision;
import io.spirula.rgw.policy.PolicyDocument;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Evaluates translated policies. Unless a test says otherwise, the expected decisions are MinIO's. */
class MinioPolicyTest {
    private static final Identity ANYONE = new Identity.Anonymous();

    private static String policy(String statement) {
        return ("{'Version':'2012-10-17','Statement':[{" + statement + "}]}").replace('\'', '"');
    }

    /** Returns a statement. An exclamation mark turns Action into NotAction, and Resource into NotResource. */
    private static String statement(String effect, String action, String resource) {
        return "'Effect':'%s','%sAction':['%s'],'%sResource':['arn:aws:s3:::%s']"
                .formatted(
                        effect,
                        action.startsWith("!") ? "Not" : "",
                        action.replace("!", ""),
                        resource.startsWith("!") ? "Not" : "",
                        resource.replace("!", ""));
    }

    private static PolicyDecision decide(String statement, Action action, String resource, ConditionContext context) {
        return PolicyDocument.ofIdentity(
                        MinioPolicy.ofIdentity(policy(statement)).document(), "")
                .evaluate(ANYONE, action, Arn.ofBucket("", resource), context.add("aws:username", "anna"));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            Allow, s3:GetObject,           GET_OBJECT_VERSION,         ALLOW
            Deny,  s3:GetObject,           GET_OBJECT_VERSION,         DENY
            Deny,  s3:GetObject,           GET_OBJECT_ATTRIBUTES,      DENY
            Allow, s3:GetObjectVersion,    GET_OBJECT,                 ALLOW
            Allow, s3:GetObjectVersion*,   GET_OBJECT_VERSION,         PASS
            Allow, s3:GetObjectAttributes, GET_OBJECT_ATTRIBUTES,      PASS
            Allow, s3:getobject,           GET_OBJECT,                 PASS
            Allow, s3:DeleteObject,        DELETE_OBJECT_VERSION,      ALLOW
            Allow, s3:DeleteObjectVersion, DELETE_OBJECT_VERSION,      PASS
            Deny,  s3:DeleteObjectVersion, DELETE_OBJECT_VERSION,      DENY
            Deny,  s3:DeleteObjectVersion, DELETE_OBJECT,              PASS
            Deny,  s3:PutObjectTagging,    PUT_OBJECT_VERSION_TAGGING, DENY
            Allow, !s3:GetObject,          GET_OBJECT_VERSION,         PASS
            Allow, !s3:GetObject,          PUT_OBJECT,                 ALLOW
            Deny,  !s3:GetObject,          GET_OBJECT_VERSION,         PASS
            Allow, s3:Put*,                PUT_BUCKET_WEBSITE,         PASS
            Deny,  s3:PutBucketPolicy,     PUT_BUCKET_OWNERSHIP_CONTROLS, DENY
            Allow, *,                      PUT_USER_POLICY,            PASS
            Allow, !s3:GetObject,          CREATE_TOPIC,               PASS
            Allow, kms:*,                  KMS_DECRYPT,                PASS
            """)
    void actionsDecideWhatTheyDecideOnMinio(String effect, String named, Action asked, PolicyDecision expected) {
        assertThat(decide(statement(effect, named, "*"), asked, "b/k", new ConditionContext()))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            b/*,               b,        ALLOW
            b/,                b,        ALLOW
            b/k*,              b,        PASS
            b,                 b/k,      PASS
            b?,                b,        ALLOW
            b?,                bb,       PASS
            *.jpg,             b.jpg,    PASS
            *.jpg,             b/k.jpg,  ALLOW
            a*/,               ab/k,     PASS
            b/dir,             b/dir/,   ALLOW
            !b/*,              b,        PASS
            !b,                b/k,      ALLOW
            ${aws:username}-*, anna-1,   ALLOW
            ${aws:username}-*, bert-1/k, PASS
            b/${ldap:user}/*,  b/anna/k, PASS
            """)
    void aBucketMatchesWithASlashAtItsEnd(String pattern, String resource, PolicyDecision expected) {
        Action action = resource.contains("/") ? Action.GET_OBJECT : Action.LIST_BUCKET;
        assertThat(decide(statement("Allow", "s3:*", pattern), action, resource, new ConditionContext()))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            LIST_BUCKET, StringLike,                   s3:prefix,               a*,    s3:prefix,  ab,  ALLOW
            LIST_BUCKET, NumericNotEquals,             s3:max-keys,             5,     ,           ,    PASS
            LIST_BUCKET, ForAnyValue:StringNotEquals,  s3:prefix,               a,     ,           ,    ALLOW
            LIST_BUCKET, ForAllValues:StringNotEquals, s3:prefix,               a,     ,           ,    PASS
            GET_OBJECT,  StringLike,                   aws:Referer,             *,     ,           ,    ALLOW
            GET_OBJECT,  StringNotEquals,              s3:versionid,            '',    ,           ,    PASS
            GET_OBJECT,  StringNotEquals,              s3:versionid,            '',    s3:VersionId, v, ALLOW
            GET_OBJECT,  Null,                         s3:versionid,            true,  ,           ,    PASS
            GET_OBJECT,  StringEquals,                 s3:ExistingObjectTag/t,  x,     s3:ExistingObjectTag/t, x, ALLOW
            GET_OBJECT_RETENTION, StringEquals,        s3:ExistingObjectTag/t,  x,     s3:ExistingObjectTag/t, x, PASS
            PUT_OBJECT_TAGGING,   StringEquals,        s3:ExistingObjectTag/t,  x,     s3:RequestObjectTag/t,  x, ALLOW
            """)
    void conditionsHoldAsOnMinio(
            Action action,
            String operator,
            String key,
            String value,
            @Nullable String givenKey,
            @Nullable String given,
            PolicyDecision expected) {
        String statement =
                statement("Allow", "s3:*", "*") + ",'Condition':{'%s':{'%s':['%s']}}".formatted(operator, key, value);
        assertThat(decide(statement, action, "b", new ConditionContext().add(String.valueOf(givenKey), given)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'Resource':'*','Condition':{'StringNotEquals':{'ldap:username':'x'}}",
                "'Resource':'*','Condition':{'StringNotLike':{'aws:UserAgent':'${jwt:name}'}}",
                "'Resource':'arn:aws:s3:::b/${aws:groups}'",
                "'NotResource':'arn:aws:s3:::b/${aws:groups}'",
            })
    void whatHasNoTranslationIsListedAndNarrowsTheRights(String part) {
        String allow = "'Effect':'Allow','Action':'s3:GetObject'," + part;
        String deny = allow.replace("Allow", "Deny");
        assertThat(decide(allow, Action.GET_OBJECT, "b/k", new ConditionContext()))
                .isEqualTo(PolicyDecision.PASS);
        assertThat(decide(deny, Action.GET_OBJECT, "b/k", new ConditionContext()))
                .isEqualTo(PolicyDecision.DENY);
        assertThat(MinioPolicy.ofIdentity(policy(allow)).losses())
                .singleElement()
                .asString()
                .endsWith("allows less");
        assertThat(MinioPolicy.ofIdentity(policy(deny)).losses())
                .singleElement()
                .asString()
                .endsWith("denies more");
    }

    @Test
    void consoleAdminKeepsItsRightsInS3() {
        MinioPolicy translated = MinioPolicy.ofIdentity(policy("'Effect':'Allow','Action':['admin:*']},"
                + "{'Effect':'Allow','Action':['kms:*']},{" + statement("Allow", "s3:*", "*")));
        assertThat(translated.document())
                .isEqualTo(policy("'Effect':'Allow','Action':'s3:*','Resource':['arn:aws:s3:::*']"));
        assertThat(String.join(" ", translated.losses())).contains("admin:*", "kms:*");
    }

    @Test
    void everyoneInABucketPolicyMeansAnonymousClients() {
        String text = policy("'Principal':{'AWS':['*']}," + statement("Allow", "s3:*", "b/*"));
        PolicyDocument policy =
                PolicyDocument.ofBucket(MinioPolicy.ofBucket(text).document(), "", "b");
        Arn object = Arn.ofObject("", "b", "k");
        ConditionContext signed = new ConditionContext().add("aws:PrincipalArn", "arn:aws:iam:::user/anna");

        assertThat(policy.isPublic()).isTrue();
        assertThat(policy.evaluate(ANYONE, Action.GET_OBJECT, object, new ConditionContext()))
                .isEqualTo(PolicyDecision.ALLOW);
        assertThat(policy.evaluate(ANYONE, Action.GET_OBJECT, object, signed)).isEqualTo(PolicyDecision.PASS);
        assertThat(policy.evaluate(ANYONE, Action.LIST_BUCKET, Arn.ofBucket("", "b"), new ConditionContext()))
                .isEqualTo(PolicyDecision.PASS);
        assertThat(MinioPolicy.withoutNamedUsers(text)).isEqualTo(text);
        assertThat(MinioPolicy.withoutNamedUsers(text.replace("[\"*\"]", "[\"anna\"]")))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'Effect':'Deny','Action':'s3:GetObjekt','Resource':'*'",
                "'Effect':'Allow','NotAction':'s3:getobject','Resource':'*'",
                "'Effect':'Deny','Action':'s3:*','Resource':'b/*'",
                "'Effect':'Allow','Action':'s3:*'",
                "'Effect':'Allow','Action':'s3:*','Resource':'*','Conditions':{}",
                "'Effect':'Allow','Action':'s3:*','Resource':'*','Condition':['x']",
                "'Effect':'deny','Action':'s3:*','Resource':'*'",
            })
    void aRestrictionThatWouldBeSkippedIsRefused(String statement) {
        assertThatThrownBy(() -> MinioPolicy.ofBucket(policy("'Principal':'*'," + statement)))
                .isInstanceOf(S3Exception.class);
    }
}
