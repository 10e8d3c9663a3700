package io.spirula.rgw.provision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.config.ConfigException;
import io.spirula.it.support.Tier;
import io.spirula.rgw.admin.UserAdmin.UserDefaults;
import io.spirula.rgw.daemon.RootFixture;
import io.spirula.rgw.daemon.StartupProvisioning;
import io.spirula.rgw.operation.AccessRules;
import io.spirula.rgw.policy.PrincipalBindings;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.s3.access.BucketPolicy;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import io.spirula.rgw.store.SlowStore;
import io.spirula.rgw.store.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Applies files to a gateway in memory, and checks the outcome with requests of S3. */
@Tag(Tier.CI)
class ProvisionerTest {
    private static final String FILE = """
            policies:
              read-photos:
                Version: 2012-10-17
                Statement:
                  - {Effect: Allow, Action: s3:GetObject, Resource: "arn:aws:s3:::photos/*"}
            users:
              app:
                email: App@example.com
                keys: [{access_key: app, secret_key: {env: SECRET}}]
                quota: {max_size: 1G}
                max_buckets: -1
                caps: {usage: read}
              reader:
                keys: [{access_key: reader, secret_key: secret-of-reader}]
                policies: [read-photos]
            buckets:
              photos:
                owner: app
                versioning: enabled
                quota: {max_objects: 2}
                lifecycle:
                  - {ID: tmp, Status: Enabled, Filter: {Prefix: tmp/}, Expiration: {Days: 7}}
                cors:
                  - {ID: web, AllowedOrigins: ["https://example.com"], AllowedMethods: [GET, PUT]}
                tags: {team: media}
              vault:
                owner: app
                object_lock: {Mode: GOVERNANCE, Days: 30}
                encryption: {SSEAlgorithm: AES256}
                policy:
                  Statement:
                    Effect: Allow
                    Principal: {AWS: "arn:aws:iam:::user/reader"}
                    Action: s3:ListBucket
                    Resource: arn:aws:s3:::vault
              site: {anonymous: read}
            """;

    private final S3Fixture s3 = new S3Fixture();
    private String secret = "secret-of-app";
    private int commits;
    private @Nullable FileIdentity identity = new FileIdentity("/etc/s3.yaml", false);

    ProvisionerTest() {
        RootFixture.start(s3, "root");
        s3.slow.beforeCall = isCommit -> commits += isCommit ? 1 : 0;
    }

    private List<Declared> parse(String file) {
        return ProvisionFile.parse("s3.yaml", file, (_, _) -> secret + "\n");
    }

    private Provisioner on(S3Fixture gateway, List<Declared> declared) {
        return new Provisioner(
                gateway.gateway.metadata(),
                gateway.gateway.storage().pools(),
                gateway.gateway.keys(),
                gateway.gateway.ids(),
                UserDefaults.NONE,
                declared,
                identity,
                null);
    }

    private List<String> apply(String file) {
        return apply(parse(file));
    }

    private List<String> apply(List<Declared> declared) {
        List<String> lines = new ArrayList<>();
        on(s3, declared).apply(report -> lines.addAll(report.lines())).join();
        return lines;
    }

    private User user(String id) {
        return Objects.requireNonNull(s3.gateway.users().find(id).join());
    }

    private void edit(String id, UnaryOperator<User> change) {
        s3.gateway.users().update(id, change).join();
    }

    private int status(String user, String method, String target) {
        return s3.sendAs(user, method, target, "").status();
    }

    private String read(String target) {
        return s3.sendAs("root", "GET", target, "").body();
    }

    private void put(String target, String body) {
        assertThat(s3.sendAs("root", "PUT", target, body).status()).isIn(200, 204);
    }

