package io.spirula.rgw.s3.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.rgw.daemon.RootFixture;
import io.spirula.rgw.iam.IdentityPolicies;
import io.spirula.rgw.iam.ManagedPolicy;
import io.spirula.rgw.operation.DefaultOwnership;
import io.spirula.rgw.s3.S3Fixture;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a store without a choice of its operator, in which bob may only upload to alice's bucket. */
class DefaultOwnershipTest {
    private final S3Fixture s3 = new S3Fixture();

    @BeforeEach
    void createBucket() {
        RootFixture.start(s3, "root");
        s3.send("PUT", "/bkt");
        attach(ManagedPolicy.WRITE_ONLY);
    }

    private void attach(ManagedPolicy policy) {
        s3.gateway
                .users()
                .update("bob", IdentityPolicies.NONE.withManaged(policy.arn(), true)::storedIn)
                .join();
    }

    private int status(String user, String method, String target, String... headers) {
        return s3.sendAs(user, method, target, "", headers).status();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "private", "aws-exec-read", "bucket-owner-read", "bucket-owner-full-control"})
    void anUploaderKeepsNothing(String acl) {
        assertThat(status("bob", "PUT", "/bkt/o", "x-amz-acl", acl)).isEqualTo(200);
        assertThat(status("alice", "GET", "/bkt/o")).isEqualTo(200);
        assertThat(s3.send("GET", "/bkt").body()).doesNotContain("bob");
        assertThat(status("bob", "GET", "/bkt/o")).isEqualTo(403);
        assertThat(status("bob", "PUT", "/bkt/o?acl", "x-amz-acl", "public-read"))
                .isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource({"x-amz-acl, public-read, ''", "x-amz-acl, authenticated-read, bob", "x-amz-grant-read, id=bob, bob"})
    void anAclThatSharesNeedsTheRightToSetAcls(String header, String value, String reader) {
        assertThat(status("bob", "PUT", "/bkt/o", header, value)).isEqualTo(403);
        assertThat(status("bob", "POST", "/bkt/o?uploads", header, value)).isEqualTo(403);
        for (String writer : List.of("alice", "bob", "root")) {
            attach(ManagedPolicy.READ_WRITE);
            assertThat(status(writer, "PUT", "/bkt/" + writer, header, value)).isEqualTo(200);
            attach(ManagedPolicy.WRITE_ONLY);
            assertThat(status(reader, "GET", "/bkt/" + writer)).isEqualTo(200);
        }
    }

    @Test
    void anUploaderListsItsPartsWhileItMayWrite() {
        String upload = "/bkt/o?uploadId="
                + s3.sendAs("bob", "POST", "/bkt/o?uploads", "")
                        .xml("InitiateMultipartUploadResult")
                        .required("UploadId");
        assertThat(status("bob", "GET", upload)).isEqualTo(200);
        attach(ManagedPolicy.READ_ONLY);
        assertThat(status("bob", "GET", upload)).isEqualTo(403);
    }

    @Test
    void ownershipControlsOverrideTheDefaultAndTheirRemovalMovesExistingObjects() {
        s3.send("PUT", "/other", "x-amz-object-ownership", "ObjectWriter");
        status("bob", "PUT", "/other/o");
        assertThat(status("bob", "GET", "/other/o")).isEqualTo(200);
        s3.send("DELETE", "/other?ownershipControls");
        assertThat(s3.send("GET", "/other/o?acl").body()).contains("<ID>alice").doesNotContain("bob");
        assertThat(status("alice", "PUT", "/other/o?acl", "x-amz-acl", "private"))
                .isEqualTo(200);
        assertThat(status("bob", "GET", "/other/o")).isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource({"false, 403", "true, 200"})
    void aStoreWithoutARootGivesUploadersTheirObjectsOnlyByChoice(boolean isChosen, int status) {
        S3Fixture cluster = new S3Fixture();
        if (isChosen) {
            DefaultOwnership.UPLOADER
                    .storeEverywhere(cluster.gateway.buckets(), cluster.gateway.settings())
                    .join();
        }
        cluster.send("PUT", "/bkt", "x-amz-acl", "public-read-write");
        cluster.sendAs("bob", "PUT", "/bkt/o", "text");
        assertThat(cluster.sendAs("bob", "GET", "/bkt/o", "").status()).isEqualTo(status);
    }
}
