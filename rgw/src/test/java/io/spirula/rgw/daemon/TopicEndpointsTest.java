package io.spirula.rgw.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.rgw.notification.EndpointNotAllowedException;
import io.spirula.rgw.notification.NotificationEventQueue;
import io.spirula.rgw.notification.Topic;
import io.spirula.rgw.notification.TopicRegistry;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.storage.UserSettingNames;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests whose topics may reach private addresses, without a network. Alice is an administrator, and bob is none. */
class TopicEndpointsTest {
    private static final String ARN = "arn:aws:sns:default::t";
    private static final String PRIVATE = "http://10.1.2.3:8080/hook";

    private AllowedNotificationEndpoints allowed = AllowedNotificationEndpoints.parse("", "");
    private final S3Fixture s3 = new S3Fixture(allowed);
    private final BlockedTopics blocked = new BlockedTopics(this::receive, s3.gateway.clock());
    private final NotificationEventQueue queue = new NotificationEventQueue(
            s3.gateway.metadata(), s3.gateway.storage(), s3.gateway.ids(), s3.gateway.background(), blocked);
    private int received;

    @BeforeEach
    void start() {
        s3.gateway.storage().observe(queue);
        s3.gateway
                .users()
                .update("alice", user -> user.withSetting(UserSettingNames.ADMIN, "true"))
                .join();
    }

    private CompletableFuture<Void> receive(Topic topic, Bytes key, Bytes document) {
        try {
            allowed.checkEndpoint(topic);
        } catch (EndpointNotAllowedException e) {
            return CompletableFuture.failedFuture(e);
        }
        received++;
        return CompletableFuture.allOf();
    }

    private S3Fixture.Answer create(String user, String url) {
        String endpoint = "Attributes.entry.1.key=push-endpoint&Attributes.entry.1.value=" + UriEncoding.encode(url);
        return s3.sendAs(user, "POST", "/", "Action=CreateTopic&Name=t&" + endpoint);
    }

    private int set(String user, String name, String value) {
        String form = "Action=SetTopicAttributes&TopicArn=" + ARN + "&AttributeName=" + name + "&AttributeValue=";
        return s3.sendAs(user, "POST", "/", form + UriEncoding.encode(value)).status();
    }

    private void storeAsOlderRelease(String owner) {
        Topic topic = new Topic("default", "", "t", owner, Map.of(Topic.ENDPOINT, PRIVATE));
        new TopicRegistry(s3.gateway.settings())
                .update(topic.arn(), none -> topic)
                .join();
    }

    private void causeEvent(String user) {
        s3.sendAs(user, "PUT", "/bkt", "");
        s3.sendAs(
                user,
                "PUT",
                "/bkt?notification",
                "<NotificationConfiguration><TopicConfiguration><Id>n</Id><Topic>" + ARN
                        + "</Topic><Event>s3:ObjectCreated:*</Event></TopicConfiguration></NotificationConfiguration>");
        assertThat(s3.sendAs(user, "PUT", "/bkt/key", "").status()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({
        "bob, http://192.0.2.1/, 200",
        "bob, http://events.example/, 200",
        "bob, http://10.1.2.3:8080/, 400",
        "bob, https://[fd00::1]/, 400",
        "bob, kafka://broker.example, 400",
        "alice, http://10.1.2.3:8080/, 200",
        "alice, http://127.0.0.1/, 400"
    })
    void anEndpointThatIsKnownToGetNoEventsIsRefused(String user, String url, int status) {
        S3Fixture.Answer answer = create(user, url);
        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.body().contains("rgw_notification_allowed_")).isEqualTo(status == 400);
        create(user, "");
        assertThat(set(user, Topic.ENDPOINT, url)).isEqualTo(status);
    }

    @Test
    void anAdministratorsOlderTopicReachesAPrivateAddress() {
        storeAsOlderRelease("alice");
        causeEvent("alice");
        assertThat(received).isOne();
        assertThat(blocked.lines()).isEmpty();
    }

    @Test
    void theEventsOfAUsersOlderTopicWaitWithAWarningUntilItsNetworkIsAllowed() {
        storeAsOlderRelease("bob");
        causeEvent("bob");
        assertThat(received).isZero();
        assertThat(blocked.lines())
                .singleElement()
                .asString()
                .contains(ARN, "10.1.2.3", "bob", "allowed_networks, which must list the receivers of all topics");
        assertThat(set("bob", Topic.TIME_TO_LIVE, "3600")).isEqualTo(200);

        allowed = AllowedNotificationEndpoints.parse("10.0.0.0/8", "");
        s3.now = s3.now.plusSeconds(120);
        queue.retry().join();
        assertThat(received).isOne();
        assertThat(blocked.lines()).isEmpty();
    }

    @Test
    void theWarningEndsWhenNoEventIsRefusedAnyMore() {
        storeAsOlderRelease("bob");
        causeEvent("bob");
        s3.now = s3.now.plusSeconds(301);
        assertThat(blocked.lines()).isEmpty();
    }

    @Test
    void anEndpointThatAUserSetsInAnAdministratorsTopicMustBePublic() {
        create("alice", PRIVATE);
        set("alice", Topic.POLICY, """
                {"Statement": [{"Effect": "Allow", "Principal": {"AWS": "arn:aws:iam:::user/bob"}, "Action": "sns:*",
                "Resource": "%s"}]}""".formatted(ARN));
        TopicRegistry topics = new TopicRegistry(s3.gateway.settings());

        assertThat(set("bob", Topic.ENDPOINT, "http://10.9.9.9/")).isEqualTo(400);
        assertThat(set("bob", Topic.ENDPOINT, "http://events.example/")).isEqualTo(200);
        assertThat(set("bob", Topic.CHOSEN_BY_USER, "")).isEqualTo(400);
        assertThat(topics.find(topics.arn("", "t")).join()).matches(Topic::isChosenByUser);

        assertThat(set("alice", Topic.ENDPOINT, PRIVATE)).isEqualTo(200);
        causeEvent("alice");
        assertThat(received).isOne();
    }
}