    @Test
    void aFileTakesEffectAsItsDryRunSays() {
        List<String> planned = on(s3, parse(FILE)).plan().join().stream()
                .flatMap(report -> report.lines().stream())
                .toList();
        assertThat(commits).isZero();

        assertThat(apply(FILE)).isEqualTo(planned).hasSize(22).noneMatch(line -> line.contains("secret-of"));

        assertThat(status("app", "PUT", "/photos/a")).isEqualTo(200);
        assertThat(status("reader", "GET", "/photos/a")).isEqualTo(200);
        assertThat(status("reader", "PUT", "/photos/b")).isEqualTo(403);
        assertThat(status("reader", "GET", "/vault")).isEqualTo(200);
        assertThat(status("bob", "GET", "/vault")).isEqualTo(403);
        assertThat(s3.sendAs("app", "PUT", "/photos/tmp/a", "").headers().get("x-amz-expiration"))
                .contains("09 Mar 2026", "tmp");
        assertThat(s3.sendAs("app", "PUT", "/photos/a", "").code()).isEqualTo("QuotaExceeded");
        assertThat(s3.sendAs("app", "PUT", "/more", "").code()).isEqualTo("TooManyBuckets");
        assertThat(status("app", "GET", "/admin/usage")).isEqualTo(200);
        assertThat(read("/photos?versioning")).contains("Enabled");
        assertThat(read("/photos?cors")).contains("<AllowedMethod>GET</AllowedMethod><AllowedMethod>PUT<");
        assertThat(read("/photos?tagging")).contains("<Key>team</Key><Value>media</Value>");
        s3.secure = true;
        put("/vault/a", "");
        var locked = s3.sendAs("app", "HEAD", "/vault/a", "").headers();
        assertThat(locked.get("x-amz-object-lock-retain-until-date")).startsWith("2026-03-31");
        assertThat(locked.get("x-amz-server-side-encryption")).isEqualTo("AES256");
    }

    @Test
    void aSecondApplicationWritesNothing() {
        apply(FILE);
        commits = 0;

        assertThat(apply(FILE)).isEmpty();
        assertThat(commits).isZero();
    }

    @Test
    void whatNoFileHasGrantedStaysWithANote() {
        FileIdentity file = identity;
        identity = null;
        apply(FILE.replace("  site: {anonymous: read}\n", ""));
        apply(ProvisionFile.withDefaultBuckets(List.of(), "site:read"));
        identity = file;
        commits = 0;

        assertThat(apply("")).isEmpty();
        assertThat(commits).isZero();
        assertThat(apply("{users: {reader: , app: }, buckets: {photos: {owner: app}, site: }}"))
                .containsExactly(
                        "user reader: note: the key reader is not declared, and stays valid",
                        "user reader: note: the policy arn:aws:iam:::policy/read-photos is not declared, and stays attached",
                        "user app: note: the key app is not declared, and stays valid",
                        "user app: note: the capability usage is not declared, and stays",
                        "bucket photos: note: the lifecycle rule 'tmp' is not declared, and stays",
                        "bucket photos: note: the CORS rule 'web' is not declared, and stays",
                        "bucket site: note: the policy is not declared, and stays public");
        assertThat(apply("")).allMatch(line -> line.contains("note:"));
        assertThat(apply(FILE)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "{users: {reader: , app: }, buckets: {photos: {owner: app}, vault: {owner: app}, site: }}"})
    void whatLeavesTheFileIsWithdrawnAndTheDataStays(String emptier) {
        apply(FILE);
        put("/photos/a", "a photo");
        put("/site/a", "a page");
        List<String> planned = on(s3, parse(emptier)).plan().join().stream()
                .flatMap(report -> report.lines().stream())
                .toList();
        assertThat(status("", "GET", "/site/a")).isEqualTo(200);

        assertThat(apply(emptier))
                .isEqualTo(planned)
                .containsExactlyInAnyOrder(
                        "user reader: remove the key reader",
                        "user reader: detach the policy read-photos",
                        "user app: remove the key app",
                        "user app: remove the capability usage",
                        "bucket photos: remove the lifecycle rule 'tmp'",
                        "bucket photos: remove the CORS rule 'web'",
                        "bucket vault: remove what the declared policy allowed",
                        "bucket site: remove the anonymous access");

        assertThat(s3.sendAs("app", "GET", "/photos", "").code()).isEqualTo("InvalidAccessKeyId");
        assertThat(status("", "GET", "/site/a")).isEqualTo(403);
        assertThat(Stream.of("/photos?lifecycle", "/photos?cors", "/vault?policy"))
                .allMatch(target -> status("root", "GET", target) == 404);
        assertThat(read("/photos/a") + read("/site/a")).isEqualTo("a photoa page");
        assertThat(read("/vault?object-lock")).contains("GOVERNANCE");
        commits = 0;
        assertThat(apply(emptier)).isEmpty();
        assertThat(commits).isZero();
        apply(FILE);
        assertThat(status("reader", "GET", "/photos/a")).isEqualTo(200);
    }

