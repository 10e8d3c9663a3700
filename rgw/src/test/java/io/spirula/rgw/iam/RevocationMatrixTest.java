package io.spirula.rgw.iam;

import static io.spirula.rgw.iam.RevocationFixture.BOB;
import static io.spirula.rgw.iam.RevocationFixture.PROVIDER;
import static io.spirula.rgw.iam.RevocationFixture.ROLES;
import static io.spirula.rgw.iam.RevocationFixture.TOPICS;
import static io.spirula.rgw.iam.RevocationFixture.works;
import static io.spirula.rgw.iam.RevocationFixture.writing;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.aws.AwsCredentials;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.admin.BucketAdmin;
import io.spirula.rgw.admin.GatewayMetadataBackup;
import io.spirula.rgw.auth.AuthType;
import io.spirula.rgw.daemon.RootFixture;
import io.spirula.rgw.iam.action.AwsQueryProtocol;
import io.spirula.rgw.keyring.KeyPurpose;
import io.spirula.rgw.operation.DefaultOwnership;
import io.spirula.rgw.operation.GatewayApi;
import io.spirula.rgw.policy.Grantee;
import io.spirula.rgw.rotation.KeyRotation;
import io.spirula.rgw.rotation.KeyZone;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.s3.notification.TopicOperations;
import io.spirula.rgw.storage.GatewayMetadata;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Applies each revocation to a gateway with every kind of credential and grant, and compares with the matrix. */
class RevocationMatrixTest {
    /** The changes that neither create nor end a credential or a grant. Tags and names only feed conditions. */
    private static final List<String> NEUTRAL = List.of(
            "DeletePolicyVersion",
            "Principal.Unsupported", // It matches nobody.
            "TagRole",
            "UntagRole",
            "UpdateGroup",
            "UpdateOpenIDConnectProviderThumbprint",
            "UpdateRole");

