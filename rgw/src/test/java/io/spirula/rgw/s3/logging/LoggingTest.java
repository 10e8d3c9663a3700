package io.spirula.rgw.s3.logging;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.operation.Authorizer;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.s3.S3Fixture.Answer;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.Quota;
import io.spirula.rgw.stream.BackgroundTasks;
import io.spirula.rgw.stream.RecordedLog;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LoggingTest {
    private final S3Fixture s3 = new S3Fixture();

    @BeforeEach
    void createBuckets() {
        s3.send("PUT", "/source");
        s3.send("PUT", "/logs");
        allow("source");
    }

    /** Sets the policy of the bucket "logs" to allow the logs of one bucket. */
    private void allow(String source) {
        String policy = "{\"Version\":\"2012-10-17\",\"Statement\":[{\"Effect\":\"Allow\",\"Principal\":"
                + "{\"Service\":\"logging.s3.amazonaws.com\"},\"Action\":\"s3:PutObject\",\"Resource\":"
                + "\"arn:aws:s3:::logs/log/\",\"Condition\":{\"ArnLike\":{\"aws:SourceArn\":\"arn:aws:s3:::" + source
                + "\"},\"StringEquals\":{\"aws:SourceAccount\":\"alice\"}}}]}";
        assertThat(s3.sendAs("alice", "PUT", "/logs?policy", policy).body()).isEmpty();
    }

    private Answer configure(String more) {
        return s3.sendAs(
                "alice",
                "PUT",
                "/source?logging",
                "<BucketLoggingStatus><LoggingEnabled><TargetBucket>logs</TargetBucket><TargetPrefix>log/</TargetPrefix>"
                        + more + "</LoggingEnabled></BucketLoggingStatus>");
    }

    private List<String> logObjects() {
        return s3.send("GET", "/logs").xml("ListBucketResult").all("Contents").stream()
                .map(c -> c.required("Key"))
                .toList();
    }

    private void rollAll(LogObjectWriter objects) {
        var rolled = objects.rollAll(s3.reactor);
        s3.reactor.runUntil(Duration.ZERO, rolled::isDone);
        rolled.join();
    }

    private String flush() {
        return s3.send("POST", "/source?logging").xml("PostBucketLoggingOutput").required("FlushedLoggingObject");
    }

    @Test
    void aLogHasARecordOfEachRequest() {
        assertThat(configure("").body()).isEmpty();
        Answer stored = s3.sendAs("alice", "PUT", "/source/a%20b", "data", "user-agent", "say \"hi\"");
        s3.now = s3.now.plusSeconds(1);
        s3.sendAs("bob", "GET", "/source/a%20b", "");
        String key = flush();
        assertThat(key).matches("log/2026-03-01-12-00-01-[0-9A-F]{16}");
        assertThat(s3.send("GET", "/logs/" + key).body().lines())
                .satisfiesExactly(
                        put -> assertThat(put)
                                .isEqualTo("alice source [01/Mar/2026:12:00:00 +0000] 192.0.2.7 alice "
                                        + stored.headers().get("x-amz-request-id")
                                        + " REST.PUT.OBJECT a%20b \"PUT /source/a%20b HTTP/1.1\" 200 - - 4 0 0 \"-\""
                                        + " \"say %22hi%22\" - - SigV4 - AuthHeader localhost - - -"),
                        get -> assertThat(get).contains(" bob ", " REST.GET.OBJECT ", " 403 AccessDenied "));
    }

    @Test
    void aRecordTellsWhetherAnAclWasNeeded() {
        configure("");
        s3.send("PUT", "/source/a");
        s3.send("PUT", "/source/a?acl", "x-amz-acl", "public-read");
        s3.sendAs("bob", "GET", "/source/a", "");
        s3.sendAs("bob", "GET", "/source/b", "");
        s3.sendAs(
                "alice",
                "PUT",
                "/source?policy",
                "{\"Version\":\"2012-10-17\",\"Statement\":[{\"Effect\":\"Allow\",\"Principal\":\"*\","
                        + "\"Action\":\"s3:GetObject\",\"Resource\":\"arn:aws:s3:::source/*\"}]}");
        s3.now = s3.now.plusSeconds(1);
        s3.sendAs("bob", "GET", "/source/a", "");
        assertThat(s3.send("GET", "/logs/" + flush()).body().lines())
                .filteredOn(line -> line.contains(" bob ") || line.contains("REST.PUT.OBJECT"))
                .extracting(line -> line.substring(line.lastIndexOf(' ') + 1))
                .containsExactlyInAnyOrder("-", "Yes", "-", "-");
    }

    @Test
    void aConfigurationHasTheTimeOfItsLastChange() {
        s3.clockError = Duration.ofDays(-30); // The time also tells which records belong to an ended log.
        configure("");
        assertThat(s3.send("GET", "/source?logging").headers().get("last-modified"))
                .isEqualTo("Sun, 01 Mar 2026 12:00:00 GMT");
    }

    @Test
    void aJournalHasRecordsOfChangesAndRefusesThemWithoutItsBucket() {
        configure("<LoggingType>Journal</LoggingType>");
        s3.sendAs("alice", "PUT", "/source/a", "data");
        s3.send("GET", "/source/a");
        s3.now = s3.now.plusSeconds(1);
        s3.sendAs("alice", "POST", "/source?delete", "<Delete><Object><Key>a</Key></Object></Delete>");
        assertThat(s3.send("GET", "/logs/" + flush()).body())
                .isEqualTo("alice source [01/Mar/2026:12:00:00 +0000] REST.PUT.OBJECT a 4 - "
                        + "8d777f385d3dfec8815d20f7496026dc\n"
                        + "alice source [01/Mar/2026:12:00:01 +0000] REST.POST.DELETE_MULTI_OBJECT a - - -\n");
        allow("other");
        assertThat(s3.sendAs("alice", "PUT", "/source/b", "data").code()).isEqualTo("AccessDenied");
        assertThat(s3.send("GET", "/source/b").status()).isEqualTo(404);
        s3.send("DELETE", "/logs/" + logObjects().getFirst());
        assertThat(s3.send("DELETE", "/logs").status()).isEqualTo(204);
        assertThat(s3.sendAs("alice", "PUT", "/source/b", "data").status())
                .as("a log without a bucket records nothing")
                .isEqualTo(200);
    }

    @Test
    void aJournalGetsTheRecordOfAChangeThatOutlastsIt() {
        configure("<LoggingType>Journal</LoggingType>");
        s3.slow.holdsBlobs = true;
        var upload = s3.start("alice", "PUT", "/source/late", "x".repeat(20_000));
        s3.sendAs("alice", "PUT", "/source?logging", "<BucketLoggingStatus/>");
        assertThat(upload).isNotDone();

        s3.slow.release();

        assertThat(upload.join().status()).isEqualTo(200);
        assertThat(logObjects()).hasSize(1);
        assertThat(s3.send("GET", "/logs/" + logObjects().getFirst()).body()).contains("REST.PUT.OBJECT late");
    }

    @Test
    void aChangeFlushesTheJournalThatBeganAfterTheChangeHadReadItsBucket() {
        CompletableFuture<Bytes> document = new CompletableFuture<>();
        Iterator<CompletableFuture<Bytes>> pieces = List.of(document, CompletableFuture.completedFuture(Bytes.EMPTY))
                .iterator();
        var ending = s3.start("alice", "PUT", "/source?logging", pieces::next);
        configure("<LoggingType>Journal</LoggingType>");
        s3.send("PUT", "/source/a");

        document.complete(Bytes.of("<BucketLoggingStatus/>"));
        s3.reactor.runUntil(Duration.ZERO, ending::isDone);

        assertThat(ending.join().status()).isEqualTo(200);
        assertThat(logObjects()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theRecordsOfAnEndedJournalBecomeAnObjectEvenIfTheLastFlushHasFailed(boolean endsAnotherLog) {
        configure("<LoggingType>Journal</LoggingType>");
        s3.send("PUT", "/source/a");
        s3.slow.failsPages = true;
        s3.sendAs("alice", "PUT", "/source?logging", "<BucketLoggingStatus/>");
        s3.slow.failsPages = false;
        if (endsAnotherLog) {
            s3.send("PUT", "/other");
            String policy = s3.send("GET", "/logs?policy").body();
            s3.sendAs("alice", "PUT", "/other?policy", policy.replace(":::logs", ":::other"));
            assertThat(s3.sendAs(
                                    "alice",
                                    "PUT",
                                    "/source?logging",
                                    "<BucketLoggingStatus><LoggingEnabled><TargetBucket>other</TargetBucket>"
                                            + "<TargetPrefix>log/</TargetPrefix></LoggingEnabled></BucketLoggingStatus>")
                            .status())
                    .isEqualTo(200);
            s3.sendAs("alice", "PUT", "/source?logging", "<BucketLoggingStatus/>");
        }
        assertThat(logObjects()).isEmpty();

        s3.now = s3.now.plus(Duration.ofMinutes(10));
        rollAll(new LogObjectWriter(
                s3.gateway.metadata(),
                s3.gateway.storage(),
                s3.gateway.keys(),
                s3.gateway.ids(),
                s3.gateway.background(),
                new Authorizer()));

        assertThat(s3.send("GET", "/logs/" + logObjects().getFirst()).body()).contains("REST.PUT.OBJECT a");
    }

    @Test
    void anEndedLogWhoseBucketIsFullDoesNotHoldUpTheNewLog() {
        s3.send("PUT", "/full");
        String policy = s3.send("GET", "/logs?policy").body();
        s3.sendAs("alice", "PUT", "/full?policy", policy.replace(":::logs", ":::full"));
        s3.sendAs(
                "alice",
                "PUT",
                "/source?logging",
                "<BucketLoggingStatus><LoggingEnabled><TargetBucket>full</TargetBucket><TargetPrefix>log/</TargetPrefix>"
                        + "<LoggingType>Journal</LoggingType></LoggingEnabled></BucketLoggingStatus>");
        s3.send("PUT", "/source/a");
        Bucket full = requireNonNull(s3.gateway.buckets().find("", "full").join());
        s3.gateway
                .buckets()
                .update(full, bucket -> bucket.withDocument(Quota.OF_BUCKET, new Quota(true, -1, 0).text()))
                .join();
        configure("<LoggingType>Journal</LoggingType>");
        s3.send("PUT", "/source/b");

        s3.now = s3.now.plus(Duration.ofMinutes(10));
        rollAll(new LogObjectWriter(
                s3.gateway.metadata(),
                s3.gateway.storage(),
                s3.gateway.keys(),
                s3.gateway.ids(),
                s3.gateway.background(),
                new Authorizer()));

        assertThat(logObjects()).hasSize(1);
    }

    private void setQuotaOfLogs(long objects) {
        Bucket logs = requireNonNull(s3.gateway.buckets().find("", "logs").join());
        s3.gateway
                .buckets()
                .update(logs, bucket -> bucket.withDocument(Quota.OF_BUCKET, new Quota(true, -1, objects).text()))
                .join();
    }

    private Answer logToOther(int rollSeconds) {
        return s3.sendAs(
                "alice",
                "PUT",
                "/source?logging",
                "<BucketLoggingStatus><LoggingEnabled><TargetBucket>other</TargetBucket><TargetPrefix>log/</TargetPrefix>"
                        + "<ObjectRollTime>" + rollSeconds
                        + "</ObjectRollTime></LoggingEnabled></BucketLoggingStatus>");
    }

    @Test
    void aChangeIsRefusedWhileItWouldStrandTheRecordsOfAnEndedLog() {
        s3.send("PUT", "/other");
        String policy = s3.send("GET", "/logs?policy").body();
        s3.sendAs("alice", "PUT", "/other?policy", policy.replace(":::logs", ":::other"));
        configure("<LoggingType>Journal</LoggingType>");
        setQuotaOfLogs(0);
        s3.send("PUT", "/source/a");
        assertThat(s3.send("POST", "/source?logging").status()).isEqualTo(403);
        s3.send("PUT", "/source/b");
        for (int change = 1; change <= 8; change++) {
            assertThat(logToOther(change).status()).isEqualTo(200);
        }

        assertThat(logToOther(9).body()).contains("OperationAborted", "'logs'");
        assertThat(s3.send("GET", "/source?logging").body()).contains("<ObjectRollTime>8<");

        setQuotaOfLogs(-1);
        assertThat(logToOther(9).status()).isEqualTo(200);
        assertThat(logObjects()).hasSize(2);
        assertThat(logToOther(10).status()).isEqualTo(200);
    }

    @Test
    void objectsCanBeDeletedWithoutTheirJournal() {
        configure("<LoggingType>Journal</LoggingType>");
        s3.sendAs("alice", "PUT", "/source/a", "data");
        s3.sendAs("alice", "PUT", "/source/b", "data");
        allow("other");
        assertThat(s3.send("DELETE", "/source/a").status()).isEqualTo(204);
        s3.sendAs("alice", "POST", "/source?delete", "<Delete><Object><Key>b</Key></Object></Delete>");
        assertThat(s3.send("DELETE", "/source").status()).isEqualTo(204);
    }

    @Test
    void theLastRecordsBecomeAnObjectWhenTheLogEnds() {
        configure("");
        s3.sendAs("alice", "PUT", "/source/a", "data");
        Answer ended = s3.sendAs("alice", "PUT", "/source?logging", "<BucketLoggingStatus/>");
        assertThat(logObjects()).hasSize(1);
        assertThat(ended.body())
                .contains("<FlushedLoggingObject>" + logObjects().getFirst() + "<");

        configure("");
        s3.send("DELETE", "/source/a");
        allow("other");
        assertThat(s3.send("DELETE", "/source").status()).isEqualTo(204);
        assertThat(logObjects()).hasSize(2);
    }

    @Test
    void recordsBecomeAnObjectAfterTheRollTime() {
        configure("<ObjectRollTime>60</ObjectRollTime><TargetObjectKeyFormat><PartitionedPrefix>"
                + "<PartitionDateSource>EventTime</PartitionDateSource></PartitionedPrefix></TargetObjectKeyFormat>");
        s3.sendAs("alice", "PUT", "/source/a", "data");
        LogObjectWriter objects = new LogObjectWriter(
                s3.gateway.metadata(),
                s3.gateway.storage(),
                s3.gateway.keys(),
                s3.gateway.ids(),
                s3.gateway.background(),
                new Authorizer());
        s3.now = s3.now.plus(Duration.ofSeconds(59));
        rollAll(objects);
        assertThat(logObjects()).isEmpty();
        s3.now = s3.now.plus(Duration.ofSeconds(1));
        rollAll(objects);
        rollAll(objects);
        assertThat(logObjects())
                .singleElement()
                .asString()
                .startsWith("log/alice/default/source/2026/03/01/2026-03-01-12-01-00-");
    }

    @Test
    void aRecordAfterTheRollTimeBeginsTheNextObject() {
        configure("<ObjectRollTime>60</ObjectRollTime>");
        s3.sendAs("alice", "PUT", "/source/a", "data");
        s3.now = s3.now.plusSeconds(59);
        s3.sendAs("alice", "PUT", "/source/b", "data");
        assertThat(logObjects()).isEmpty();
        s3.now = s3.now.plusSeconds(1);
        s3.sendAs("alice", "PUT", "/source/c", "data");
        assertThat(s3.send("GET", "/logs/" + logObjects().getFirst()).body().lines())
                .satisfiesExactly(
                        a -> assertThat(a).contains(" a "), b -> assertThat(b).contains(" b "));
        assertThat(s3.send("GET", "/logs/" + flush()).body().lines())
                .singleElement()
                .asString()
                .contains(" c ");
    }

    @ParameterizedTest
    @CsvSource({
        "<LoggingType>None</LoggingType>, MalformedXML",
        "<ObjectRollTime>x</ObjectRollTime>, MalformedXML",
        "'', AccessDenied",
    })
    void invalidConfigurationsAreRefused(String more, String code) {
        allow("other");
        assertThat(configure(more).code()).isEqualTo(code);
        assertThat(s3.send("GET", "/source?logging").xml("BucketLoggingStatus").children())
                .isEmpty();
    }

    @Test
    void theReactorIsFreeAfterEachLogEvenIfItsBucketRefusesIt() {
        configure("");
        allow("other");

        var rolled = new LogObjectWriter(
                        s3.gateway.metadata(),
                        s3.gateway.storage(),
                        s3.gateway.keys(),
                        s3.gateway.ids(),
                        s3.gateway.background(),
                        new Authorizer())
                .rollAll(s3.reactor);

        assertThat(rolled).isNotDone();
        s3.reactor.runUntil(Duration.ZERO, rolled::isDone);
    }

    @Test
    void aLogWithoutABucketIsReportedOnce() {
        configure("<ObjectRollTime>60</ObjectRollTime>");
        s3.send("DELETE", "/logs");
        var log = new RecordedLog(BackgroundTasks.class);
        try (log) {
            LogObjectWriter objects = new LogObjectWriter(
                    s3.gateway.metadata(),
                    s3.gateway.storage(),
                    s3.gateway.keys(),
                    s3.gateway.ids(),
                    s3.gateway.background(),
                    new Authorizer());
            rollAll(objects);
            rollAll(objects);
            s3.send("PUT", "/logs");
            allow("source");
            rollAll(objects);
            rollAll(objects);
        }
        assertThat(log.messages())
                .containsExactly(
                        "cannot write the log of bucket source: The logging bucket does not exist.",
                        "can write the log of bucket source again");
    }

    @Test
    void aRecordHasNoSecretsOfAUrl() {
        configure("");
        s3.send("GET", "/source/a?X-Amz-Security-Token=secret&x=1");
        assertThat(s3.send("GET", "/logs/" + flush()).body()).contains("Token=XXXX&x=1");
    }

    @Test
    void aConfigurationHasALimitedLength() {
        String rule = "<FilterRule><Name>prefix</Name><Value>" + "a".repeat(100_000) + "</Value></FilterRule>";
        assertThat(configure("<LoggingType>Journal</LoggingType><Filter><S3Key>" + rule + "</S3Key></Filter>")
                        .code())
                .isEqualTo("MaxMessageLengthExceeded");
    }

    @Test
    void requestsWaitWhileManyRecordsAreUnwritten() {
        configure("");
        s3.slow.holdsChanges = true;
        for (int i = 0; i < 32; i++) {
            assertThat(s3.start("bob", "GET", "/source/a", "")).isCompleted();
        }
        var late = s3.start("bob", "GET", "/source/a", "");

        assertThat(late).isNotDone();
        s3.slow.release();
        assertThat(late.join().status()).isEqualTo(403);
        assertThat(s3.send("GET", "/logs/" + flush()).body().lines()).hasSize(33);
    }

    @Test
    void recordsAndTheirKeysAreShort() {
        configure("");
        s3.send("GET", "/source/a", "user-agent", "x".repeat(50_000));
        String longer = s3.send("GET", "/source?logging").body().replace("log/", "x".repeat(2000));

        assertThat(s3.send("GET", "/logs/" + flush()).body().length()).isLessThan(5000);
        assertThat(s3.sendAs("alice", "PUT", "/source?logging", longer).code()).isEqualTo("InvalidArgument");
    }

    @Test
    void anOwnerWritesOneLogObjectAtATime() {
        configure("");
        s3.slow.holdsPages = true;
        var first = s3.start("alice", "POST", "/source?logging", "");
        var second = s3.start("alice", "POST", "/source?logging", "");

        assertThat(s3.slow.waiting()).isEqualTo(1);
        s3.slow.release();
        assertThat(List.of(first, second)).allMatch(answer -> answer.join().status() == 200);
    }

    @Test
    void aGrantToLogDeliveryAdmitsOnlyTheLogsOfTheSameOwner() {
        s3.send("DELETE", "/logs?policy");
        s3.send("PUT", "/logs?acl", "x-amz-acl", "log-delivery-write");
        assertThat(configure("").status()).isEqualTo(200);
        String toLogs = s3.send("GET", "/source?logging").body();
        s3.sendAs("bob", "PUT", "/other", "");

        assertThat(s3.sendAs("bob", "PUT", "/other?logging", toLogs).code()).isEqualTo("AccessDenied");

        String policy = """
                {"Statement": {"Effect": "Allow", "Principal": {"Service": "logging.s3.amazonaws.com"},
                  "Action": "s3:PutObject", "Resource": "arn:aws:s3:::logs/*",
                  "Condition": {"StringEquals": {"aws:SourceAccount": "bob"}}}}""";
        s3.sendAs("alice", "PUT", "/logs?policy", policy);
        assertThat(s3.sendAs("bob", "PUT", "/other?logging", toLogs).status()).isEqualTo(200);
    }

    @Test
    void logObjectsGetTheEncryptionThatTheirBucketWasGivenLater() {
        configure("");
        String rule = "<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>"
                + "AES256</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule>"
                + "</ServerSideEncryptionConfiguration>";
        assertThat(s3.sendAs("alice", "PUT", "/logs?encryption", rule).status()).isEqualTo(200);
        s3.send("PUT", "/source/a");

        Answer log = s3.send("GET", "/logs/" + flush());

        assertThat(log.headers().get("x-amz-server-side-encryption")).isEqualTo("AES256");
        assertThat(log.body()).contains("REST.PUT.OBJECT");
    }

    @Test
    void logObjectsGetTheDefaultRetentionOfTheirBucket() {
        s3.send("DELETE", "/logs");
        s3.send("PUT", "/logs", "x-amz-bucket-object-lock-enabled", "true");
        String rule = "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention>"
                + "<Mode>COMPLIANCE</Mode><Days>1</Days></DefaultRetention></Rule></ObjectLockConfiguration>";
        assertThat(s3.sendAs("alice", "PUT", "/logs?object-lock", rule).status())
                .isEqualTo(200);
        allow("source");
        configure("");
        String log = "/logs/" + flush();
        String version = log + "?versionId=" + s3.send("HEAD", log).headers().get("x-amz-version-id");

        assertThat(s3.send("DELETE", version).status()).isEqualTo(403);
        s3.now = s3.now.plus(Duration.ofDays(2));
        assertThat(s3.send("DELETE", version).status()).isEqualTo(204);
    }

    @Test
    void aChangedLogWritesNothingToTheNextOwnerOfItsBucketsName() {
        configure("");
        assertThat(s3.send("DELETE", "/logs").status()).isEqualTo(204);
        s3.sendAs("bob", "PUT", "/logs", "");
        s3.send("PUT", "/other");
        String policy = """
                {"Statement": [{"Effect": "Allow", "Principal": {"Service": "logging.s3.amazonaws.com"},
                 "Action": "s3:PutObject", "Resource": "arn:aws:s3:::other/*"}]}
                """;
        s3.sendAs("alice", "PUT", "/other?policy", policy);
        String moved = "<BucketLoggingStatus><LoggingEnabled><TargetBucket>other</TargetBucket>"
                + "<TargetPrefix>log/</TargetPrefix></LoggingEnabled></BucketLoggingStatus>";

        assertThat(s3.sendAs("alice", "PUT", "/source?logging", moved).status()).isEqualTo(200);

        assertThat(s3.sendAs("bob", "GET", "/logs", "").xml("ListBucketResult").all("Contents"))
                .isEmpty();
    }
}
