package io.spirula.it.dashboard;

import static io.spirula.rgw.console.ConsoleClient.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.rgw.console.ConsoleClient;
import io.spirula.rgw.console.ConsoleGateway;
import io.spirula.rgw.replication.ReplicationTarget;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.zone.SyncBacklog;
import io.spirula.rgw.zone.SyncStatus;
import io.spirula.rgw.zone.ZoneConfigStore;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Operates the S3 pages of a gateway's console in Chromium, by keyboard, and checks the results through the APIs. */
@SystemTest
@Tag(Tier.Nightly.BROWSER)
class ObjectConsoleTest {
    private static final String FILES = "input[type=file][multiple]";
    private static final String CONFIRMATION = "Type the name to confirm";

    @TempDir
    static Path directory;

    private static ConsoleGateway gateway;
    private static ConsoleClient root;
    private static Browser browser;
    private static ConsoleUser user;

    @BeforeAll
    static void start() throws Exception {
        browser = Browser.start(directory.resolve("profile"), ConsoleUser.WIDTH, ConsoleUser.HEIGHT);
        browser.call(
                "Browser.setDownloadBehavior",
                Map.of(
                        "behavior",
                        "allow",
                        "downloadPath",
                        directory.resolve("downloads").toString()));
        gateway = new ConsoleGateway(null);
        gateway.storage().storage().limitPuts(8 << 20); // Larger objects then take the paths of those above 5 GiB.
        root = new ConsoleClient(HttpClient.newHttpClient(), gateway.url(), "")
                .logIn(ConsoleGateway.ACCESS_KEY, ConsoleGateway.SECRET_KEY);
        user = new ConsoleUser(browser);
        browser.go(gateway.url());
        user.logIn(ConsoleGateway.ACCESS_KEY, ConsoleGateway.SECRET_KEY);
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
            gateway.close();
            root.http().shutdownNow();
        }
    }

    @Test
    void anAdministratorCreatesAUserABucketAndAKey() {
        user.open("/s3-users");
        form("Create user", "Create", "ID", "anna", "Full name", "Anna Schmidt");
        user.submit("Close");
        user.awaitText("Anna Schmidt");
        user.inspect("s3-users");
        user.open("/buckets");
        form("Create bucket", "Create", "Name", "annas", "Owner", "anna");
        user.awaitText("annas");
        user.inspect("s3-buckets");
        user.open("/s3-users/anna");
        form("Create key", "Create");
        String key = shown("Access key");
        ConsoleClient anna = root.logIn(key, shown("Secret key"));
        user.inspect("s3-key");
        user.submit("Close");
        ok(anna.s3("PUT", "annas", "k", "", "data"));
        form("Total quota", "Save", "Size", "10 GiB");
        user.awaitText("10 GiB");
        form("Add inline policy", "Save", "Name", "read-reports");
        user.awaitText("read-reports");
        form("Edit", "Save", "Email", "anna@example.org");
        user.awaitText("anna@example.org");
        user.inspect("s3-user");
        form("Delete " + key, "Delete", CONFIRMATION, key);
        assertThat(anna.s3("GET", "annas", "k", "", "").statusCode()).isEqualTo(401);
        user.press("Delete annas");
        user.fill(CONFIRMATION, "annas");
        user.toggle("Delete all its objects and versions");
        user.submit("Delete");
        user.awaitText("There are no buckets");
        form("Delete", "Delete", CONFIRMATION, "anna");
        assertThat(root.admin("GET", "user", "uid=anna").statusCode()).isEqualTo(404);
        user.assertNoProblems(404, 409);
    }

    @Test
    void aBucketWithALockedObjectLosesNoneOfTheOthers() {
        ok(root.s3("PUT", "vault", "", "", "", "x-amz-bucket-object-lock-enabled", "true"));
        List.of("a", "held", "z").forEach(key -> ok(root.s3("PUT", "vault", key, "", "data")));
        String hold = "<LegalHold><Status>%s</Status></LegalHold>";
        ok(root.s3("PUT", "vault", "held", "legal-hold", hold.formatted("ON")));
        user.open("/s3-users");
        user.open("/buckets");
        user.press("Delete vault");
        user.fill(CONFIRMATION, "vault");
        user.toggle("Delete all its objects and versions");
        user.submit("Delete");
        user.awaitText("Nothing was deleted, because held is locked.");
        assertThat(ok(root.s3("GET", "vault", "a", "", ""))).isEqualTo("data");

        ok(root.s3("PUT", "vault", "held", "legal-hold", hold.formatted("OFF")));
        user.press("Dismiss");
        user.press("Retry");
        user.awaitText("Finished: Delete vault");
        assertThat(root.s3("GET", "vault", "", "", "").statusCode()).isEqualTo(404);
        user.assertNoProblems(404, 409);
    }

    @Test
    void savingAPolicyDoesNotEraseAChangeOfAnotherClient() {
        ok(root.s3("PUT", "disputed", "", "", ""));
        user.open("/buckets/disputed/settings");
        user.press("Edit policy");
        user.awaitText("includes everybody without a key");
        String theirs = """
                {"Version": "2012-10-17", "Statement": [{"Sid": "Theirs", "Effect": "Deny", "Principal": "*",
                 "Action": "s3:DeleteObject", "Resource": "arn:aws:s3:::disputed/*"}]}""";
        ok(root.s3("PUT", "disputed", "", "policy", theirs));
        user.press("Save");
        user.awaitText("Somebody else has changed this policy");
        user.press("Cancel");
        assertThat(ok(root.s3("GET", "disputed", "", "policy", ""))).contains("Theirs");
        ok(root.s3("DELETE", "disputed", "", "", ""));
        user.assertNoProblems(404);
    }

    @Test
    void uploadsThatTheEndOfALoginInterruptsAreReportedAndCanBeRetried() throws IOException {
        ok(root.s3("PUT", "inbox", "", "", ""));
        user.open("/s3-users");
        user.open("/buckets");
        user.press("inbox");
        user.awaitText("This folder is empty");
        Path[] files = new Path[8];
        for (int i = 0; i < files.length; i++) {
            files[i] = file("letter" + i, "text");
        }
        browser.call("Network.clearBrowserCookies", Map.of());
        browser.selectFiles(FILES, files);
        user.awaitText("8 tasks failed. The login ended first.");
        user.logIn(ConsoleGateway.ACCESS_KEY, ConsoleGateway.SECRET_KEY);
        user.press("Dismiss");
        user.press("Retry");
        user.awaitText("Finished 8 tasks.");
        assertThat(ok(root.s3("GET", "inbox", "letter7", "", ""))).isEqualTo("text");
        ok(root.admin("DELETE", "bucket", "purge-objects=true&bucket=inbox"));
        user.assertNoProblems(401, 404);
    }

    @Test
    void anObjectIsUploadedSharedDeletedAndRestored() throws IOException {
        user.open("/buckets");
        user.press("Create bucket");
        user.fill("Name", "reports");
        user.toggle("Keep versions");
        user.submit("Create");
        user.press("reports");
        user.awaitText("This folder is empty");
        String text = "quarter,region,revenue\nQ1,north,1200\nQ1,south,950\nQ2,north,1410\nQ2,south,1020\n";
        browser.selectFiles(FILES, file("revenue.csv", text), file("README.md", "# Reports"), file("empty.log", ""));
        file("2026/q1/january.csv", text);
        browser.selectFiles("input[webkitdirectory]", directory.resolve("2026"));
        file("drafts/old/plan.txt", "plan");
        drop(directory.resolve("drafts"));
        List.of("revenue.csv", "README.md", "empty.log", "2026/", "drafts/").forEach(ObjectConsoleTest::awaitRow);
        assertThat(ok(root.s3("GET", "reports", "2026/q1/january.csv", "", ""))).isEqualTo(text);
        assertThat(ok(root.s3("GET", "reports", "drafts/old/plan.txt", "", ""))).isEqualTo("plan");
        user.inspect("s3-objects");

        form("Share revenue.csv", "Create link");
        String link = shown("Link");
        user.submit("Close");
        HttpResponse<String> shared = root.send("GET", link, "");
        assertThat(ok(shared)).isEqualTo(text);
        form("Delete revenue.csv", "Delete", CONFIRMATION, "revenue.csv");
        assertThat(root.send("GET", link, "").statusCode()).isEqualTo(404);
        user.press("Show deleted");
        user.press("Versions of revenue.csv");
        form("Restore version " + versionOf(shared), "Restore");
        user.awaitText("Q2,south");
        assertThat(ok(root.send("GET", link, ""))).isEqualTo(text);
        user.inspect("s3-object");
        user.press("Download");
        assertThat(downloaded("revenue.csv")).hasContent(text);
        user.assertNoProblems(404);
    }

    @Test
    void aLargeFileSurvivesADamagedPartAndIsRestoredInParts() throws IOException {
        createVersioned("backups");
        String data = "0123456789a".repeat(800_000);
        Path file = file("dump.txt", data);
        user.open("/buckets/backups");
        interceptSecondPart("window.stalled = true; this.abort = () => this.onloadend()");
        browser.selectFiles(FILES, file);
        browser.await("window.stalled");
        user.awaitText("8 MiB of 8.4 MiB");
        user.inspect("s3-upload");
        user.press("Cancel all");
        user.awaitNoText("dump.txt");
        assertThat(ok(root.s3("GET", "backups", "", "uploads", ""))).doesNotContain("dump.txt");

        interceptSecondPart("window.damaged = true; this.send(new Blob(['!', body.slice(1)]))");
        browser.selectFiles(FILES, file);
        awaitRow("dump.txt");
        browser.await("window.damaged");
        String version = versionOf(root.s3("HEAD", "backups", "dump.txt", "", ""));
        ok(root.s3(
                "PUT",
                "backups",
                "dump.txt",
                "tagging",
                "<Tagging><TagSet><Tag><Key>a b</Key><Value>c+d</Value></Tag></TagSet></Tagging>"));
        ok(root.s3("PUT", "backups", "dump.txt", "", "replaced"));
        user.press("dump.txt");
        form("Restore version " + version, "Restore");
        user.awaitText("8,800,000 bytes");
        user.awaitText("text/plain");
        assertThat(ok(root.s3("GET", "backups", "dump.txt", "", "")).equals(data))
                .isTrue();
        assertThat(ok(root.s3("GET", "backups", "dump.txt", "tagging", ""))).contains("a b", "c+d");
        user.assertNoProblems(400);
    }

    @Test
    void hostileNamesAndContentsDoNotRun() {
        ok(root.s3("PUT", "hostile", "", "", ""));
        String script = "<script>localStorage.ran=1</script>";
        String name = "<img src=x onerror=localStorage.ran=1>%2F+?#&.html";
        ok(root.s3(
                "PUT", "hostile", "../" + name, "", script, "Content-Type", "text/html", "x-amz-meta-a", "<b>b</b>"));
        ok(root.s3(
                "PUT",
                "hostile",
                "a.svg",
                "",
                "<svg xmlns='http://www.w3.org/2000/svg'>" + script + "</svg>",
                "Content-Type",
                "image/svg+xml"));
        byte[] gif = Base64.getDecoder().decode("R0lGODlhAQABAIAAAAAAAP///yH5BAEAAAAALAAAAAABAAEAAAIBRAA7");
        ok(root.s3("PUT", "hostile", "a.gif", "", new String(gif, StandardCharsets.ISO_8859_1)));
        user.open("/buckets/hostile");
        user.press("../");
        user.press(name);
        user.awaitText(script);
        user.awaitText("<b>b</b>");
        user.open("/buckets/hostile/object?key=a.gif");
        browser.await("document.querySelector('img.preview')?.naturalWidth === 1");
        user.open("/buckets/hostile/object?key=a.svg");
        user.awaitText(script + "</svg>");
        browser.go(gateway.url() + "api/rgw/s3?bucket=hostile&key=a.svg&query=response-content-disposition=inline");
        assertThat(downloaded("a.svg")).content().contains(script);
        assertThat(browser.evaluate("localStorage.ran ?? 'no'").asText()).isEqualTo("no");
        user.assertNoProblems();
    }

    @Test
    void aFolderIsPagedSearchedAndDeletedOnlyByItsName() {
        createVersioned("logs");
        for (int i = 100; i <= 200; i++) {
            ok(root.s3("PUT", "logs", "old/day-" + i, "", ""));
        }
        List.of("old/\1", "old/<&> ", "older").forEach(key -> ok(root.s3("PUT", "logs", key, "", "")));
        user.open("/buckets/logs?prefix=old/");
        assertThat(browser.text()).contains("day-100").doesNotContain("day-200");
        browser.evaluate("[...document.querySelectorAll('td button')].at(-1).focus()"); // Saves 400 presses of Tab.
        user.press("Next page");
        user.awaitText("day-200");
        user.fill("Search by prefix", "day-15");
        browser.press(Browser.Key.ENTER);
        browser.await("document.querySelectorAll('tbody tr').length === 10");
        user.open("/buckets/logs");
        user.press("Delete old/");
        user.press("Delete");
        user.awaitText("The name does not match");
        user.fill(CONFIRMATION, "old");
        user.toggle("Delete all versions, too");
        user.submit("Delete");
        user.awaitNoText("old/");
        assertThat(ok(root.s3("GET", "logs", "", "versions", "")))
                .containsOnlyOnce("<Key>")
                .contains("older");
        user.assertNoProblems(404); // The bucket has no object lock.
    }

    @Test
    void theSettingsOfABucketChangeAndRulesKeepWhatTheFormDoesNotShow() {
        ok(root.s3("PUT", "archive", "", "", ""));
        user.open("/buckets/archive/settings");
        form("Edit versioning", "Save");
        user.press("Edit object lock");
        user.choose("Retention of new versions", "Governance: privileged users can still delete");
        user.fill("Period", "30");
        user.submit("Enable");
        form("Edit policy", "Save");
        form("Edit quota", "Save", "Size", "2 TiB");
        List.of("governance, 30 days", "arn:aws:s3:::archive/*", "2 TiB").forEach(user::awaitText);
        user.inspect("s3-settings");

        String tag = "<Tag><Key>kind</Key><Value>draft</Value></Tag>";
        String date = "<Expiration><Date>2099-01-01T00:00:00Z</Date></Expiration>";
        ok(root.s3(
                "PUT",
                "archive",
                "",
                "lifecycle",
                "<LifecycleConfiguration><Rule><ID>drafts</ID><Status>Enabled</Status><Filter>" + tag + "</Filter>"
                        + date + "</Rule></LifecycleConfiguration>"));
        user.press("Lifecycle");
        form("Edit drafts", "Save", "Prefix", "tmp/");
        user.awaitText("prefix tmp/");
        form("Add rule", "Save", "Name", "tidy", "Days until incomplete uploads are aborted", "7");
        user.awaitText("Abort uploads after 7 days");
        assertThat(ok(root.s3("GET", "archive", "", "lifecycle", "")))
                .contains("<And><Prefix>tmp/</Prefix>" + tag, date);
        user.inspect("s3-lifecycle");

        user.open("/buckets/archive/cors");
        form("Add rule", "Save", "Origins", "https://example.org", "Methods", "GET, PUT");
        user.awaitText("https://example.org");
        user.inspect("s3-cors");
        form("Delete rule 1", "Delete", CONFIRMATION, "rule 1");
        user.awaitText("There are no rules");
        user.assertNoProblems(404);
    }

    /** Gives a policy as many versions as IAM allows, so that an edit has to remove one. */
    private static void fillWithVersions(String policy) {
        String document = """
                {"Version": "2012-10-17", "Statement": [{"Effect": "Deny", "Action": "s3:*", "Resource": "*"}]}""";
        String form = "PolicyArn=arn:aws:iam:::policy/" + policy + "&PolicyDocument=" + ConsoleClient.encode(document);
        for (int version = 2; version <= 5; version++) {
            ok(root.send("POST", "api/rgw/iam?action=CreatePolicyVersion", form));
        }
    }

    @Test
    void aManagedPolicyLetsAUserWorkInOnePrefix() throws IOException {
        root.createUser("bob");
        ok(root.s3("PUT", "homes", "", "", ""));
        user.open("/s3-policies");
        form("Create policy", "Create", "Name", "home");
        fillWithVersions("home");
        form("Edit home", "Save", "Policy", """
        {"Version": "2012-10-17", "Statement": [
          {"Effect": "Deny", "Action": "s3:ListAllMyBuckets", "Resource": "*"},
          {"Effect": "Allow", "Action": ["s3:GetObject", "s3:PutObject"],
           "Resource": "arn:aws:s3:::homes/bob/*"},
          {"Effect": "Allow", "Action": "s3:ListBucket", "Resource": "arn:aws:s3:::homes",
           "Condition": {"StringLike": {"s3:prefix": "bob/*"}}}]}""");
        user.inspect("s3-policies");
        user.open("/s3-users/bob");
        user.press("Attach policy");
        user.choose("Policy", "home");
        user.submit("Attach");
        switchTo("bob", "bob-secret");
        try {
            assertThat(user.canPress("S3 users")).isFalse();
            form("Open bucket", "Open", "Name", "homes", "Prefix", "bob/");
            user.awaitText("This folder is empty");
            browser.selectFiles(FILES, file("mine.txt", "only for Bob"));
            user.press("mine.txt");
            user.awaitText("only for Bob");
            user.press("homes");
            user.awaitText("You may not list these objects");
            browser.selectFiles(FILES, file("other.txt", ""));
            user.awaitText("Upload other.txt: Access");
        } finally {
            switchTo(ConsoleGateway.ACCESS_KEY, ConsoleGateway.SECRET_KEY);
        }
        user.open("/s3-users/bob");
        form("Detach home", "Detach");
        user.open("/s3-policies");
        form("Delete home", "Delete", CONFIRMATION, "home");
        user.awaitNoText("home");
        // A request may be in flight at the logout, and the edit first meets the limit of versions.
        user.assertNoProblems(401, 403, 409);
    }

    @Test
    void theEncryptionPageSaysWhatIsNotProtected() {
        user.open("/encryption");
        List.of("are NOT protected", "rgw_crypt_encrypt_all", "Stored secrets").forEach(user::awaitText);
        user.inspect("s3-encryption");
        user.assertNoProblems();
    }

    @Test
    void theDocumentationNeedsNoInternetAndLinksToItsSiteIfThereIsOne() {
        user.open("/buckets");
        user.press("Documentation");
        user.awaitPage("/docs");
        user.inspect("documentation");
        assertThat(browser.evaluate("""
                        Promise.all([...document.querySelectorAll('main td a')].map(a => fetch(`${a.hash.slice(2)}.md`)))
                          .then(responses => responses.filter(one => one.ok).length)""").asInt())
                .as("the index's pages, of which the console has all that it links to")
                .isGreaterThan(50)
                .isEqualTo(browser.evaluate("document.querySelectorAll('main td a').length")
                        .asInt());
        user.open("/docs/COMPATIBILITY");
        user.awaitText("Compatibility");

        browser.evaluate("import('./session.js').then(m => m.session.documentation = 'https://example.org/docs/')");
        user.open("/docs/reference/benchmarks");
        browser.await("document.querySelector('main img').naturalWidth > 0");
        browser.await("!!document.querySelector('a[href=\"https://example.org/docs/reference/benchmarks.html\"]')");
    }

    @Test
    void theSitesPageShowsTheReplication() {
        user.open("/sites");
        user.awaitText("No replication to another site");
        long now = System.currentTimeMillis();
        var bucket = new SyncBacklog.BucketBacklog("reports", 1234, now - 90_000, "");
        var backlog = new SyncBacklog(now, 1234, 5 << 20, now - 90_000, 0, List.of(bucket), List.of());
        var peer = new SyncStatus.PeerZoneSyncStatus("paris", "no answer in time", "", "", 0, 0, backlog);
        report(now, peer);
        user.open("/sites?again");
        List.of("no answer in time", "failing", "1,234", "5 MiB", "reports").forEach(user::awaitText);
        user.inspect("s3-sites");

        long old = now - Duration.ofHours(1).toMillis();
        var empty = new SyncBacklog(old, 0, 0, old, 0, List.of(), List.of());
        report(old, new SyncStatus.PeerZoneSyncStatus("paris", "", "", "", 0, 0, empty));
        user.open("/sites");
        user.awaitText("No gateway has reported since");
        assertThat(browser.text()).doesNotContain("caught up");
        user.assertNoProblems();
    }

    @Test
    void theReplicationOfABucketShowsOnItsPagesAndBesideTheSites() {
        List.of("ledger", "ledger-copy").forEach(bucket -> ok(root.s3("PUT", bucket, "", "", "")));
        List.of("sent.txt", "refused.txt").forEach(key -> ok(root.s3("PUT", "ledger", key, "", "data")));
        user.open("/buckets/ledger/replication");
        user.awaitText("The bucket is not replicated");
        var target = new ReplicationTarget(
                "offsite",
                gateway.s3Url(),
                "us-east-1",
                "copier",
                "copier's secret",
                List.of("admin"),
                "",
                false,
                false);
        gateway.storage()
                .users()
                .replace(
                        null,
                        new User("copier", "Copier")
                                .withKey(new User.AccessKey(target.accessKey(), target.secretKey(), "", true)))
                .join();
        ReplicationTarget.replace(gateway.storage().settings(), target.name(), null, target)
                .join();
        ok(root.s3("PUT", "ledger-copy", "", "policy", """
                {"Version": "2012-10-17", "Statement": [
                  {"Effect": "Allow", "Principal": {"AWS": "arn:aws:iam:::user/copier"}, "Action": "s3:*",
                   "Resource": ["arn:aws:s3:::ledger-copy", "arn:aws:s3:::ledger-copy/*"]},
                  {"Effect": "Deny", "Principal": "*", "Action": "s3:PutObject",
                   "Resource": "arn:aws:s3:::ledger-copy/refused.txt"}]}"""));
        ok(root.s3("PUT", "ledger", "", "replication", """
                <ReplicationConfiguration><Role>offsite</Role><Rule><Status>Enabled</Status>
                <Destination><Bucket>ledger-copy</Bucket></Destination></Rule></ReplicationConfiguration>"""));
        List.of("failing", "ledger-copy", "refused.txt", "AccessDenied").forEach(user::awaitText);
        user.inspect("s3-replication");
        user.press("refused.txt");
        user.awaitText("FAILED");
        user.open("/buckets/ledger/object?key=sent.txt");
        user.awaitText("COMPLETED");
        user.open("/sites");
        List.of("offsite/ledger-copy", "AccessDenied").forEach(user::awaitText);
        user.inspect("s3-replicated-buckets");
        user.open("/buckets");
        user.awaitText("The replication of 1 bucket is stopped or failing");
        user.inspect("s3-replication-warning");
        assertThat(ok(root.admin("GET", "replication", "")))
                .contains("\"count\":1")
                .doesNotContain("copier");

        ok(root.s3("DELETE", "ledger", "", "replication", ""));
        List.of("ledger", "ledger-copy")
                .forEach(bucket -> ok(root.admin("DELETE", "bucket", "purge-objects=true&bucket=" + bucket)));
        ok(root.admin("DELETE", "user", "uid=copier"));
        user.open("/sites");
        user.awaitText("No bucket is replicated");
        user.assertNoProblems(404);
    }

    private static void report(long timeMs, SyncStatus.PeerZoneSyncStatus peer) {
        new ZoneConfigStore(gateway.storage().store().table(GatewayMetadata.ROOT))
                .put(ZoneConfigStore.STATUS, new SyncStatus("a", timeMs, timeMs, new TreeMap<>(), List.of(peer)))
                .join();
    }

    @Test
    void tenantsAndNamesThatNeedEncodingWork() {
        ok(root.admin("PUT", "user", "uid=acme$eve&display-name=Eve&access-key=eve&secret-key=eve-secret"));
        user.open("/buckets");
        form("Create bucket", "Create", "Name", "music", "Owner", "acme$eve");
        user.press("Create bucket");
        user.fill("Name", "music");
        user.fill("Owner", "acme$eve");
        user.press("Create");
        user.awaitText("A bucket with this name exists");
        user.submit("Cancel");
        assertThat(root.s3("HEAD", "music", "", "", "").statusCode()).isEqualTo(404);

        String name = "a b%20+歌.txt";
        String key = "звук &%/" + name;
        ok(root.logIn("eve", "eve-secret").s3("PUT", "music", key, "", "song"));
        user.open("/s3-users/acme%24eve");
        form("Edit", "Save", "Full name", "Eve Adams");
        user.awaitText("Eve Adams");
        user.press("acme:music");
        user.press("звук &%/");
        form("Share " + name, "Create link");
        String link = shown("Link");
        user.submit("Close");
        HttpResponse<String> shared = root.send("GET", link, "");
        assertThat(ok(shared)).isEqualTo("song");
        assertThat(shared.headers().firstValue("content-disposition"))
                .contains("attachment; filename*=UTF-8''a%20b%2520%2B%E6%AD%8C.txt");
        assertThat(ok(root.s3("GET", "acme:music", key, "", ""))).isEqualTo("song");
        form("Delete " + name, "Delete", CONFIRMATION, name);
        assertThat(root.send("GET", link, "").statusCode()).isEqualTo(404);
        user.assertNoProblems(403, 404);
    }

    /** Opens a dialog, fills pairs of a label and a text, and submits it. */
    private static void form(String opener, String submit, String... fields) {
        user.press(opener);
        for (int i = 0; i < fields.length; i += 2) {
            user.fill(fields[i], fields[i + 1]);
        }
        user.submit(submit);
    }

    private static void switchTo(String accessKey, String secretKey) {
        user.open("/buckets");
        user.press("Log out");
        user.logIn(accessKey, secretKey);
    }

    /** Returns a text that a dialog offers for copying. */
    private static String shown(String label) {
        String field = "document.querySelector('dialog input[aria-label=\"" + label + "\"]')";
        browser.await("!!" + field);
        return browser.evaluate(field + ".value").asText();
    }

    private static void awaitRow(String name) {
        browser.await("document.querySelector('tbody')?.innerText.includes(" + ConsoleUser.literal(name) + ")");
    }

    private static void drop(Path path) {
        var data = Map.of("items", List.of(), "files", List.of(path.toString()), "dragOperationsMask", 1);
        for (String type : List.of("dragEnter", "dragOver", "drop")) {
            browser.call("Input.dispatchDragEvent", Map.of("type", type, "x", 700, "y", 700, "data", data));
        }
    }

    /** Runs a script once in place of the request that sends the short last part of an upload. */
    private static void interceptSecondPart(String script) {
        browser.evaluate("""
        (send => XMLHttpRequest.prototype.send = function (body) {
          if (!(body?.size < 1e6)) return send.call(this, body);
          XMLHttpRequest.prototype.send = send;
          %s;
        })(XMLHttpRequest.prototype.send)""".formatted(script));
    }

    private static void createVersioned(String bucket) {
        ok(root.s3("PUT", bucket, "", "", ""));
        ok(root.s3(
                "PUT",
                bucket,
                "",
                "versioning",
                "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"));
    }

    private static String versionOf(HttpResponse<String> response) {
        return response.headers().firstValue("x-amz-version-id").orElseThrow();
    }

    private static Path file(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    private static Path downloaded(String name) {
        Path file = directory.resolve("downloads").resolve(name);
        long end = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        while (file.toFile().length() == 0 && System.nanoTime() < end) {
            LockSupport.parkNanos(20_000_000);
        }
        return file;
    }
}