    /** A row. It creates a credential or a grant, and returns a probe that tells whether that works. */
    enum Access {
        KEY(g -> g.signed(AuthType.HEADER_V4, g.key("bob")), "HEADER_V4"),
        KEY_V2(g -> g.signed(AuthType.HEADER_V2, g.key("bob")), "HEADER_V2"),
        URL(g -> g.signed(AuthType.QUERY_V4, g.key("bob")), "QUERY_V4"),
        URL_V2(g -> g.signed(AuthType.QUERY_V2, g.key("bob")), "QUERY_V2"),
        FORM(g -> g.signed(AuthType.FORM_V4, g.key("bob")), "FORM_V4"),
        FORM_V2(g -> g.signed(AuthType.FORM_V2, g.key("bob")), "FORM_V2"),
        SECOND_KEY(g -> g.uploads(g.key("bob2"))),
        RESTRICTED_SUBUSER_KEY(g -> g.uploads(g.key("write"))),
        SUBUSER_SESSION(g -> g.uploads(g.session(g.key("full"), "GetSessionToken"))),
        ROOT_KEY(g -> g.uploads(g.key("root"))),
        ROOT_SESSION(g -> g.uploads(g.session(g.key("root"), "GetSessionToken"))),
        OLD_ROOT_SESSION(g -> g.uploads(g.withoutLineage(g.session(g.key("root"), "GetSessionToken")))),
        MEMBER_KEY(g -> g.uploads(g.key(g.ann)), "CreateUser", "CreateAccessKey"),
        MEMBER_SESSION(g -> g.uploads(g.session(g.key(g.ann), "GetSessionToken"))),
        SESSION(g -> g.uploads(g.session(g.key("bob"), "GetSessionToken")), "GetSessionToken"),
        SESSION_URL(g -> g.signed(AuthType.QUERY_V4, g.session(g.key("bob"), "GetSessionToken"))),
        SESSION_FORM(g -> g.signed(AuthType.FORM_V4, g.session(g.key("bob"), "GetSessionToken"))),
        SESSION_WITHOUT_ROLE(g -> g.uploads(g.session(g.key("bob"), "AssumeRole"))),
        ROLE_SESSION(g -> g.uploads(g.assume(g.key("bob"), "first")), "AssumeRole"),
        CHAINED_SESSION(g ->
                g.uploads(g.assume(g.assume(g.session(g.key("bob"), "GetSessionToken"), "first"), "second"))),
        OLD_ROLE_SESSION(g -> g.uploads(g.withoutLineage(g.assume(g.key("bob"), "first")))),
        WEB_SESSION(g -> g.uploads(g.webSession("")), "AssumeRoleWithWebIdentity"),
        WEB_ROLE_SESSION(
                g -> g.uploads(g.webSession(ROLES + "first")),
                "CreateOpenIDConnectProvider",
                "AddClientIDToOpenIDConnectProvider",
                "Principal.FederatedProvider"),
        WEB_CHAINED_SESSION(g -> g.uploads(g.assume(g.webSession(ROLES + "first"), "second"))),
        CONSOLE_LOGIN(g -> g.logIn(g.key("bob"))),
        CONSOLE_SINGLE_SIGN_ON(g -> g.logIn(g.webSession(""))),
        BUCKET_ACL(
                g -> {
                    g.ok("alice", "PUT", "/acl", "", "x-amz-grant-read", "id=bob");
                    return g.bobSends("GET", "/acl");
                },
                "Grantee.CanonicalUser"),
        OBJECT_ACL(
                g -> {
                    g.admin("POST", "uid=bob&email=bob%40example.com");
                    g.ok("alice", "PUT", "/open/shared", "", "x-amz-grant-read", "emailAddress=bob@example.com");
                    return g.bobSends("GET", "/open/shared");
                },
                "Grantee.EmailAddress"),
        PUBLIC_ACL(
                g -> {
                    g.ok("alice", "PUT", "/open/public", "", "x-amz-acl", "public-read");
                    return () -> works(g.s3.sendAs("", "GET", "/open/public", ""));
                },
                "Grantee.Group",
                "ANONYMOUS"),
        OWNED_OBJECT(g -> {
            g.ok("bob", "PUT", "/open/own", "");
            return () -> g.bobSends("GET", "/open/own").getAsBoolean()
                    || g.bobSends("GET", "/open/own?acl").getAsBoolean();
        }),
        OWNED_UPLOAD(g -> {
            g.ok("alice", "PUT", "/drop", "", "x-amz-grant-write", "id=bob");
            String id = g.ok("bob", "POST", "/drop/o?uploads", "")
                    .xml("InitiateMultipartUploadResult")
                    .required("UploadId");
            g.ok("alice", "PUT", "/drop?acl", "", "x-amz-acl", "private");
            return g.bobSends("GET", "/drop/o?uploadId=" + id);
        }),
        OWNED_TOPIC(
                g -> {
                    g.call("bob", "CreateTopic&Name=own");
                    return g.bobSends("POST", "/?Action=GetTopicAttributes&TopicArn=" + TOPICS + "own");
                },
                "CreateTopic"),
        POLICY_FOR_USER(
                g -> {
                    g.bucketWithPolicy("alice", "user", "AWS", BOB);
                    return g.bobSends("GET", "/user");
                },
                "Principal.User"),
        POLICY_FOR_USER_ID(
                g -> {
                    g.bucketWithPolicy("alice", "user-id", "CanonicalUser", "bob");
                    return g.bobSends("GET", "/user-id");
                },
                "Principal.CanonicalUser"),
        POLICY_FOR_TENANT(
                g -> {
                    g.bucketWithPolicy("alice", "tenant", "AWS", "arn:aws:iam:::root");
                    return g.bobSends("GET", "/tenant");
                },
                "Principal.Account"),
        POLICY_FOR_ALL(
                g -> {
                    g.bucketWithPolicy("alice", "all", "AWS", "*");
                    return g.bobSends("GET", "/all");
                },
                "Principal.Everyone"),
        POLICY_FOR_MEMBER(g -> {
            g.bucketWithPolicy("root1", "member", "AWS", "arn:aws:iam::" + IamFixture.ACCOUNT1 + ":user/ann");
            return () -> works(g.s3.sendAs(g.ann, "GET", "/member", ""));
        }),
        POLICY_FOR_ROLE(
                g -> {
                    g.bucketWithPolicy("alice", "role", "AWS", ROLES + "first");
                    return g.roleUploads("role");
                },
                "Principal.Role"),
        POLICY_FOR_SESSION(
                g -> {
                    g.bucketWithPolicy("alice", "session", "AWS", "arn:aws:sts:::assumed-role/first/s1");
                    return g.roleUploads("session");
                },
                "Principal.RoleSession"),
        TRUST_POLICY(
                g -> {
                    g.createRole("third", BOB);
                    return g.bobSends("POST", "/?Action=" + RevocationFixture.assuming("third"));
                },
                "CreateRole"),
        TOPIC_POLICY(g -> {
            g.call("alice", "CreateTopic&Name=shared");
            g.shareTopic("alice", "shared", BOB);
            return g.bobSends("POST", "/?Action=GetTopicAttributes&TopicArn=" + TOPICS + "shared");
        }),
        CAPABILITY(g -> {
            g.admin("PUT", "caps&uid=bob&user-caps=info%3Dread");
            return g.bobSends("GET", "/admin/info");
        }),
        USER_POLICY(g -> Holder.USER.inline(g), "PutUserPolicy"),
        USER_MANAGED_POLICY(g -> Holder.USER.managed(g), "AttachUserPolicy", "CreatePolicy"),
        GROUP_POLICY(g -> Holder.GROUP.inline(g), "PutGroupPolicy", "CreateGroup", "AddUserToGroup"),
        GROUP_MANAGED_POLICY(g -> Holder.GROUP.managed(g), "AttachGroupPolicy"),
        ROLE_POLICY(g -> Holder.ROLE.inline(g), "PutRolePolicy"),
        ROLE_MANAGED_POLICY(g -> Holder.ROLE.managed(g), "AttachRolePolicy"),
        NOTIFICATION(g -> {
            g.createReceivers();
            g.shareTopic("bob", "events", "*");
            g.ok("alice", "PUT", "/watched", "");
            g.ok(
                    "alice",
                    "PUT",
                    "/watched?notification",
                    "<NotificationConfiguration><TopicConfiguration><Topic>" + TOPICS
                            + "events</Topic></TopicConfiguration></NotificationConfiguration>");
            return () -> {
                g.notified.clear();
                g.ok("alice", "PUT", "/watched/o", "");
                return !g.notified.isEmpty();
            };
        }),
        ACCESS_LOG(
                g -> {
                    g.ok("alice", "PUT", "/logged", "");
                    g.ok(
                            "alice",
                            "PUT",
                            "/logged?logging",
                            "<BucketLoggingStatus><LoggingEnabled><TargetBucket>logs</TargetBucket>"
                                    + "<TargetPrefix>p</TargetPrefix></LoggingEnabled></BucketLoggingStatus>");
                    return () -> works(g.s3.send("POST", "/logged?logging"));
                },
                "Principal.Service");

