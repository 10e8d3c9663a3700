package io.spirula.rgw.s3;

import static io.spirula.rgw.s3.RacedBucket.KEY;
import static io.spirula.rgw.s3.RacedBucket.md5;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import io.spirula.rgw.lifecycle.LifecycleWorker;
import io.spirula.rgw.storage.Versioning;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Races each request and background task of several steps with every change of its key or bucket, and with its own
 * retry. The first one is stopped before each of its store calls and body reads in turn. Meanwhile the second one runs
 * on another gateway, and a third client looks at the bucket. The model is the gateway without concurrency: all must
 * see what they see in some serial order, unless the first one fails with an error that asks for a retry.
 */
@Tag(Tier.CI)
class RequestRacesTest {
    private static final String NEW = "n".repeat(17_000);
    private static final String SOURCE = "x-amz-copy-source";
    private static final String EXPIRATION = "<Expiration><Days>1</Days></Expiration>";
    private static final Pattern FACT = Pattern.compile("<(ETag|IsLatest|DeleteMarker)>[^<]*");
    private static final Pattern LOST_RACE = Pattern.compile("OperationAborted|SlowDown|^background$");

    /** @param rule the action of the lifecycle rule that the bucket has if this one is stopped */
    record Action(String name, String rule, BiFunction<RacedBucket, S3Fixture, String> run) {
        @Override
        public String toString() {
            return name;
        }
    }

    private static final List<Action> OF_KEY = List.of(
            request("small PUT", "PUT " + KEY, "small"),
            request("large PUT", "PUT " + KEY, NEW),
            request("public PUT", "PUT " + KEY, "public", "x-amz-acl", "public-read"),
            request("PUT If-Match", "PUT " + KEY, NEW + "m", "if-match", md5(RacedBucket.OLD)),
            request("PUT If-None-Match", "PUT " + KEY, NEW + "e", "if-none-match", "*"),
            request(
                    "copy of metadata",
                    "PUT " + KEY,
                    "",
                    SOURCE,
                    KEY,
                    "x-amz-metadata-directive",
                    "REPLACE",
                    "x-amz-meta-a",
                    "b"),
            request("copy to a class", "PUT " + KEY, "", SOURCE, KEY, "x-amz-storage-class", "STANDARD_IA"),
            request("copy of a version", "PUT " + KEY, "", SOURCE, KEY + "?versionId=VERSION"),
            request("DELETE", "DELETE " + KEY, ""),
            request("DELETE If-Match", "DELETE " + KEY, "", "if-match", md5(RacedBucket.OLD)),
            request("DELETE of a version", "DELETE " + KEY + "?versionId=VERSION", ""),
            request("DeleteObjects", "POST /bkt?delete", "<Delete><Object><Key>k</Key></Object></Delete>"),
            request(
                    "tags",
                    "PUT " + KEY + "?tagging",
                    "<Tagging><TagSet><Tag><Key>a</Key><Value>b</Value></Tag></TagSet></Tagging>"),
            request("ACL", "PUT " + KEY + "?acl", "", "x-amz-acl", "public-read"),
            request("new upload", "POST " + KEY + "?uploads", ""),
            request("part", "PUT UPLOAD&partNumber=1", "other"),
            request("copy of a part", "PUT UPLOAD&partNumber=1", "", SOURCE, RacedBucket.OTHER),
            request("copy of another key", "PUT " + KEY, "", SOURCE, RacedBucket.OTHER),
            request("completion", "POST UPLOAD", completion("1")),
            request("other completion", "POST UPLOAD", completion("2")),
            request("abort", "DELETE UPLOAD", ""),
            background(
                    "garbage collection",
                    EXPIRATION,
                    s3 -> s3.gateway.storage().garbageCollector().collect(false)),
            lifecycle(EXPIRATION));

    private static final List<Action> OF_BUCKET = List.of(
            request("versioning", "PUT /bkt?versioning", RacedBucket.versioning("Enabled")),
            request("suspension", "PUT /bkt?versioning", RacedBucket.versioning("Suspended")),
            request("policy", "PUT /bkt?policy", RacedBucket.OPEN_POLICY),
            request("revocation", "DELETE /bkt?policy", ""),
            request("end of the rules", "DELETE /bkt?lifecycle", ""),
            request(
                    "block",
                    "PUT /bkt?publicAccessBlock",
                    "<PublicAccessBlockConfiguration><BlockPublicAcls>true</BlockPublicAcls>"
                            + "</PublicAccessBlockConfiguration>"),
            request(
                    "ownership",
                    "PUT /bkt?ownershipControls",
                    "<OwnershipControls><Rule>"
                            + "<ObjectOwnership>BucketOwnerEnforced</ObjectOwnership></Rule></OwnershipControls>"),
            request("encryption", "PUT /bkt?encryption", """
                    <ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>
                    <SSEAlgorithm>AES256</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule>
                    </ServerSideEncryptionConfiguration>"""),
            request("Object Lock", "PUT /bkt?object-lock", """
                    <ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention>
                    <Mode>COMPLIANCE</Mode><Days>1</Days></DefaultRetention></Rule></ObjectLockConfiguration>"""));

    private static final List<Action> ONLY_STOPPED = List.of(
            request("GET", "GET " + KEY, ""),
            request("list of objects", "GET /bkt", ""),
            request("list of versions", "GET /bkt?versions", ""),
            request("list of parts", "GET UPLOAD", ""),
            lifecycle("<Transition><Days>40</Days><StorageClass>GLACIER</StorageClass></Transition>"),
            lifecycle("<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration>"),
            lifecycle("<AbortIncompleteMultipartUpload><DaysAfterInitiation>1</DaysAfterInitiation>"
                    + "</AbortIncompleteMultipartUpload>"));

