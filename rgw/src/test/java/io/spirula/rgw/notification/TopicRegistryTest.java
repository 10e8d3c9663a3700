package io.spirula.rgw.notification;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.rgw.s3.S3Fixture;
import org.junit.jupiter.api.Test;

class TopicRegistryTest {
    private final S3Fixture s3 = new S3Fixture();

    private String create(String user, String name) {
        return s3.sendAs(user, "POST", "/", "Action=CreateTopic&Name=" + name).code();
    }

    @Test
    void eachUserHasALimitOfTopics() {
        for (int i = 0; i < TopicRegistry.MAX_OWNED; i++) {
            assertThat(create("alice", "t" + i)).isEmpty();
        }
        assertThat(create("alice", "more")).isEqualTo("LimitExceeded");
        assertThat(create("alice", "t0")).isEmpty();
        assertThat(create("bob", "other")).isEmpty();
        s3.sendAs("alice", "POST", "/", "Action=DeleteTopic&TopicArn=arn:aws:sns:default::t0");
        assertThat(create("alice", "more")).isEmpty();
    }

    @Test
    void deletingAMissingTopicWritesNothing() {
        s3.slow.holdsChanges = true;
        assertThat(s3.start("alice", "POST", "/", "Action=DeleteTopic&TopicArn=arn:aws:sns:default::none"))
                .isCompleted();
    }
}