        final Function<RevocationFixture, BooleanSupplier> create;
        /** The operations, signatures, principals and grantees for which this row stands. */
        final List<String> covers;

        Access(Function<RevocationFixture, BooleanSupplier> create, String... covers) {
            this.create = create;
            this.covers = List.of(covers);
        }
    }

    /** A column. */
    enum Revocation {
        KEY_REMOVED(g -> g.admin("DELETE", "key&uid=bob&access-key=bob")),
        KEY_DEACTIVATED(g -> g.admin("PUT", "key&uid=bob&access-key=bob&secret-key=secret-of-bob&active=false")),
        SECRET_REPLACED(g -> g.admin("PUT", "key&uid=bob&access-key=bob&secret-key=new-secret")),
        SUBUSERS_REMOVED(g -> List.of("full", "write").forEach(name -> g.admin("DELETE", "uid=bob&subuser=" + name))),
        USER_SESSIONS_REVOKED(g -> g.admin("POST", "revoke-sessions&uid=bob")),
        USER_SUSPENDED(g -> g.admin("POST", "uid=bob&suspended=true")),
        USER_ENABLED_AGAIN(g -> {
            USER_SUSPENDED.action.accept(g);
            g.admin("POST", "uid=bob&suspended=false");
        }),
        USER_DELETED(g -> g.admin("DELETE", "uid=bob&purge-data=true")),
        USER_RECREATED(g -> {
            USER_DELETED.action.accept(g);
            g.createBob();
            g.createReceivers();
        }),
        ROOT_KEY_REPLACED(g -> RootFixture.start(g.s3, "new-root")),
        MEMBER_KEY_DEACTIVATED(
                g -> g.call("root1", "UpdateAccessKey&UserName=ann&Status=Inactive&AccessKeyId=" + g.ann),
                "UpdateAccessKey"),
        MEMBER_RECREATED(
                g -> {
                    g.call("root1", "DeleteAccessKey&UserName=ann&AccessKeyId=" + g.ann);
                    g.call("root1", "DeleteUserPolicy&UserName=ann&PolicyName=p");
                    g.call("root1", "DeleteUser&UserName=ann");
                    g.createAnn();
                },
                "DeleteAccessKey",
                "DeleteUser"),
        MEMBER_NAME_REUSED(
                g -> {
                    g.call("root1", "UpdateUser&UserName=ann&NewUserName=former");
                    g.createAnn();
                },
                "UpdateUser"),
        ACCOUNT_SUSPENDED(g -> g.admin("POST", "suspended=true&uid=" + IamFixture.ACCOUNT1)),
        GROUP_LEFT(g -> g.call("root1", "RemoveUserFromGroup&GroupName=staff&UserName=ann"), "RemoveUserFromGroup"),
        GROUP_RECREATED(
                g -> {
                    GROUP_LEFT.action.accept(g);
                    Holder.GROUP.delete(g);
                    g.call("root1", "CreateGroup&GroupName=staff");
                    Holder.GROUP.putInline(g);
                },
                "DeleteGroup"),
        ROLE_SESSIONS_REVOKED(
                g -> new SessionRevocation(g.s3.gateway.users(), g.s3.gateway.settings(), g.s3.gateway.ids())
                        .revokeRole("", "first")
                        .join()),
        ROLE_DELETED(g -> Holder.ROLE.delete(g), "DeleteRole"),
        ROLE_RECREATED(g -> {
            Holder.ROLE.delete(g);
            g.createRole("first");
        }),
        TRUST_WITHDRAWN(
                g -> List.of("first", "third")
                        .forEach(role -> g.iam.run(
                                "alice",
                                "UpdateAssumeRolePolicy",
                                "RoleName",
                                role,
                                "PolicyDocument",
                                IamFixture.trust("arn:aws:iam:::user/carol"))),
                "UpdateAssumeRolePolicy"),
        PROVIDER_DELETED(
                g -> g.call("alice", "DeleteOpenIDConnectProvider&OpenIDConnectProviderArn=" + PROVIDER),
                "DeleteOpenIDConnectProvider"),
        PROVIDER_RECREATED(g -> {
            PROVIDER_DELETED.action.accept(g);
            g.createProvider();
        }),
        CLIENT_ID_REMOVED(
                g -> g.call(
                        "alice",
                        "RemoveClientIDFromOpenIDConnectProvider&ClientID=s3&OpenIDConnectProviderArn=" + PROVIDER),
                "RemoveClientIDFromOpenIDConnectProvider"),
        WEB_SESSIONS_REVOKED(g -> g.admin("POST", "revoke-sessions&uid=" + g.webUser)),
        WEB_USER_RECREATED(g -> {
            g.admin("DELETE", "uid=" + g.webUser);
            g.webSession("");
        }),
        IDENTITY_POLICIES_REMOVED(
                g -> Stream.of(Holder.values()).forEach(holder -> holder.removePolicies(g)),
                "DeleteUserPolicy",
                "DeleteGroupPolicy",
                "DeleteRolePolicy",
                "DetachUserPolicy",
                "DetachGroupPolicy",
                "DetachRolePolicy",
                "DeletePolicy"),
        MANAGED_POLICIES_REPLACED(
                g -> Stream.of(Holder.values()).forEach(holder -> holder.replaceManaged(g)),
                "CreatePolicyVersion",
                "SetDefaultPolicyVersion"),
        RESOURCE_POLICIES_REMOVED(
                g -> {
                    List.of("user", "user-id", "tenant", "all", "member", "role", "session", "logs")
                            .forEach(bucket -> g.ok("root", "DELETE", "/" + bucket + "?policy", ""));
                    g.shareTopic("alice", "shared", "nobody");
                    g.shareTopic("bob", "events", "nobody");
                },
                "SetTopicAttributes"),
        ACLS_RESET(g -> List.of("/acl", "/open/shared", "/open/public")
                .forEach(path -> g.ok("alice", "PUT", path + "?acl", "", "x-amz-acl", "private"))),
        OWNERSHIP_MOVED(g -> DefaultOwnership.BUCKET_OWNER
                .storeEverywhere(g.s3.gateway.buckets(), g.s3.gateway.settings())
                .join()),
        TOPICS_DELETED(
                g -> Map.of("own", "bob", "events", "bob", "shared", "alice")
                        .forEach((topic, owner) -> g.call(owner, "DeleteTopic&TopicArn=" + TOPICS + topic)),
                "DeleteTopic"),
        CAPABILITY_REMOVED(g -> g.admin("DELETE", "caps&uid=bob&user-caps=info%3Dread")),
        LOGGED_OUT(g -> g.cookies.forEach(g.console::logOut)),
        OLDER_TOKENS_DENIED(g -> {
            g.s3.now = g.s3.now.plusSeconds(1);
            g.ok("alice", "PUT", "/open?policy", """
                    {"Statement": [{"Effect": "Deny", "Principal": "*", "Action": "*", "Resource": "*",
                      "Condition": {"DateLessThan": {"aws:TokenIssueTime": "%s"}}}]}""".formatted(g.s3.now));
        }),
        LIFETIME_OVER(g -> g.s3.now = g.s3.now.plus(SessionLineage.MAX_LIFETIME)),
        TOKEN_KEY_RETIRED(g -> {
            List<KeyZone> zones = List.of(new KeyZone.Local(
                    "default", g.s3.gateway.metadata(), g.s3.gateway.storage(), g.s3.gateway.clock()));
            new KeyRotation(g.s3.gateway.keyRing(), zones, g.s3.reactor, line -> {})
                    .rotate(Set.of(KeyPurpose.TOKENS), true)
                    .join();
        });