    @Test
    void aWithdrawalKeepsDenialsInactiveKeysAndWhatOthersHaveAdded() {
        String deny = """
                {"Effect": "Deny", "Principal": "*", "Action": "s3:PutObject", "Resource": "arn:aws:s3:::site/*"}""";
        String allow = deny.replace("Deny", "Allow").replace("Put", "Get");
        apply(FILE.replace("{anonymous: read}", "{policy: {Statement: [" + deny + ", " + allow + "]}}"));
        put("/site?policy", "{\"Statement\": [%s, %s, %s]}".formatted(allow.replace("/*", "/own"), allow, deny));
        edit("app", user -> user.withKey(new User.AccessKey("own", "secret-of-own", "", true)));
        edit("reader", user -> user.withKey(new User.AccessKey("reader", "leaked-secret", "", false)));

        assertThat(apply("")).contains("user app: note: the key own is not declared, and stays valid");

        assertThat(read("/site?policy")).contains("/own", "Deny").containsOnlyOnce("Allow");
        assertThat(status("own", "GET", "/photos")).isEqualTo(200);
        assertThat(apply(FILE)).contains("user reader: note: the key reader stays inactive");
    }

    @Test
    void aLaterUserOfTheSameNameLosesNothing() {
        apply("users: {bob: {caps: {usage: read}}}");
        edit("bob", user -> user.withSetting(UserSettingNames.INCARNATION, "another bob"));

        assertThat(apply("")).noneMatch(line -> line.contains("remove"));
        assertThat(status("bob", "GET", "/admin/usage")).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({
        "/etc/s3.yaml, /etc/other.yaml, '{users: {x: }}', 200",
        "/etc/s3.yaml, /team/s3.yaml,   '{users: {x: }}', 200",
        "/etc/s3.yaml, /copy/s3.yaml,   '{users: {app: }}', 403",
        "/etc/s3.yaml, /etc/s3.yaml,    '{users: {x: }}', 403",
        "stdin,        stdin,           '{users: {x: }}', 200",
        "stdin,        stdin,           '{users: {app: }}', 403"
    })
    void onlyAVersionOfTheSameFileMissesAUser(String first, String second, String text, int expected) {
        identity = new FileIdentity(first, false);
        apply(FILE);
        identity = new FileIdentity(second, false);

        apply(text);

        assertThat(status("reader", "GET", "/vault")).isEqualTo(expected);
    }

    @Test
    void anotherFileWithdrawsOnlyByForce() {
        apply(FILE);
        identity = new FileIdentity("stdin", false);
        commits = 0;

        assertThatThrownBy(() -> apply("users: {reader: {max_buckets: 1}}"))
                .hasMessageContaining("lacks what /etc/s3.yaml has granted (user reader: remove the key reader)");
        assertThatThrownBy(() -> apply("buckets: {photos: {owner: bob}}")).hasMessageContaining("belongs to app");
        assertThat(commits).isZero();

        identity = new FileIdentity("stdin", true);
        assertThat(apply("users: {reader: }")).contains("user reader: remove the key reader");
        assertThat(status("app", "GET", "/photos")).isEqualTo(200);
    }

    @Test
    void anonymousAccessFromBeforeTheLedgerIsWithdrawn() {
        identity = null;
        apply(FILE);
        identity = new FileIdentity("/etc/s3.yaml", false);

        assertThat(apply("buckets: {site: }")).containsExactly("bucket site: remove the anonymous access");
    }

    @Test
    void anApplicationThatBreaksOffForgetsNoGrant() {
        String file =
                "{users: {u: {keys: [{access_key: u, secret_key: secret-of-u}]}}, buckets: {site: {anonymous: public}}}";
        for (int allowed = 0; allowed < 12; allowed++) {
            S3Fixture other = new S3Fixture();
            RootFixture.start(other, "root");
            Iterator<Integer> left = IntStream.range(0, allowed).iterator();
            other.slow.isFullFor = _ -> !left.hasNext() || left.next() < 0;
            assertThat(on(other, parse(file))
                            .apply(_ -> {})
                            .thenCompose(_ -> on(other, List.of()).apply(_ -> {})))
                    .isDone();
            other.slow.isFullFor = _ -> false;

            on(other, List.of()).apply(_ -> {}).join();

            assertThat(other.sendAs("u", "GET", "/", "").code()).isEqualTo("InvalidAccessKeyId");
            assertThat(other.sendAs("", "GET", "/site", "").status()).isIn(403, 404);
        }
    }

    @Test
    void aStartWithdrawsOnlyIfItHasAFile() {
        start(FILE, "root").join();

        new StartupProvisioning(
                        s3.gateway.metadata(),
                        s3.gateway.storage(),
                        s3.gateway.keys(),
                        s3.gateway.ids(),
                        s3.gateway.background(),
                        s3.reactor,
                        UserDefaults.NONE,
                        List.of(),
                        "")
                .applyWithRoot(new User.AccessKey("root", "secret-of-root", "", true))
                .join();
        assertThat(status("app", "GET", "/photos")).isEqualTo(200);

        start("", "root").join();
        assertThat(status("app", "GET", "/photos")).isEqualTo(403);
    }

    @Test
    void aRuleReplacesOnlyTheRuleWithItsId() {
        apply(FILE);
        put("/photos?lifecycle", """
                <LifecycleConfiguration>
                <Rule><ID>own</ID><Status>Enabled</Status><Prefix>x</Prefix><Expiration><Days>1</Days></Expiration></Rule>
                <Rule><Expiration><Days>7</Days></Expiration><Filter><Prefix>tmp/</Prefix></Filter>
                <ID>tmp</ID><Status>Enabled</Status></Rule></LifecycleConfiguration>""");
        assertThat(apply(FILE)).allMatch(line -> line.contains("note:"));

        apply(FILE.replace("Days: 7", "Days: 9"));

        assertThat(read("/photos?lifecycle")).contains("<ID>own<", "<Days>9<").doesNotContain("<Days>7<");
    }

    @Test
    void aCapabilityShrinksToItsDeclaredValue() {
        apply("users: {app: {caps: {users: '*'}}}");

        assertThat(apply("users: {app: {caps: {users: read}}}"))
                .containsExactly("user app: set the capability users=read");
        assertThat(user("app").settings()).containsEntry(UserSettingNames.CAPABILITY + "users", "read");
    }

    @Test
    void aNewBucketFollowsTheAccessRulesOfItsOwnerUnlessItHasAPolicy() {
        edit(User.FIRST, root -> root.withSetting(UserSettingNames.MINIO_NAME, User.FIRST));
        apply(FILE);
        apply("""
                buckets:
                  plain: {}
                  closed:
                    policy: {Statement: {Effect: Deny, Principal: "*", Action: "s3:*", Resource: "arn:aws:s3:::closed/*"}}
                users: {app: {keys: [{access_key: app, secret_key: {env: SECRET}}], policies: [readwrite]}}""");

        assertThat(s3.sendAs("app", "PUT", "/plain/a", "", "x-amz-acl", "public-read")
                        .status())
                .isEqualTo(200);
        assertThat(read("/plain/a?acl")).contains("FULL_CONTROL").doesNotContain("AllUsers");
        assertThat(status("app", "PUT", "/closed/a")).isEqualTo(403);
    }

    @Test
    void aDenyThatDeniesNothingIsRefusedUnlessItIsStored() {
        String idle = """
                {"Statement": [{"Effect": "Deny", "Principal": "*", "Action": "s3:GetObject", \
                "Resource": "arn:aws:s3:::old"}]}""";
        String file = "buckets: {old: {policy: " + idle + "}}";
        assertThatThrownBy(() -> apply(file))
                .hasMessageContaining("s3.yaml:1: ")
                .hasMessageContaining("deny nothing");
        assertThat(commits).isZero();

        put("/old", "");
        BucketRegistry buckets = s3.gateway.buckets();
        buckets.each(bucket -> buckets.update(
                        bucket, now -> BucketPolicy.with(now, idle, AccessRules.S3, PrincipalBindings.NONE, false)))
                .join();
        assertThat(apply(file)).isEmpty();
    }

    @Test
    void anImportedPolicyKeepsItsRulesUntilOneIsDeclared() {
        edit(User.FIRST, root -> root.withSetting(UserSettingNames.MINIO_NAME, User.FIRST));
        put("/old", "");
        String imported = """
                {"ID": "x", "Statement": [{"Effect": "Allow", "Principal": "*", "Resource": "arn:aws:s3:::old",
                "Action": ["s3:ListenBucketNotification", "s3:ListBucket"]}]}""";
        BucketRegistry buckets = s3.gateway.buckets();
        buckets.each(bucket -> buckets.update(
                        bucket,
                        now -> BucketPolicy.with(now, imported, AccessRules.MINIO, PrincipalBindings.NONE, false)))
                .join();

        assertThat(apply("buckets: {old: {anonymous: read}}"))
                .containsExactly("bucket old: set the anonymous access to read");
        assertThat(status("", "GET", "/old")).isEqualTo(200);
        apply(FILE);
        apply("""
                buckets:
                  old:
                    policy: {Statement: {Effect: Deny, Principal: "*", Action: "s3:*", Resource: "arn:aws:s3:::old/*"}}
                users: {app: {keys: [{access_key: app, secret_key: {env: SECRET}}], policies: [readwrite]}}""");
        assertThat(status("app", "GET", "/old")).isEqualTo(200);
        assertThat(status("app", "PUT", "/old/a")).isEqualTo(403);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "buckets: {old: {}}"})
    void aDenyStillStopsUsersWhenTheGrantsBesideItAreWithdrawn(String next) {
        edit(User.FIRST, root -> root.withSetting(UserSettingNames.MINIO_NAME, User.FIRST));
        put("/old", "");
        String users = "users: {app: {keys: [{access_key: app, secret_key: {env: SECRET}}], policies: [readwrite]}}\n";
        apply(users + """
                buckets:
                  old:
                    anonymous: read
                    policy: {Statement: {Effect: Deny, Principal: "*", Action: "s3:PutObject", Resource: "arn:aws:s3:::old/*"}}
                """);
        assertThat(status("app", "PUT", "/old/a")).isEqualTo(403);

        assertThat(apply(users + next)).contains("bucket old: remove the anonymous access");

        assertThat(status("app", "GET", "/old")).isEqualTo(200);
        assertThat(status("app", "PUT", "/old/a")).isEqualTo(403);
    }