    private static String completion(String part) {
        return "<CompleteMultipartUpload><Part><PartNumber>" + part + "</PartNumber><ETag>" + md5(part)
                + "</ETag></Part></CompleteMultipartUpload>";
    }

    private static Action request(String name, String line, String body, String... headers) {
        return new Action(name, EXPIRATION, (bucket, s3) -> {
            UnaryOperator<String> filled =
                    text -> text.replace("UPLOAD", bucket.upload).replace("VERSION", bucket.versionId);
            String[] words = filled.apply(line).split(" ", 2);
            S3Fixture.Answer answer = s3.sendAs(
                    "bob",
                    words[0],
                    words[1],
                    body,
                    Stream.of(headers).map(filled).toArray(String[]::new));
            return !answer.code().isEmpty()
                    ? answer.code()
                    : answer.status() + " " + answer.headers().get("etag", "")
                            + FACT.matcher(answer.body())
                                    .results()
                                    .map(fact -> fact.group())
                                    .toList();
        });
    }

    private static Action lifecycle(String rule) {
        return background(
                rule.substring(1, rule.indexOf('>')),
                rule,
                s3 -> new LifecycleWorker(
                                s3.gateway.metadata(),
                                s3.gateway.storage(),
                                s3.gateway.ids(),
                                s3.gateway.background(),
                                Duration.ofDays(1))
                        .processAll());
    }

    /** A background task may leave its work to its next pass. */
    private static Action background(String name, String rule, Function<S3Fixture, CompletableFuture<?>> task) {
        return new Action(
                name,
                rule,
                (bucket, s3) -> task.apply(s3).thenApply(_ -> "background").join());
    }

    /** The answers of both actions, the state right after the second one, and the state at the end. */
    private record Outcome(String first, String second, List<String> seen, List<String> end) {}

    /** One run of two actions. */
    private static final class Race {
        final RacedBucket bucket;
        final Action second;
        String answer = "";
        List<String> seen = List.of();
        int calls;
        boolean wasCommitting;

        Race(RacedBucket start, Action second) {
            bucket = new RacedBucket(start);
            this.second = second;
        }

        void runSecond() {
            answer = second.run.apply(bucket, bucket.second);
            seen = bucket.state();
        }

        /** @param step the call of the first action before which the second one runs; -1 to run it before all */
        Outcome run(Action first, int step) {
            if (step < 0) {
                runSecond();
            }
            bucket.first.slow.beforeCall = commits -> {
                if (calls++ == step) {
                    wasCommitting = commits;
                    runSecond();
                }
            };
            String result = first.run.apply(bucket, bucket.first);
            if (calls <= step) {
                runSecond();
            }
            bucket.second.gateway.storage().garbageCollector().collect(true).join();
            return new Outcome(result, answer, seen, bucket.state());
        }
    }

    static Stream<Arguments> stopped() {
        return Stream.of(OF_KEY, OF_BUCKET, ONLY_STOPPED)
                .flatMap(List::stream)
                .flatMap(action -> Stream.of(Versioning.values()).map(versioning -> Arguments.of(action, versioning)));
    }

    @ParameterizedTest
    @MethodSource("stopped")
    void eachRaceEndsLikeASerialOrder(Action first, Versioning versioning) {
        RacedBucket start = new RacedBucket(versioning, first.rule);
        OF_BUCKET.forEach(second -> race(first, second, start));
        if (!OF_BUCKET.contains(first)) { // A change of the bucket reads nothing of the key.
            OF_KEY.forEach(second -> race(first, second, start));
        }
    }

    /** The deletion takes several requests, so the stopped one may miss the key, the upload or the bucket. */
    @ParameterizedTest
    @MethodSource("stopped")
    void nothingReachesANewBucketOfTheSameName(Action first, Versioning versioning) {
        RacedBucket start = new RacedBucket(versioning, first.rule);
        Action renewal = new Action("renewal", EXPIRATION, (bucket, _) -> bucket.deleteAndCreateAgain());
        Race alone = new Race(start, renewal);
        Outcome serial = alone.run(first, Integer.MAX_VALUE);
        for (int step = 0; step < alone.calls; step++) {
            Outcome outcome = new Race(start, renewal).run(first, step);
            assertThat(outcome.end).as("%s at step %d", first, step).isEqualTo(serial.end);
            if (!outcome.first.matches("NoSuch.*|AccessDenied|PreconditionFailed|OperationAborted|SlowDown")
                    && first.name.matches(".*PUT.*|copy.*|.*completion")) {
                assertThat(outcome).as("%s at step %d", first, step).isEqualTo(serial);
            }
        }
    }

    private static void race(Action first, Action second, RacedBucket start) {
        Race alone = new Race(start, second);
        Outcome before = alone.run(first, Integer.MAX_VALUE);
        Outcome after = new Race(start, second).run(first, -1);
        assertThat(before.first)
                .as("%s alone", first)
                .matches("(20|InvalidBucketState|PreconditionFailed|background).*");
        for (int step = 0; step < alone.calls; step++) {
            Race race = new Race(start, second);
            Outcome outcome = race.run(first, step);
            List<Outcome> serial = new ArrayList<>(List.of(before, after));
            if (LOST_RACE.matcher(outcome.first).find()) {
                serial.add(new Outcome(outcome.first, after.second, after.seen, after.seen));
            }
            if (race.wasCommitting && OF_BUCKET.contains(second) && !OF_BUCKET.contains(first)) {
                // The settings are in another table than the key, so they cannot stop a commit that has been sent.
                serial.add(new Outcome(before.first, before.second, after.seen, before.end));
            }
            assertThat(outcome)
                    .as("%s, with %s at step %d", first, second, step)
                    .isIn(serial);
        }
    }
}