        final Consumer<RevocationFixture> action;
        final List<String> covers;

        Revocation(Consumer<RevocationFixture> action, String... covers) {
            this.action = action;
            this.covers = List.of(covers);
        }
    }

    /** An entity with identity policies. Each policy opens a bucket of its own. */
    enum Holder {
        USER("alice", "", "User", "bob"),
        GROUP("root1", IamFixture.ACCOUNT1, "Group", "staff"),
        ROLE("alice", "", "Role", "first");

        private final String admin;
        private final String type;
        private final String entity;
        private final String policyArn;

        Holder(String admin, String account, String type, String entity) {
            this.admin = admin;
            this.type = type;
            this.entity = entity;
            policyArn = "&PolicyArn=arn:aws:iam::" + account + ":policy/" + entity;
        }

        private void call(RevocationFixture g, String verb, String rest) {
            g.call(admin, verb + type + rest + "&" + type + "Name=" + entity);
        }

        void putInline(RevocationFixture g) {
            call(g, "Put", "Policy&PolicyName=p&PolicyDocument=" + writing("inline-" + entity));
        }

        BooleanSupplier inline(RevocationFixture g) {
            if (this == GROUP) {
                call(g, "Create", "");
                call(g, "AddUserTo", "&UserName=ann");
            }
            putInline(g);
            return probe(g, "inline-" + entity);
        }