    @Test
    void aRotatedSecretReplacesTheOldOne() {
        apply(FILE);
        secret = "the-next-secret";

        assertThat(apply(FILE)).containsExactly("user app: change the secret of the key app");
        assertThat(s3.sendAs("app", "GET", "/photos", "").code()).isEqualTo("SignatureDoesNotMatch");
        s3.secrets.put("app", secret);
        assertThat(status("app", "GET", "/photos")).isEqualTo(200);
    }

    @Test
    void whatAnAdministratorHasRevokedStaysRevoked() {
        apply(FILE);
        edit("reader", user -> user.withSuspended(true));
        edit("app", user -> user.withKey(new User.AccessKey("app", "leaked-secret", "sub", false)));

        assertThat(apply(FILE.replace("  reader:\n", "  reader:\n    suspended: false\n")))
                .contains("user reader: note: stays suspended", "user app: note: the key app stays inactive");
        assertThat(s3.sendAs("reader", "GET", "/vault", "").code()).isEqualTo("UserSuspended");
        assertThat(user("app").keys()).containsExactly(new User.AccessKey("app", secret, "sub", false));
    }

    @Test
    void aFileCanSuspendAUserAndDeactivateAKey() {
        apply(FILE);

        apply(FILE.replace("  reader:\n", "  reader:\n    suspended: true\n")
                .replace("SECRET}", "SECRET}, active: false"));

        assertThat(s3.sendAs("reader", "GET", "/vault", "").code()).isEqualTo("UserSuspended");
        assertThat(user("reader").settings()).containsKey(UserSettingNames.SESSION_EPOCH);
        assertThat(s3.sendAs("app", "GET", "/photos", "").code()).isEqualTo("InvalidAccessKeyId");
    }

