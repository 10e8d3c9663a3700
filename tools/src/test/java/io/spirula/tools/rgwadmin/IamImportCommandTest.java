package io.spirula.tools.rgwadmin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.aws.AwsCredentials;
import io.spirula.common.aws.AwsRequestSigner;
import io.spirula.it.support.Tier;
import io.spirula.rgw.operation.Authorizer;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.UserSettingNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Imports exports that a real MinIO rarely writes. MinioIdentitiesTest compares the decisions with MinIO's. */
@Tag(Tier.CI)
class IamImportCommandTest {
    private static final String FORM = "application/x-www-form-urlencoded";

    private final TestGateway gateway = new TestGateway();
    private final Map<String, String> files = new TreeMap<>();
    private final Path zip;

    IamImportCommandTest(@TempDir Path temp) throws IOException {
        zip = temp.resolve("iam.zip");
        gateway.admin("user create --uid=admin --display-name=Root --admin --caps=user-policy=*"
                + " --access-key=root --secret=root-secret");
        gateway.layer
                .users()
                .update("admin", root -> root.withSetting(UserSettingNames.LISTS_ALL_BUCKETS, "true"))
                .join();
        List.of("groups", "svcaccts", "group_mappings", "stsuser_mappings").forEach(name -> files.put(name, ""));
        files.put("policies", "'rw':" + policy("Allow", "s3:*", "*"));
        files.put("users", user("bert"));
        files.put("user_mappings", "'bert':{'policy':'rw'}");
        send("root", "PUT /bkt");
        send("root", "PUT /bkt/key");
    }

    @AfterEach
    void close() {
        gateway.close();
    }

    private static String policy(String effect, String action, String resource) {
        return "{'Version':'2012-10-17','Statement':[{'Effect':'%s','Action':['%s'],'Resource':['arn:aws:s3:::%s']}]}"
                .formatted(effect, action, resource);
    }

    private static String user(String name) {
        return "'%s':{'secretKey':'%s-secret','status':'enabled'}".formatted(name, name);
    }

    private void serviceAccount(String parent, String more) {
        files.put(
                "svcaccts", "'svc':{'parent':'%s','secretKey':'svc-secret','status':'on',%s}".formatted(parent, more));
    }