        BooleanSupplier managed(RevocationFixture g) {
            g.call(admin, "CreatePolicy&PolicyName=" + entity + "&PolicyDocument=" + writing("managed-" + entity));
            call(g, "Attach", "Policy" + policyArn);
            return probe(g, "managed-" + entity);
        }

        private BooleanSupplier probe(RevocationFixture g, String bucket) {
            g.ok(admin, "PUT", "/" + bucket, "");
            return switch (this) {
                case USER -> g.bobSends("PUT", "/" + bucket + "/o");
                case GROUP -> () -> works(g.s3.sendAs(g.ann, "PUT", "/" + bucket + "/o", ""));
                case ROLE -> g.roleUploads(bucket);
            };
        }

        void replaceManaged(RevocationFixture g) {
            g.call(admin, "CreatePolicyVersion&PolicyDocument=" + writing("none") + policyArn);
            g.call(admin, "SetDefaultPolicyVersion&VersionId=v2" + policyArn);
        }

        void removePolicies(RevocationFixture g) {
            call(g, "Delete", "Policy&PolicyName=p");
            call(g, "Detach", "Policy" + policyArn);
            g.call(admin, "DeletePolicy" + policyArn);
        }

        void delete(RevocationFixture g) {
            removePolicies(g);
            call(g, "Delete", "");
        }
    }