    @Test
    void aPolicyCanChangeMoreOftenThanItHasVersions() {
        apply(FILE);
        put("/photos/7", "");
        for (int i = 1; i <= 7; i++) {
            assertThat(apply(FILE.replace("photos/*", "photos/" + i)))
                    .containsExactly("policy read-photos: set the document");
            assertThat(status("reader", "GET", "/photos/7")).isEqualTo(i == 7 ? 200 : 403);
        }
    }

    @Test
    void onlyADeclaredUserWhoIsCreatedAgainGetsTheGrantsOfItsName() {
        String file = FILE.replace(
                "\"arn:aws:iam:::user/reader\"", "[\"arn:aws:iam:::user/reader\", \"arn:aws:iam:::user/bob\"]");
        apply(file);
        s3.gateway.users().replace(user("reader"), null).join();
        edit("bob", user -> user.withSetting(UserSettingNames.INCARNATION, "another bob"));

        assertThat(apply(file)).contains("user reader: create", "bucket vault: set the policy");
        assertThat(status("reader", "GET", "/vault")).isEqualTo(200);
        assertThat(status("bob", "GET", "/vault")).isEqualTo(403);
        assertThat(apply(file)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "none, 403, 403, 403",
        "read, 200, 403, 403",
        "download, 200, 200, 403",
        "upload, 403, 403, 200",
        "public, 200, 200, 200"
    })
    void anonymousAccessLeavesTheOtherStatementsAlone(String level, int get, int list, int put) {
        put("/site", "");
        put("/site/a", "");
        put("/site/private", "");
        put("/site?policy", """
                {"Statement": {"Effect": "Deny", "Principal": "*", "Action": "s3:GetObject",
                "Resource": "arn:aws:s3:::site/private"}}""");
        apply("buckets: {site: {anonymous: public}}");

        apply("buckets: {site: {anonymous: " + level + "}}");

        assertThat(List.of(status("", "GET", "/site/a"), status("", "GET", "/site"), status("", "PUT", "/site/b")))
                .containsExactly(get, list, put);
        assertThat(status("", "GET", "/site/private")).isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            buckets: {photos: {owner: bob}}                   | the bucket photos belongs to app, not to bob
            buckets: {photos: }                               | the bucket photos belongs to app, not to admin
            buckets: {fresh: {owner: nobody}}                 | no user nobody
            users: {x: {keys: [{access_key: bob, secret_key: long-enough}]}}  | the access key bob belongs to the user bob
            users: {x: {keys: [{access_key: root, secret_key: long-enough}]}} | belongs to the user admin
            users: {x: {email: app@example.com}}              | belongs to the user app
            users: {x: {policies: [read-fotos]}}              | there is no policy read-fotos
            buckets: {vault: {owner: app, object_lock: false}}                       | cannot be switched off
            buckets: {vault: {owner: app, object_lock: {Mode: COMPLIANCE, Days: 29}}} | stronger default retention
            buckets: {vault: {owner: app, versioning: suspended}}                    | must keep its versions
            buckets: {fresh: {object_lock: true, versioning: suspended}}             | must keep its versions
            buckets: {fresh: {encryption: {SSEAlgorithm: "aws:kms"}}}                | no default key
            buckets: {closed: {anonymous: read}}              | public access block
            buckets: {fresh: {lifecycle: [{ID: a, Status: Enabled, Filter: {}, Transitions: [{Days: 1, StorageClass: ICE}]}]}} | storage class
            """)
    void aConflictWithTheStoredStateAppliesNothing(String line, String message) {
        apply(FILE);
        put("/closed", "");
        put("/closed?publicAccessBlock", """
                <PublicAccessBlockConfiguration><BlockPublicPolicy>true</BlockPublicPolicy>
                </PublicAccessBlockConfiguration>""");
        commits = 0;

        assertThatThrownBy(() -> apply("""
                        policies:
                          first: {Statement: {Effect: Allow, Action: "s3:*", Resource: "*"}}
                        """ + line))
                .cause()
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("s3.yaml:3: ")
                .hasMessageContaining(message);
        assertThat(commits).isZero();
    }

    @Test
    void aDefaultRetentionOnlyGrows() {
        apply(FILE);
        apply(FILE.replace("GOVERNANCE", "COMPLIANCE"));

        assertThat(apply(FILE.replace("{Mode: GOVERNANCE, Days: 30}", "true"))).isEmpty();
        assertThatThrownBy(() -> apply(FILE.replace("Days: 30", "Years: 1"))).hasMessageContaining("stronger");
        assertThat(read("/vault?object-lock")).contains("COMPLIANCE", "<Days>30<");
    }

    @Test
    void defaultBucketsAreOnlyCreated() {
        assertThat(status("bob", "PUT", "/bobs")).isEqualTo(200);
        List<Declared> declared =
                ProvisionFile.withDefaultBuckets(parse(FILE), " logs, pub:download;bobs:public photos:public,logs");

        apply(declared);

        assertThat(Stream.of("/logs", "/pub", "/bobs", "/photos").map(bucket -> status("", "GET", bucket)))
                .containsExactly(403, 200, 403, 403);
        assertThat(status("root", "DELETE", "/pub?policy")).isEqualTo(204);
        assertThat(apply(declared)).isEmpty();
    }

    /** The provisioning job of Bitnami's chart failed at its second run (bitnami/charts, 8928). */
    @Test
    void aBuiltInPolicyIsAttachedOnce() {
        String file = """
                users:
                  testuser: {keys: [{access_key: testuser, secret_key: testpass}], policies: [readwrite, readwrite]}
                buckets: {data: }""";
        s3.secrets.put("testuser", "testpass");

        assertThat(apply(file)).containsOnlyOnce("user testuser: attach the policy readwrite");
        assertThat(apply(file)).isEmpty();
        assertThat(status("testuser", "PUT", "/data/a")).isEqualTo(200);
    }

    /** The script of MinIO's chart broke keys with the shell's special characters (minio/minio, 15243). */
    @Test
    void keysMayHaveSpecialCharacters() {
        String access = "a@b+c=d$e'f\\g*(h)&;";
        secret = " $x `y` \"z\" \\n: #\u00e4/";
        s3.secrets.put(access, secret);

        apply("users: {u: {keys: [{access_key: '" + access.replace("'", "''") + "', secret_key: {env: S}}]}}");

        assertThat(status(access, "PUT", "/own")).isEqualTo(200);
    }

    /** MinIO's reserved bucket name stopped Bitnami's image (bitnami/bitnami-docker-minio, 16). */
    @Test
    void aBucketWithAReservedPathWorksOrGetsANote() {
        List<String> lines = apply(ProvisionFile.withDefaultBuckets(List.of(), "minio:public,admin"));

        assertThat(status("", "PUT", "/minio/a")).isEqualTo(200);
        assertThat(lines).anyMatch(line -> line.startsWith("bucket admin: note: the path /admin"));
    }

    @Test
    void gatewaysThatApplyAtOnceReachTheSameState() {
        for (int seed = 0; seed < 10; seed++) {
            Random random = new Random(seed);
            S3Fixture first = new S3Fixture();
            RootFixture.start(first, "root");
            List<S3Fixture> gateways = List.of(first, new S3Fixture(first));
            List<String> lines = new ArrayList<>();
            gateways.forEach(each -> each.slow.holdsChanges = true);
            var runs = gateways.stream()
                    .map(each -> on(each, parse(FILE)).apply(report -> lines.addAll(report.lines())))
                    .toList();
            while (gateways.stream().anyMatch(each -> each.slow.waiting() > 0)) {
                SlowStore next = gateways.get(random.nextInt(2)).slow;
                if (next.waiting() > 0) {
                    next.releaseOne();
                }
            }

            assertThat(runs).allMatch(run -> run.isDone() && !run.isCompletedExceptionally());
            assertThat(lines).as("seed %d", seed).hasSize(22).doesNotHaveDuplicates();
            assertThat(on(first, parse(FILE)).plan().join()).allMatch(report -> report.changes() == 0);
        }
    }

    @Test
    void aRepetitionCompletesAnApplicationThatBrokeOff() {
        apply(FILE);
        for (int allowed = 0, all = commits; allowed < all; allowed++) {
            S3Fixture other = new S3Fixture();
            RootFixture.start(other, "root");
            Iterator<Integer> left = IntStream.range(0, allowed).iterator();
            other.slow.isFullFor = _ -> !left.hasNext() || left.next() < 0;
            assertThat(on(other, parse(FILE)).apply(_ -> {})).isCompletedExceptionally();
            other.slow.isFullFor = _ -> false;

            on(other, parse(FILE)).apply(_ -> {}).join();

            assertThat(on(other, parse(FILE)).plan().join()).allMatch(report -> report.changes() == 0);
            assertThat(other.sendAs("reader", "GET", "/vault", "").status()).isEqualTo(200);
        }
    }

    private CompletableFuture<Void> start(String file, String rootKey) {
        return new StartupProvisioning(
                        s3.gateway.metadata(),
                        s3.gateway.storage(),
                        s3.gateway.keys(),
                        s3.gateway.ids(),
                        s3.gateway.background(),
                        s3.reactor,
                        UserDefaults.NONE,
                        parse(file),
                        "/etc/s3.yaml")
                .applyWithRoot(new User.AccessKey(rootKey, "secret-of-" + rootKey, "", true));
    }

    @Test
    void aMistakeStopsAStartBeforeTheRootGetsItsKey() {
        assertThatThrownBy(() -> start(FILE, "reader").join())
                .hasMessageContaining("s3.yaml:14: the access key reader");
        assertThat(commits).isZero();
    }

    @Test
    void aClientCannotPreventTheNextStart() {
        start(FILE, "root").join();
        assertThat(status("app", "DELETE", "/photos")).isEqualTo(204);
        assertThat(status("bob", "PUT", "/photos")).isEqualTo(200);
        secret = "the-next-secret";

        start(FILE, "root").join();

        assertThat(read("/photos?versioning")).doesNotContain("Enabled");
        assertThat(user("app").keys().getFirst().secretKey()).isEqualTo(secret);
        assertThatThrownBy(() -> apply(FILE)).hasMessageContaining("belongs to bob");
        assertThatThrownBy(
                        () -> start(FILE.replace("Days: 7", "Days: 8"), "root").join())
                .hasMessageContaining("belongs to bob");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aGatewayStartsOnAStoreThatTakesNoWritesAndCatchesUp(boolean isFull) {
        s3.slow.isFullFor = _ -> {
            if (!isFull) {
                throw new StoreException("the database is being repaired");
            }
            return true;
        };
        if (!isFull) {
            assertThatThrownBy(() -> start(FILE, "root").join()).hasMessageContaining("being repaired");
            s3.slow.isLocal = true;
        }
        start(FILE, "root").join();
        s3.reactor.advance(Duration.ofMinutes(1));
        assertThat(status("root", "GET", "/photos")).isEqualTo(404);

        s3.slow.isFullFor = _ -> false;
        s3.reactor.advance(Duration.ofMinutes(1));

        assertThat(status("app", "GET", "/photos")).isEqualTo(200);
    }
}