    private String run(String options) throws IOException {
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(zip))) {
            for (Map.Entry<String, String> file : files.entrySet()) {
                out.putNextEntry(new ZipEntry("iam-assets/" + file.getKey() + ".json"));
                out.write(("{" + file.getValue().replace('\'', '"') + "}").getBytes(UTF_8));
            }
        }
        return gateway.admin(("iam import --infile=" + zip + " " + options).strip());
    }

    private int send(String key, String request) {
        String[] words = request.split(" ");
        return gateway.send(signer(key, "s3"), words[0], words[1], "", Map.of()).status();
    }

    private int call(String key, String service, String form) {
        return gateway.send(signer(key, service), "POST", "/", form, Map.of("content-type", FORM))
                .status();
    }

    private static AwsRequestSigner signer(String key, String service) {
        return new AwsRequestSigner(new AwsCredentials(key, key + "-secret"), "us-east-1", service);
    }

    @Test
    void aDryRunWritesNothingAndASecondRunChangesNothing() throws IOException {
        assertThat(run("--dry-run")).contains("user bert: create", "dry run").endsWith("= 0");
        assertThat(send("bert", "GET /bkt/key")).isEqualTo(403);
        assertThat(run("")).doesNotContain("bert-secret").endsWith("= 0");
        assertThat(send("bert", "GET /bkt/key")).isEqualTo(200);
        assertThat(run("")).endsWith("nothing to change\n= 0");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'expiration':'1970-01-01T00:00:00Z'                      | 200 | 200
            'expiration':'0001-01-01T00:00:00Z','sessionPolicy':null | 200 | 200
            'expiration':'2020-03-01T00:00:00+01:00'                 | 200 | 403
            'sessionPolicy':{'Version':'','Statement':null}          | 200 | 200
            'sessionPolicy':{'Version':'2012-10-17','Statement':[]}  | 403 | 403
            'sessionPolicy':'text'                                   | 403 | 403
            'claims':{'ldapUser':'uid=bert'}                         | 403 | 403
            'groups':['other']                                       | 403 | 403
            """)
    void aServiceAccountKeepsItsLimits(String fields, int now, int later) throws IOException {
        serviceAccount("bert", fields);
        run("");
        assertThat(send("svc", "GET /bkt/key")).isEqualTo(now);
        gateway.time = Instant.parse("2021-01-01T00:00:00Z");
        assertThat(send("svc", "GET /bkt/key")).isEqualTo(later);
    }

    @Test
    void aServiceAccountHasItsParentsNameAndCannotLeaveItsPolicy() throws IOException {
        files.put("policies", "'rw':" + policy("Allow", "s3:*", "${aws:username}-*"));
        serviceAccount("bert", "'sessionPolicy':" + policy("Allow", "s3:CreateBucket", "*"));
        run("");
        assertThat(List.of(send("svc", "PUT /bert-1"), send("svc", "PUT /svc-1"), send("svc", "GET /bert-1")))
                .containsExactly(200, 403, 403);
        assertThat(gateway.admin("bucket stats --bucket=bert-1")).contains("\"owner\": \"admin\"");
        assertThat(call("bert", "sts", "Action=AssumeRole")).isEqualTo(200);
        assertThat(call("svc", "sts", "Action=AssumeRole")).isEqualTo(403);
        assertThat(call("bert", "sns", "Action=CreateTopic&Name=t")).isEqualTo(403);
        assertThat(gateway.admin("subuser modify --uid=bert --subuser=svc --access=read"))
                .contains("would lift");
    }

    @ParameterizedTest
    @CsvSource({"key create", "user modify"})
    void aServiceAccountKeepsItsLimitsWithANewSecret(String command) throws IOException {
        serviceAccount("bert", "'sessionPolicy':" + policy("Allow", "s3:GetObject", "*"));
        files.computeIfPresent("svcaccts", (_, text) -> text.replace("svc-secret", "leaked"));
        run("");
        assertThat(gateway.admin(command + " --uid=bert --access-key=svc --secret=svc-secret"))
                .endsWith("= 0");
        assertThat(List.of(send("svc", "GET /bkt/key"), send("svc", "DELETE /bkt/key")))
                .containsExactly(200, 403);
    }

    @Test
    void aBucketWithTheRulesOfS3DecidesWhoListsItsVersions() throws IOException {
        files.put("user_mappings", "");
        run("");
        gateway.ok("PUT", "/annas", "");
        String open = policy("Allow", "s3:ListBucket", "annas").replace("'Effect'", "'Principal':'*','Effect'");
        gateway.ok("PUT", "/annas?policy", open.replace('\'', '"'));
        assertThat(List.of(send("bert", "GET /annas"), send("bert", "GET /annas?versions")))
                .containsExactly(200, 403);
    }

    @Test
    void aDenyOfAclsHoldsInABucketWithOwnershipControls() throws IOException {
        run("");
        Map<String, String> withAcls = Map.of("x-amz-object-ownership", "ObjectWriter");
        gateway.send(signer("root", "s3"), "PUT", "/acls", "", withAcls);
        String deny = policy("Deny", "s3:PutObjectAcl", "*").replace('\'', '"');
        call("root", "iam", "Action=PutUserPolicy&UserName=bert&PolicyName=p&PolicyDocument=" + deny);
        assertThat(List.of("private", "public-read"))
                .map(acl -> gateway.send(signer("bert", "s3"), "PUT", "/acls/key", "", Map.of("x-amz-acl", acl))
                        .status())
                .containsExactly(200, 403);
    }

    @Test
    void aDenyThatIsWrittenLaterIncludesVersions() throws IOException {
        run("");
        assertThat(send("bert", "GET /bkt/key?versionId=null")).isEqualTo(200);
        String deny = policy("Deny", "s3:GetObject", "*").replace('\'', '"');
        call("root", "iam", "Action=PutUserPolicy&UserName=bert&PolicyName=p&PolicyDocument=" + deny);
        assertThat(run("")).contains("nothing to change");
        assertThat(send("bert", "GET /bkt/key?versionId=null")).isEqualTo(403);
    }

    @Test
    void onlyThoseWhoManagePoliciesManageTheGroupsOfATenant() throws IOException {
        files.put("groups", "'staff':{'status':'disabled','members':['bert']}");
        run("");
        String enable = "Action=DeleteGroupPolicy&GroupName=staff&PolicyName=disabled";
        assertThat(List.of(call("bert", "iam", enable), send("bert", "GET /bkt/key")))
                .containsExactly(405, 403);
        assertThat(List.of(call("root", "iam", enable), send("bert", "GET /bkt/key")))
                .containsExactly(200, 200);
        assertThat(call("root", "iam", "Action=DeleteGroup&GroupName=staff")).isEqualTo(409);
    }

    @Test
    void aUserWithoutBucketsCreatesThemForTheRootOnlyWithAPolicy() {
        gateway.admin("user create --uid=app --display-name=App --max-buckets=-1 --access-key=app --secret=app-secret");
        assertThat(send("app", "PUT /fresh")).isEqualTo(400);
        String allow = policy("Allow", "s3:CreateBucket", "*").replace('\'', '"');
        call("root", "iam", "Action=PutUserPolicy&UserName=app&PolicyName=p&PolicyDocument=" + allow);
        assertThat(gateway.send(signer("app", "s3"), "PUT", "/fresh", "", Map.of("x-amz-acl", "public-read"))
                        .status())
                .isEqualTo(403);
        assertThat(List.of(send("app", "PUT /fresh"), send("app", "PUT /bkt"), send("app", "GET /fresh")))
                .containsExactly(200, 200, 403);
    }

    private static String forEveryone(String effect, String action, String resource) {
        return policy(effect, action, resource)
                .replace("'Effect'", "'Principal':'*','Effect'")
                .replace('\'', '"');
    }

    private void putPolicy(String bucket, String policy) {
        assertThat(gateway.send(signer("root", "s3"), "PUT", "/" + bucket + "?policy", policy, Map.of())
                        .status())
                .isEqualTo(204);
    }

    @ParameterizedTest
    @CsvSource({
        "s3:DeleteObject, fresh/*, DELETE, /fresh/key, ''",
        "s3:ListBucketVersions, fresh, GET, /fresh?versions, ''",
        "s3:GetObjectAcl, fresh/*, GET, /fresh/key?acl, ''",
        "s3:PutObjectTagging, fresh/*, PUT, /fresh/key, a=b"
    })
    void aDenyForEveryoneThatIsSentLaterStopsImportedUsers(
            String action, String resource, String method, String target, String tags) throws IOException {
        run("");
        send("root", "PUT /fresh");
        send("root", "PUT /fresh/key");
        Map<String, String> headers = tags.isEmpty() ? Map.of() : Map.of("x-amz-tagging", tags);
        putPolicy("fresh", forEveryone("Deny", action, resource));
        assertThat(gateway.send(signer("bert", "s3"), method, target, "", headers)
                        .status())
                .isEqualTo(403);
        send("root", "DELETE /fresh?policy");
        assertThat(gateway.send(signer("bert", "s3"), method, target, "", headers)
                        .status())
                .isBetween(200, 204);
    }

    @Test
    void aPolicyKeepsItsMeaningWhenTheBucketsRulesChange() throws IOException {
        run("");
        putPolicy("bkt", forEveryone("Deny", "s3:GetObject", "bkt/*"));
        for (String rules : List.of("minio", "s3")) {
            assertThat(gateway.admin("bucket access-rules --bucket=bkt --rules=" + rules))
                    .contains("\"access_rules\": \"" + rules, "\"policy_rules\": \"s3");
            assertThat(send("bert", "GET /bkt/key")).isEqualTo(403);
        }
    }

    @Test
    void aPolicyOfTheLastReleaseKeepsItsMeaningUntilItIsSentAgain() throws IOException {
        run("");
        gateway.admin("bucket access-rules --bucket=bkt --rules=minio");
        putPolicy("bkt", forEveryone("Deny", "s3:PutObject", "bkt/*"));
        String deny = forEveryone("Deny", "s3:GetObject", "bkt/*");
        BucketRegistry buckets = gateway.layer.buckets();
        buckets.each(bucket -> buckets.update(bucket, now -> now.withDocument(Authorizer.POLICY, deny)))
                .join();

        assertThat(send("bert", "GET /bkt/key")).isEqualTo(200);
        assertThat(gateway.admin("bucket access-rules --bucket=bkt --rules=s3")).contains("send it again");
        putPolicy("bkt", deny);
        assertThat(send("bert", "GET /bkt/key")).isEqualTo(403);
    }

    @Test
    void onlyTheRootsServiceAccountsGetAllRights() throws IOException {
        serviceAccount("former-root", "'groups':null");
        assertThat(run("")).contains("ERROR: service account svc: not imported").endsWith("= 1");
        assertThat(send("svc", "GET /bkt/key")).isEqualTo(403);
        serviceAccount("root", "'groups':null");
        run("");
        assertThat(List.of(send("svc", "GET /bkt/key"), send("svc", "GET /admin/user?uid=admin")))
                .containsExactly(200, 403);
    }

    @Test
    void nothingThatExistsHereIsTakenOver() throws IOException {
        String own = policy("Allow", "s3:GetObject", "none/*").replace('\'', '"');
        assertThat(call("root", "iam", "Action=CreatePolicy&PolicyName=RW&PolicyDocument=" + own))
                .isEqualTo(200);
        files.put("users", String.join(",", user("bert"), user("anna"), user("root"), user("admin"), user("t$u")));
        assertThat(run(""))
                .contains("ERROR: user anna", "ERROR: user root", "called minio-rw-", "called minio-admin-")
                .contains("called minio-t_u-")
                .endsWith("= 1");
        assertThat(List.of("bert", "anna", "root", "admin"))
                .map(key -> send(key, "GET /bkt/key"))
                .containsExactly(200, 403, 200, 403);
        assertThat(run("")).contains("nothing to change");
    }

    @Test
    void aFurtherRunTakesRightsAway() throws IOException {
        serviceAccount("bert", "'groups':null");
        run("");
        files.put("svcaccts", "");
        assertThat(run(""))
                .contains("ERROR: service account svc: the export lacks it")
                .endsWith("= 1");
        run("--remove-deleted");
        assertThat(List.of(send("svc", "GET /bkt/key"), send("bert", "GET /bkt/key")))
                .containsExactly(403, 200);
        files.put("user_mappings", "");
        run("");
        assertThat(send("bert", "GET /bkt/key")).isEqualTo(403);
        files.put("users", "");
        assertThat(run("")).contains("ERROR: user bert: the export lacks it").endsWith("= 1");
        assertThat(run("--remove-deleted")).contains("user bert: suspend");
    }

    @Test
    void aDenyBeyondIamsLimitsStillApplies() throws IOException {
        List<String> names = IntStream.range(10, 40).mapToObj(i -> "n" + i).toList();
        for (String name : names) {
            String document = name.equals("n39") ? policy("Deny", "s3:GetObject", "*") : policy("Allow", "s3:*", "*");
            files.merge("policies", "'%s':%s".formatted(name, document), (a, b) -> a + "," + b);
        }
        files.put("groups", each(names, "'%s':{'status':'enabled','members':['bert']}"));
        files.put("group_mappings", each(names, "'%1$s':{'policy':'%1$s'}"));
        assertThat(run("")).endsWith("= 0");
        assertThat(List.of(send("bert", "GET /bkt"), send("bert", "GET /bkt/key")))
                .containsExactly(200, 403);
    }

    private static String each(List<String> names, String format) {
        return names.stream().map(format::formatted).collect(Collectors.joining(","));
    }

    @Test
    void aPolicyWithoutATranslationDeniesEverything() throws IOException {
        files.merge("policies", ",'odd':{'Statement':[{'Effect':'Deny','Unless':1}]}", String::concat);
        files.put("user_mappings", "'bert':{'policy':'rw,odd,gone'},'uid=x':{'policy':'rw'}");
        assertThat(run("")).contains("ERROR: policy odd", "gone is not in the export", "uid=x: not imported");
        assertThat(send("bert", "GET /bkt/key")).isEqualTo(403);
    }

    @Test
    void aBadExportGetsOneLineAndChangesNothing() throws IOException {
        Map<String, String> problems = Map.of(
                "'g':{'a':[" + "0,".repeat(500_000) + "0]}",
                "is too large",
                "'g':" + "{'a':".repeat(100),
                "is too large",
                "'g':{'status':hunter2}",
                "is not valid JSON",
                "'g':{'status':'on'},'g':{'status':'off'}",
                "is not valid JSON",
                "'g':{'status':'paused'}",
                "has an unknown status");
        for (Map.Entry<String, String> problem : problems.entrySet()) {
            files.put("groups", problem.getKey());
            assertThat(run(""))
                    .contains("groups.json " + problem.getValue())
                    .doesNotContain("hunter2")
                    .hasLineCount(2);
        }
        files.remove("groups");
        assertThat(run("")).contains("it lacks iam-assets/groups.json").endsWith("= 1");
        Files.writeString(zip, "text");
        assertThat(gateway.admin("iam import --infile=" + zip)).contains("is no export");
        assertThat(send("bert", "GET /bkt/key")).isEqualTo(403);
    }
}