    /** Returns the rows that a column ends. Fails if the matrix lacks a row, a column or a cell. */
    private static List<Access> endedBy(Revocation revocation) throws IOException {
        List<String> lines;
        try (InputStream in = RevocationMatrixTest.class.getResourceAsStream("revocation-matrix.txt")) {
            lines = new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .toList();
        }
        int columns = Revocation.values().length;
        assertThat(lines).hasSize(columns + Access.values().length);
        int column = List.of(Revocation.values()).indexOf(revocation);
        assertThat(lines.get(column)).isEqualTo("| ".repeat(column) + revocation);
        List<String> rows = lines.subList(columns, lines.size());
        assertThat(rows)
                .zipSatisfy(
                        List.of(Access.values()),
                        (row, access) -> assertThat(row).matches("([x.] ){" + columns + "}" + access));
        return rows.stream()
                .filter(row -> row.charAt(2 * column) == 'x')
                .map(row -> Access.valueOf(row.substring(2 * columns)))
                .toList();
    }

    private static List<Access> refused(Map<Access, BooleanSupplier> probes) {
        return probes.entrySet().stream()
                .filter(probe -> !probe.getValue().getAsBoolean())
                .map(Map.Entry::getKey)
                .toList();
    }

    @ParameterizedTest
    @EnumSource
    void aRevocationEndsExactlyTheRowsThatItsColumnMarks(Revocation revocation) throws IOException {
        try (RevocationFixture g = new RevocationFixture()) {
            Map<Access, BooleanSupplier> probes = new EnumMap<>(Access.class);
            for (Access access : Access.values()) {
                probes.put(access, access.create.apply(g));
            }
            assertThat(refused(probes)).isEmpty();

            revocation.action.accept(g);

            assertThat(refused(probes)).isNotEmpty().containsExactlyElementsOf(endedBy(revocation));
        }
    }

    @Test
    void everyOperationSignatureAndPrincipalHasARowOrAColumn() throws ClassNotFoundException {
        Set<String> kinds = new AwsQueryProtocol(
                        GatewayApi.ALL, S3Fixture.WEB_IDENTITY, (call, form) -> new CompletableFuture<>())
                .names();
        kinds.addAll(TopicOperations.names());
        kinds.removeIf(name -> name.matches("List.*|Get(?!.*Token).*"));
        Stream.of(AuthType.values()).forEach(type -> kinds.add(type.name()));
        for (Class<?> type : List.of(Grantee.class, Class.forName("io.spirula.rgw.policy.Principal"))) {
            Stream.of(type.getPermittedSubclasses())
                    .forEach(kind -> kinds.add(type.getSimpleName() + "." + kind.getSimpleName()));
        }
        List<String> covered = new ArrayList<>(NEUTRAL);
        Stream.of(Access.values()).forEach(row -> covered.addAll(row.covers));
        Stream.of(Revocation.values()).forEach(column -> covered.addAll(column.covers));
        assertThat(covered).hasSameElementsAs(kinds);
    }

