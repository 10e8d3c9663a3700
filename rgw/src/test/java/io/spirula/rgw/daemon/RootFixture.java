package io.spirula.rgw.daemon;

import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.storage.User;

/** Gives tests in other packages the root of a standalone gateway. */
public final class RootFixture {
    private RootFixture() {}

    /** Prepares the store as a start with this access key does. */
    public static void start(S3Fixture s3, String accessKey) {
        new InitialAdminUser(s3.gateway.metadata(), s3.gateway.ids(), s3.gateway.background(), true)
                .find(new User.AccessKey(accessKey, "secret-of-" + accessKey, "", true))
                .join();
    }
}
