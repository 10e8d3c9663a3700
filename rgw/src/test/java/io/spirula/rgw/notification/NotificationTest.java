package io.spirula.rgw.notification;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.lifecycle.LifecycleWorker;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.s3.S3Fixture.Answer;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.NewObjectMetadata;
import io.spirula.rgw.storage.NotificationEventCause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NotificationTest {
    private static final String ARN = "arn:aws:sns:default::events";

    private final S3Fixture s3 = new S3Fixture();
    private final List<JsonNode> received = new ArrayList<>();
    private boolean available = true;
    private final NotificationEventQueue queue = newGateway();

    /** Starts to send events like a gateway that has nothing in memory. */
    private NotificationEventQueue newGateway() {
        NotificationEventQueue events = new NotificationEventQueue(
                s3.gateway.metadata(),
                s3.gateway.storage(),
                s3.gateway.ids(),
                s3.gateway.background(),
                (topic, key, document) -> receive(document));
        s3.gateway.storage().observe(events);
        return events;
    }

    private CompletableFuture<Void> receive(Bytes document) {
        if (!available) {
            return CompletableFuture.failedFuture(new IllegalStateException("the endpoint is down"));
        }
        try {
            received.add(
                    new ObjectMapper().readTree(document.utf8()).path("Records").path(0));
        } catch (JsonProcessingException e) {
            throw new AssertionError(e);
        }
        return CompletableFuture.completedFuture(null);
    }

    @BeforeEach
    void createTopic() {
        s3.send("PUT", "/bkt");
        assertThat(topic("alice", "CreateTopic", "Name=events", endpoint("http://events.example/"))
                        .body())
                .contains(ARN);
    }

    private static String endpoint(String url) {
        return "Attributes.entry.1.key=push-endpoint&Attributes.entry.1.value=" + UriEncoding.encode(url);
    }

    private Answer topic(String user, String action, String... parameters) {
        return s3.sendAs(user, "POST", "/", "Action=" + action + "&" + String.join("&", parameters));
    }

    /** Returns the code of an error of SNS. */
    private static String code(Answer answer) {
        return requireNonNull(answer.xml("ErrorResponse").child("Error")).required("Code");
    }

    private Answer configure(String user, String rule) {
        return s3.sendAs(
                user,
                "PUT",
                "/bkt?notification",
                "<NotificationConfiguration><TopicConfiguration><Id>n</Id><Topic>" + ARN + "</Topic>" + rule
                        + "</TopicConfiguration></NotificationConfiguration>");
    }

    private List<String> events() {
        return received.stream()
                .map(e -> e.path("eventName").asText() + " "
                        + e.path("s3").path("object").path("key").asText())
                .toList();
    }

    @Test
    void aTopicGetsTheEventsThatItsRuleSelects() {
        configure(
                "alice",
                "<Event>s3:ObjectCreated:*</Event><Event>s3:ObjectRemoved:Delete</Event>"
                        + "<Filter><S3Key><FilterRule><Name>suffix</Name><Value>.jpg</Value></FilterRule></S3Key></Filter>");
        Answer stored = s3.sendAs("alice", "PUT", "/bkt/a%20b.jpg", "data", "x-amz-meta-m", "v");
        s3.sendAs("alice", "PUT", "/bkt/a.txt", "data");
        s3.send("PUT", "/bkt/c.jpg", "x-amz-copy-source", "/bkt/a.txt");
        s3.sendAs("alice", "PUT", "/bkt/c.jpg?tagging", "<Tagging><TagSet/></Tagging>");
        s3.send("DELETE", "/bkt/c.jpg");
        assertThat(events())
                .containsExactly("ObjectCreated:Put a+b.jpg", "ObjectCreated:Copy c.jpg", "ObjectRemoved:Delete c.jpg");
        JsonNode first = received.getFirst();
        assertThat(first.path("eventTime").asText()).isEqualTo("2026-03-01T12:00:00.000Z");
        assertThat(first.path("userIdentity").path("principalId").asText()).isEqualTo("alice");
        assertThat(first.path("requestParameters").path("sourceIPAddress").asText())
                .isEqualTo("192.0.2.7");
        assertThat(first.path("responseElements").path("x-amz-request-id").asText())
                .isEqualTo(stored.headers().get("x-amz-request-id"));
        assertThat(first.path("s3").path("configurationId").asText()).isEqualTo("n");
        assertThat(first.path("s3").path("object").path("size").asInt()).isEqualTo(4);
        assertThat(first.path("s3")
                        .path("object")
                        .path("metadata")
                        .path(0)
                        .path("val")
                        .asText())
                .isEqualTo("v");
    }

    @Test
    void eventsOfOneObjectSortBySequencer() {
        configure("alice", "");
        s3.sendAs("alice", "PUT", "/bkt/a", "1");
        s3.sendAs("alice", "PUT", "/bkt/a", "2");
        s3.now = s3.now.plusSeconds(1);
        s3.send("DELETE", "/bkt/a");
        assertThat(received)
                .extracting(e -> e.path("s3").path("object").path("sequencer").asText())
                .hasSize(3)
                .isSorted()
                .doesNotHaveDuplicates();
    }

    @Test
    void eventsStayStoredUntilTheEndpointAcceptsThem() {
        configure("alice", "");
        available = false;
        s3.sendAs("alice", "PUT", "/bkt/a", "data");
        NotificationEventQueue other = newGateway();
        available = true;
        other.retry().join();
        assertThat(received).as("the first gateway may still be sending").isEmpty();
        s3.now = s3.now.plus(Duration.ofMinutes(2));
        other.retry().join();
        assertThat(events()).containsExactly("ObjectCreated:Put a");
        s3.now = s3.now.plus(Duration.ofMinutes(2));
        queue.retry().join();
        assertThat(received).hasSize(1);
    }

    @Test
    void anEventWithoutATimeToLiveWaitsForItsEndpoint() {
        configure("alice", "");
        available = false;
        s3.send("PUT", "/bkt/a");
        available = true;
        retryAfter(Duration.ofDays(400), queue);
        assertThat(events()).containsExactly("ObjectCreated:Put a");
    }

    private void retryAfter(Duration time, NotificationEventQueue gateway) {
        s3.now = s3.now.plus(time);
        gateway.retry().join();
    }

    @Test
    void aFullQueueRefusesChangesAtAllGatewaysAndLosesNoEvent() {
        configure("alice", "<Event>s3:ObjectCreated:*</Event>");
        NotificationEventQueue other = new NotificationEventQueue(
                s3.gateway.metadata(),
                s3.gateway.storage(),
                s3.gateway.ids(),
                s3.gateway.background(),
                (_, _, event) -> receive(event),
                2);
        available = false;
        List.of("a", "b", "c").forEach(key -> s3.send("PUT", "/bkt/" + key));
        retryAfter(Duration.ofMinutes(2), other);
        retryAfter(Duration.ZERO, queue);

        assertThat(s3.send("PUT", "/bkt/d").code()).isEqualTo("SlowDown");
        assertThat(s3.send("HEAD", "/bkt/d").status()).isEqualTo(404);
        assertThat(s3.send("DELETE", "/bkt/a").status())
                .as("a change without an event")
                .isEqualTo(204);

        available = true;
        retryAfter(Duration.ofMinutes(1), other);
        retryAfter(Duration.ofMinutes(1), queue);
        assertThat(s3.send("PUT", "/bkt/e").status()).isEqualTo(200);
        assertThat(events()).map(event -> event.split(" ", 2)[1]).containsExactlyInAnyOrder("a", "b", "c", "e");
    }

    @Test
    void furtherTopicsDoNotLetABucketStoreEventsWithoutLimit() {
        available = false;
        for (int i = 0; i <= 10; i++) {
            topic("alice", "CreateTopic", "Name=events" + i, endpoint("http://events.example/"));
            s3.sendAs(
                    "alice",
                    "PUT",
                    "/bkt?notification",
                    "<NotificationConfiguration><TopicConfiguration><Id>n</Id><Topic>" + ARN + i
                            + "</Topic></TopicConfiguration></NotificationConfiguration>");
            assertThat(s3.send("PUT", "/bkt/a").status()).isEqualTo(i < 10 ? 200 : 503);
            fillQueue();
        }

        topic("alice", "DeleteTopic", "TopicArn=" + ARN + 0);
        fillQueue();
        fillQueue();
        assertThat(s3.send("PUT", "/bkt/a").status()).isEqualTo(200);
    }

    @Test
    void storedEventsAreSentWhileThePoolIsFull() {
        configure("alice", "");
        available = false;
        s3.send("PUT", "/bkt/a");
        available = true;
        s3.slow.isFullFor = row -> !row.utf8().equals("a"); // The removal of the event needs no space.
        retryAfter(Duration.ofMinutes(2), queue);
        assertThat(events()).containsExactly("ObjectCreated:Put a");
    }

    /** Makes the queue count as full with the events that it has. */
    private void fillQueue() {
        retryAfter(
                Duration.ofMinutes(2),
                new NotificationEventQueue(
                        s3.gateway.metadata(),
                        s3.gateway.storage(),
                        s3.gateway.ids(),
                        s3.gateway.background(),
                        (_, _, event) -> receive(event),
                        1));
        retryAfter(Duration.ZERO, queue);
    }

    @Test
    void aFullQueueRefusesNewObjectsInsteadOfTheirRemoval() {
        configure(
                "alice",
                "<Event>s3:ObjectRemoved:*</Event><Event>s3:LifecycleExpiration:*</Event>"
                        + "<Filter><S3Key><FilterRule><Name>prefix</Name><Value>k</Value></FilterRule></S3Key></Filter>");
        s3.sendAs(
                "alice",
                "PUT",
                "/bkt?lifecycle",
                "<LifecycleConfiguration><Rule><Status>Enabled</Status><Prefix/><Expiration><Days>1</Days></Expiration>"
                        + "</Rule></LifecycleConfiguration>");
        available = false;
        List.of("k1", "k2", "k3").forEach(key -> s3.send("PUT", "/bkt/" + key));
        s3.send("DELETE", "/bkt/k1");
        fillQueue();

        assertThat(s3.send("DELETE", "/bkt/k2").status()).isEqualTo(204);
        s3.now = s3.now.plus(Duration.ofDays(3));
        new LifecycleWorker(
                        s3.gateway.metadata(),
                        s3.gateway.storage(),
                        s3.gateway.ids(),
                        s3.gateway.background(),
                        Duration.ofDays(1))
                .run()
                .join();
        assertThat(s3.send("HEAD", "/bkt/k3").status()).isEqualTo(404);
        assertThat(s3.send("PUT", "/bkt/k4").code()).isEqualTo("SlowDown");
        assertThat(s3.send("PUT", "/bkt/other").status()).isEqualTo(200);

        available = true;
        retryAfter(Duration.ofMinutes(2), queue);
        assertThat(events())
                .containsExactlyInAnyOrder(
                        "ObjectRemoved:Delete k1", "ObjectRemoved:Delete k2", "LifecycleExpiration:Delete k3");
    }

    @Test
    void aRemovalWithoutACauseHasNoEvent() {
        s3.send("PUT", "/bkt/a");
        configure("alice", "");
        s3.gateway
                .storage()
                .objects(requireNonNull(s3.gateway.buckets().find("", "bkt").join()))
                .delete(Bytes.of("a"), null, "", _ -> {})
                .join();
        assertThat(events()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"6, 2", "8, 0"})
    void theEventsOfADeletedBucketAreKeptForAWeek(int days, int delivered) {
        configure("alice", "");
        String index =
                requireNonNull(s3.gateway.buckets().find("", "bkt").join()).table();
        available = false;
        s3.send("PUT", "/bkt/a");
        s3.send("DELETE", "/bkt/a");
        s3.send("DELETE", "/bkt");
        s3.gateway.storage().garbageCollector().collect(false).join();
        long failures = s3.gateway.backgroundFailures();
        available = true;

        retryAfter(Duration.ofDays(days), queue);
        assertThat(received).hasSize(delivered);
        assertThat(s3.gateway.backgroundFailures()).isEqualTo(failures + 2 - delivered);
        s3.gateway.storage().garbageCollector().collect(false).join();
        assertThat(s3.store.table(index).counters()).isCompletedExceptionally();
    }

    @Test
    void eventsExpireAfterTheTimeToLiveOfTheirTopic() {
        topic("alice", "SetTopicAttributes", "TopicArn=" + ARN, "AttributeName=time_to_live", "AttributeValue=86400");
        configure("alice", "");
        available = false;
        s3.sendAs("alice", "PUT", "/bkt/a", "data");
        long failures = s3.gateway.backgroundFailures();
        s3.now = s3.now.plus(Duration.ofDays(2));
        available = true;
        queue.retry().join();
        assertThat(s3.gateway.backgroundFailures()).isEqualTo(failures + 1);
        assertThat(s3.gateway
                        .storage()
                        .changeLog(s3.gateway.buckets().find("", "bkt").join())
                        .list(Bytes.EMPTY, "", 10)
                        .join()
                        .entries())
                .isEmpty();
        assertThat(received).isEmpty();
    }

    @Test
    void creatingATopicAgainWithoutAttributesKeepsItsWaitingEvents() {
        configure("alice", "");
        available = false;
        s3.sendAs("alice", "PUT", "/bkt/a", "data");
        assertThat(topic("alice", "CreateTopic", "Name=events").body()).contains(ARN);
        available = true;
        retryAfter(Duration.ofHours(1), queue);
        assertThat(events()).containsExactly("ObjectCreated:Put a");
    }

    @Test
    void theEventsOfATopicWithoutAnEndpointAreNotDroppedSilently() {
        configure("alice", "");
        available = false;
        s3.sendAs("alice", "PUT", "/bkt/a", "data");
        topic("alice", "CreateTopic", "Name=events", endpoint(""));
        long failures = s3.gateway.backgroundFailures();
        retryAfter(Duration.ofHours(1), queue);
        assertThat(s3.gateway.backgroundFailures()).isEqualTo(failures + 1);
    }

    @Test
    void lifecycleRulesCauseEvents() {
        configure("alice", "<Event>s3:LifecycleExpiration:*</Event>");
        s3.sendAs("alice", "PUT", "/bkt/a", "data");
        s3.sendAs(
                "alice",
                "PUT",
                "/bkt?lifecycle",
                "<LifecycleConfiguration><Rule><Status>Enabled</Status><Prefix/><Expiration><Days>1</Days></Expiration>"
                        + "</Rule></LifecycleConfiguration>");
        s3.now = s3.now.plus(Duration.ofDays(3));
        new LifecycleWorker(
                        s3.gateway.metadata(),
                        s3.gateway.storage(),
                        s3.gateway.ids(),
                        s3.gateway.background(),
                        Duration.ofDays(1))
                .run()
                .join();
        assertThat(events()).containsExactly("LifecycleExpiration:Delete a");
    }

    @Test
    void aTopicBelongsToItsOwner() {
        assertThat(code(topic("bob", "GetTopicAttributes", "TopicArn=" + ARN))).isEqualTo("AuthorizationError");
        assertThat(topic("bob", "ListTopics").body()).doesNotContain(ARN);
        assertThat(topic("alice", "ListTopics").body()).contains(ARN);
        s3.sendAs("bob", "PUT", "/bobs", "");
        String rule = "<NotificationConfiguration><TopicConfiguration><Topic>" + ARN
                + "</Topic></TopicConfiguration></NotificationConfiguration>";
        assertThat(s3.sendAs("bob", "PUT", "/bobs?notification", rule).code()).isEqualTo("AccessDenied");
        String policy = "{\"Version\":\"2012-10-17\",\"Statement\":[{\"Effect\":\"Allow\",\"Principal\":"
                + "{\"AWS\":\"arn:aws:iam:::user/bob\"},\"Action\":\"sns:Publish\",\"Resource\":\"" + ARN + "\"}]}";
        topic(
                "alice",
                "SetTopicAttributes",
                "TopicArn=" + ARN,
                "AttributeName=Policy",
                "AttributeValue=" + UriEncoding.encode(policy));
        assertThat(s3.sendAs("bob", "PUT", "/bobs?notification", rule).status()).isEqualTo(200);
        assertThat(topic("alice", "GetTopicAttributes", "TopicArn=" + ARN).body())
                .contains("http://events.example/");
        assertThat(topic("alice", "DeleteTopic", "TopicArn=" + ARN).status()).isEqualTo(200);
        assertThat(code(topic("alice", "GetTopicAttributes", "TopicArn=" + ARN)))
                .isEqualTo("NotFound");
    }

    @Test
    void endpointsThatGetNoEventsAreRefused() {
        assertThat(code(topic("alice", "CreateTopic", "Name=k", endpoint("amqp://broker"))))
                .isEqualTo("NotImplemented");
        assertThat(code(topic("alice", "CreateTopic", "Name=k", endpoint("nowhere"))))
                .isEqualTo("InvalidArgument");
        assertThat(configure("alice", "<Event>s3:ObjectEaten</Event>").code()).isEqualTo("InvalidArgument");
    }

    @Test
    void rulesCanBeReadAndRemovedOneByOne() {
        configure("alice", "");
        assertThat(s3.send("GET", "/bkt?notification=n").body()).contains("<Id>n</Id>");
        assertThat(s3.send("GET", "/bkt?notification=m").code()).isEqualTo("NoSuchKey");
        assertThat(s3.send("DELETE", "/bkt?notification=n").status()).isEqualTo(204);
        assertThat(s3.send("GET", "/bkt?notification")
                        .xml("NotificationConfiguration")
                        .children())
                .isEmpty();
        s3.sendAs("alice", "PUT", "/bkt/a", "data");
        assertThat(received).isEmpty();
    }

    @Test
    void theRemovalOfARuleKeepsAConcurrentChangeOfAnother() {
        configure("alice", "");
        s3.slow.holdsChanges = true;
        var removal = s3.start("alice", "DELETE", "/bkt?notification=other", "");
        s3.reactor.runUntil(Duration.ZERO, () -> s3.slow.waiting() > 0);
        s3.slow.holdsChanges = false;
        assertThat(s3.send("DELETE", "/bkt?notification=n").status()).isEqualTo(204);
        s3.slow.release();
        s3.reactor.runUntil(Duration.ZERO, removal::isDone);
        assertThat(removal.join().status()).isEqualTo(204);
        assertThat(s3.send("GET", "/bkt?notification=n").code()).isEqualTo("NoSuchKey");
    }

    @Test
    void eventsOfOtherBucketsAreSentIfOneBucketIsDamaged() {
        configure("alice", "");
        available = false;
        s3.sendAs("alice", "PUT", "/bkt/a", "data");
        s3.send("PUT", "/before");
        String rules = s3.send("GET", "/bkt?notification").body();
        assertThat(s3.sendAs("alice", "PUT", "/before?notification", rules).status())
                .isEqualTo(200);
        Bucket damaged = s3.gateway.buckets().find("", "before").join();
        s3.gateway
                .storage()
                .settings(damaged)
                .replace("notification", "next-retry", null, "not a time")
                .join();

        available = true;
        s3.now = s3.now.plus(Duration.ofMinutes(2));
        assertThat(queue.retry()).isCompletedExceptionally();
        assertThat(events()).containsExactly("ObjectCreated:Put a");
    }

    @Test
    void aSlowReadOfTheTopicLetsNoLaterEventOvertake() {
        configure("alice", "");
        s3.now = s3.now.plus(Duration.ofMinutes(2)); // The cache forgets the topic.
        s3.slow.holdsReads = row -> row.utf8().equals("setting.topic");
        s3.send("PUT", "/bkt/a");
        s3.slow.holdsReads = row -> false;
        s3.send("DELETE", "/bkt/a");
        assertThat(s3.slow.waiting()).isEqualTo(1);
        s3.slow.release();

        assertThat(events()).containsExactly("ObjectCreated:Put a", "ObjectRemoved:Delete a");
    }

    @Test
    void theStackDoesNotGrowWithTheEventsThatWait() {
        configure("alice", "");
        CompletableFuture<Void> first = new CompletableFuture<>();
        List<Long> depths = new ArrayList<>();
        s3.gateway
                .storage()
                .observe(new NotificationEventQueue(
                        s3.gateway.metadata(),
                        s3.gateway.storage(),
                        s3.gateway.ids(),
                        s3.gateway.background(),
                        (topic, key, document) -> {
                            depths.add(StackWalker.getInstance().walk(Stream::count));
                            return first;
                        }));
        BucketObjects objects = s3.gateway
                .storage()
                .objects(
                        s3.gateway.buckets().find("", "bkt").join(),
                        new NotificationEventCause("", "", "", "ObjectCreated:Put", ""),
                        null);
        NewObjectMetadata draft = new NewObjectMetadata("alice", "STANDARD", 0, Bytes.EMPTY, Map.of(), Map::of);
        for (int i = 0; i < 200; i++) {
            objects.put(Bytes.of("key" + i), draft, ByteSource.EMPTY, version -> {})
                    .join();
        }
        first.complete(null);
        assertThat(depths).hasSize(200);
        assertThat(depths.getLast()).isLessThan(depths.getFirst() + 50);
    }

    @ParameterizedTest
    @CsvSource({
        "kafka://broker, other, false, ''",
        "https://u:p@server, other, true, ''",
        "https://u:p@server, other, false, AccessDenied",
        "http://u:p@server, other, true, InvalidArgument",
        "kafka://u:p@broker:9093, use-ssl, true, ''",
        "kafka://u:p@broker, use-ssl, false, AccessDenied",
        "kafka://u:p@broker, other, true, InvalidArgument",
        "kafka://broker:99999, other, true, InvalidArgument",
        "kafka://broker, mechanism, true, NotImplemented",
        "'', password, false, AccessDenied",
        "https://server, password, false, AccessDenied",
    })
    void passwordsNeverTravelWithoutTls(String url, String option, boolean https, String code) {
        s3.secure = https;
        Answer answer = topic(
                "alice",
                "CreateTopic",
                "Name=k",
                endpoint(url),
                "Attributes.entry.2.key=" + option,
                "Attributes.entry.2.value=true");

        assertThat(answer.code()).isEqualTo(code);
        s3.secure = false;
        assertThat(topic("alice", "GetTopicAttributes", "TopicArn=arn:aws:sns:default::k")
                        .body())
                .doesNotContain("u:p");
    }

    @Test
    void aTopicForKafkaNeedsANameThatKafkaAccepts() {
        String longest = "n".repeat(249);
        assertThat(topic("alice", "CreateTopic", "Name=" + longest, endpoint("kafka://broker"))
                        .code())
                .isEmpty();
        assertThat(topic("alice", "CreateTopic", "Name=n" + longest, endpoint("kafka://broker"))
                        .code())
                .isEqualTo("InvalidArgument");

        assertThat(topic("alice", "CreateTopic", "Name=n" + longest, endpoint("http://server"))
                        .code())
                .isEmpty();
        Answer changed = topic(
                "alice",
                "SetTopicAttributes",
                "TopicArn=arn:aws:sns:default::n" + longest,
                "AttributeName=push-endpoint",
                "AttributeValue=kafka://broker");
        assertThat(changed.code()).isEqualTo("InvalidArgument");
    }

    private void putAll(String bucket, int count) {
        BucketObjects objects = s3.gateway
                .storage()
                .objects(
                        s3.gateway.buckets().find("", bucket).join(),
                        new NotificationEventCause("", "", "", "ObjectCreated:Put", ""),
                        null);
        NewObjectMetadata draft = new NewObjectMetadata(
                "alice", "STANDARD", 0, Bytes.EMPTY, Map.of("x-amz-meta-m", "x".repeat(8000)), Map::of);
        for (int i = 0; i < count; i++) {
            objects.put(Bytes.of("key" + i), draft, ByteSource.EMPTY, version -> {})
                    .join();
        }
    }

    @Test
    void aSlowEndpointHoldsUpNoOtherAndGetsLittleMemory() {
        configure("alice", "");
        topic("alice", "CreateTopic", "Name=slow", endpoint("http://slow.example/"));
        s3.send("PUT", "/slow");
        s3.sendAs(
                "alice",
                "PUT",
                "/slow?notification",
                s3.send("GET", "/bkt?notification").body().replace("::events", "::slow"));
        CompletableFuture<Void> answer = new CompletableFuture<>();
        List<Bytes> held = new ArrayList<>();
        s3.gateway
                .storage()
                .observe(new NotificationEventQueue(
                        s3.gateway.metadata(),
                        s3.gateway.storage(),
                        s3.gateway.ids(),
                        s3.gateway.background(),
                        (topic, key, document) -> topic.name().equals("slow")
                                ? answer.thenRun(() -> held.add(document))
                                : receive(document)));
        putAll("slow", 300);
        s3.sendAs("alice", "PUT", "/bkt/a", "data");
        assertThat(events()).containsExactly("ObjectCreated:Put a");
        answer.complete(null);
        assertThat(held).hasSizeBetween(100, 150);
    }

    @Test
    void anEventThatIsNeverAcceptedHoldsUpNoOther() {
        configure("alice", "");
        NotificationEventQueue picky = new NotificationEventQueue(
                s3.gateway.metadata(),
                s3.gateway.storage(),
                s3.gateway.ids(),
                s3.gateway.background(),
                (topic, key, document) -> document.utf8().contains("\"bad\"")
                        ? CompletableFuture.failedFuture(new IllegalStateException("status 400"))
                        : receive(document));
        s3.gateway.storage().observe(picky);
        s3.sendAs("alice", "PUT", "/bkt/bad", "data");
        s3.sendAs("alice", "PUT", "/bkt/good", "data");
        s3.now = s3.now.plus(Duration.ofMinutes(2));
        picky.retry().join();
        assertThat(events()).containsExactly("ObjectCreated:Put good");
    }

    @Test
    void theRetryOfABucketEndsAfterItsTurn() {
        configure("alice", "");
        available = false;
        putAll("bkt", 100);
        s3.now = s3.now.plus(Duration.ofMinutes(2));
        available = true;
        new NotificationEventQueue(
                        s3.gateway.metadata(),
                        s3.gateway.storage(),
                        s3.gateway.ids(),
                        s3.gateway.background(),
                        (topic, key, document) -> {
                            s3.now = s3.now.plusSeconds(9);
                            return receive(document);
                        })
                .retry()
                .join();
        assertThat(received).hasSize(7);
    }

    private void configureTopics(String user, String bucket, int count) {
        StringBuilder rules = new StringBuilder("<NotificationConfiguration>");
        for (int i = 0; i < count; i++) {
            topic(user, "CreateTopic", "Name=events" + i, endpoint("http://events.example/"));
            rules.append("<TopicConfiguration><Topic>" + ARN + i + "</Topic></TopicConfiguration>");
        }
        s3.sendAs(user, "PUT", "/" + bucket + "?notification", rules + "</NotificationConfiguration>");
    }

    @Test
    void theEventsOfOneChangeHaveALimitedSize() {
        configureTopics("alice", "bkt", 100);
        putAll("bkt", 1);

        assertThat(received).hasSize(100);
        assertThat(received.toString().length()).isLessThan(200_000);
    }

    @Test
    void theSlowTopicsOfOneUserHoldUpNoOtherUser() {
        configure("alice", "");
        s3.sendAs("bob", "PUT", "/slow", "");
        configureTopics("bob", "slow", 16);
        s3.gateway
                .storage()
                .observe(new NotificationEventQueue(
                        s3.gateway.metadata(),
                        s3.gateway.storage(),
                        s3.gateway.ids(),
                        s3.gateway.background(),
                        (topic, key, document) ->
                                topic.owner().equals("bob") ? new CompletableFuture<>() : receive(document)));
        putAll("slow", 32);
        s3.send("PUT", "/bkt/a");

        assertThat(events()).containsExactly("ObjectCreated:Put a");
    }

    @ParameterizedTest
    @CsvSource({"alice, 1", "bob, 0"})
    void aTopicThatIsCreatedAgainGetsEventsOnlyWithTheSameOwner(String user, int events) {
        configure("alice", "");
        topic("alice", "DeleteTopic", "TopicArn=" + ARN);
        topic(user, "CreateTopic", "Name=events", endpoint("http://other.example/"));
        s3.send("PUT", "/bkt/a");

        assertThat(received).hasSize(events);
    }

    @Test
    void theStoredFormOfATopicIsLimited() {
        assertThat(topic("alice", "CreateTopic", "Name=k", endpoint("http://server" + "/".repeat(30_000)))
                        .code())
                .isEqualTo("InvalidArgument");
    }

    @Test
    void theBucketsOfOneOwnerShareTheTimeOfARetry() {
        available = false;
        for (int i = 0; i < 10; i++) {
            s3.send("PUT", "/bkt" + i);
            s3.sendAs(
                    "alice",
                    "PUT",
                    "/bkt" + i + "?notification",
                    "<NotificationConfiguration><TopicConfiguration><Topic>" + ARN
                            + "</Topic></TopicConfiguration></NotificationConfiguration>");
            s3.send("PUT", "/bkt" + i + "/key");
        }
        available = true;
        s3.now = s3.now.plusSeconds(120);
        NotificationEventQueue slow = new NotificationEventQueue(
                s3.gateway.metadata(),
                s3.gateway.storage(),
                s3.gateway.ids(),
                s3.gateway.background(),
                (topic, key, document) -> {
                    s3.now = s3.now.plusSeconds(61);
                    return receive(document);
                });

        slow.retry().join();
        assertThat(received).hasSize(5);
        s3.now = s3.now.plusSeconds(30);
        slow.retry().join();
        assertThat(received).hasSize(10);
    }
}