    @ParameterizedTest
    @EnumSource(names = {"USER_SESSIONS_REVOKED", "ROLE_SESSIONS_REVOKED", "OLDER_TOKENS_DENIED"})
    void aLaterSessionWorksUntilTheNextRevocation(Revocation revocation) {
        try (RevocationFixture g = new RevocationFixture()) {
            revocation.action.accept(g);
            BooleanSupplier session = Access.CHAINED_SESSION.create.apply(g);
            assertThat(session.getAsBoolean()).isTrue();
            revocation.action.accept(g);
            g.call("alice", "UpdateRole&RoleName=first&Description=changed");
            assertThat(session.getAsBoolean()).isFalse();
        }
    }

    @Test
    void aRoleCannotRenewItselfForever() {
        try (RevocationFixture g = new RevocationFixture()) {
            long endMs = g.s3.now.plus(SessionLineage.MAX_LIFETIME).toEpochMilli();
            AwsCredentials session = g.key("bob");
            for (; g.s3.now.toEpochMilli() < endMs; g.s3.now = g.s3.now.plusSeconds(1800)) {
                session = g.assume(session, "first");
            }
            assertThat(g.uploads(session).getAsBoolean()).isFalse();

            AwsCredentials old = g.withoutLineage(g.assume(g.key("bob"), "first"));
            g.s3.now = g.s3.now.plusSeconds(1800);
            assertThat(g.open(g.assume(old, "first")).expiresMs())
                    .isEqualTo(g.open(old).expiresMs());
        }
    }

    @Test
    void aChainHasALimitedNumberOfRoles() {
        try (RevocationFixture g = new RevocationFixture()) {
            AwsCredentials session = g.key("bob");
            for (int i = 0; i < SessionLineage.MAX_ROLES; i++) {
                g.createRole("r" + i);
                session = g.assume(session, "r" + i);
            }
            assertThat(g.send(session, "POST", "/", "Action=" + RevocationFixture.assuming("first"))
                            .code())
                    .isEqualTo("LimitExceeded");
        }
    }

    @ParameterizedTest
    @CsvSource({"Principal, false", "NotPrincipal, true"})
    void aDenyAppliesToARecreatedUserWhoIsExemptOnlyInANewPolicy(String element, boolean exempts) {
        try (RevocationFixture g = new RevocationFixture()) {
            String deny =
                    RevocationFixture.grant("AWS", BOB).replace("Allow", "Deny").replace("Principal", element);
            BooleanSupplier upload = g.bobSends("PUT", "/open/o");
            g.ok("alice", "PUT", "/open?policy", deny);
            Revocation.USER_RECREATED.action.accept(g);
            assertThat(upload.getAsBoolean()).isFalse();
            g.ok("alice", "PUT", "/open?policy", deny);
            assertThat(upload.getAsBoolean()).isEqualTo(exempts);
        }
    }

    @Test
    void theSuspensionOfAnAccountStopsItsMembersInTheRolesOfOthers() {
        try (RevocationFixture g = new RevocationFixture()) {
            BooleanSupplier session = g.uploads(g.assume(g.key(g.ann), "first"));
            assertThat(session.getAsBoolean()).isTrue();
            Revocation.ACCOUNT_SUSPENDED.action.accept(g);
            assertThat(session.getAsBoolean()).isFalse();
        }
    }

    @Test
    void theRevocationOfAnAccountsSessionsEndsThoseOfItsMembers() {
        try (RevocationFixture g = new RevocationFixture()) {
            BooleanSupplier member = g.uploads(g.assume(g.key(g.ann), "first"));
            BooleanSupplier outsider = g.uploads(g.assume(g.key("bob"), "first"));
            assertThat(member.getAsBoolean()).isTrue();

            g.admin("POST", "revoke-sessions&uid=" + IamFixture.ACCOUNT1);

            assertThat(member.getAsBoolean()).isFalse();
            assertThat(outsider.getAsBoolean()).isTrue();
            assertThat(g.uploads(g.assume(g.key(g.ann), "first")).getAsBoolean())
                    .isTrue();
        }
    }

    @Test
    void aRestoreBringsGrantsBackButNoSessions() {
        try (RevocationFixture g = new RevocationFixture()) {
            List<BooleanSupplier> sessions =
                    List.of(Access.SESSION.create.apply(g), g.uploads(g.assume(g.key("carol"), "first")));
            List<BooleanSupplier> grants = Stream.of(
                            Access.OWNED_OBJECT, Access.POLICY_FOR_USER, Access.POLICY_FOR_ROLE)
                    .map(row -> row.create.apply(g))
                    .toList();
            GatewayMetadataBackup backup = GatewayMetadataBackup.take(g.s3.store.table(GatewayMetadata.ROOT))
                    .join();
            Revocation.USER_DELETED.action.accept(g);
            g.call("alice", "DeleteRole&RoleName=first");
            backup.restore(g.s3.gateway.metadata(), g.s3.gateway.storage(), g.s3.gateway.ids())
                    .join();
            assertThat(grants).allMatch(BooleanSupplier::getAsBoolean);
            assertThat(sessions).noneMatch(BooleanSupplier::getAsBoolean);
        }
    }

    @Test
    void aRecreatedUserDoesNotOwnTheObjectsInABucketThatItsNamesakeHandedOver() {
        try (RevocationFixture g = new RevocationFixture()) {
            Consumer<String> link =
                    owner -> new BucketAdmin(g.s3.gateway.metadata(), g.s3.gateway.storage(), g.s3.gateway.ids())
                            .link(new AdminParameters(Map.of("bucket", "left", "uid", owner)))
                            .join();
            g.ok("bob", "PUT", "/left", "");
            g.ok("bob", "PUT", "/left/o", "");
            link.accept("carol");
            link.accept("alice");
            g.ok("bob", "GET", "/left/o", "");
            Revocation.USER_RECREATED.action.accept(g);
            assertThat(g.bobSends("GET", "/left/o").getAsBoolean()).isFalse();

            g.ok("alice", "PUT", "/left?acl", "", "x-amz-grant-write", "id=bob");
            g.ok("bob", "PUT", "/left/new", "");
            g.ok("bob", "GET", "/left/new", "");
            link.accept("bob");
            g.ok("bob", "GET", "/left/o", "");
        }
    }

    @Test
    void anEditOfAPolicyDoesNotOpenTheGrantOfADeletedUser() {
        try (RevocationFixture g = new RevocationFixture()) {
            List<BooleanSupplier> grants = Stream.of(Access.POLICY_FOR_USER, Access.TRUST_POLICY, Access.TOPIC_POLICY)
                    .map(row -> row.create.apply(g))
                    .toList();
            Runnable edit = () -> {
                g.bucketWithPolicy("alice", "user", "AWS", BOB);
                g.iam.run(
                        "alice",
                        "UpdateAssumeRolePolicy",
                        "RoleName",
                        "third",
                        "PolicyDocument",
                        IamFixture.trust(BOB));
                g.shareTopic("alice", "shared", BOB);
            };
            Revocation.USER_DELETED.action.accept(g);
            edit.run();
            g.createBob();
            assertThat(grants).noneMatch(BooleanSupplier::getAsBoolean);
            edit.run();
            assertThat(grants).allMatch(BooleanSupplier::getAsBoolean);
        }
    }

    @Test
    void theEventsForASuspendedUserWaitUntilItIsEnabled() {
        try (RevocationFixture g = new RevocationFixture()) {
            BooleanSupplier notifies = Access.NOTIFICATION.create.apply(g);
            Revocation.USER_SUSPENDED.action.accept(g);
            assertThat(notifies.getAsBoolean()).isFalse();
            Revocation.USER_ENABLED_AGAIN.action.accept(g);
            g.s3.now = g.s3.now.plusSeconds(3600);
            g.events.retry().join();
            assertThat(g.notified).containsExactly("events");
        }
    }
}
