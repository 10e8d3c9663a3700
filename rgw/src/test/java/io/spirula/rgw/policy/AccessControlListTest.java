package io.spirula.rgw.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.http.message.Headers;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.policy.Grantee.CanonicalUser;
import io.spirula.rgw.policy.Grantee.Group;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccessControlListTest {
    private static final String ANN = "ann";
    private static final String BOB = "bob";
    private static final Map<String, Identity> IDENTITIES = Map.of(
            "ann", new Identity.User("", "ann", null),
            "bob", new Identity.User("", "bob", null),
            "carl", new Identity.User("", "carl", null),
            "anonymous", new Identity.Anonymous(),
            "logging", Identity.Service.LOGGING);

    private static Identity identity(String name) {
        return Objects.requireNonNull(IDENTITIES.get(name));
    }

    /** Each row has a canned ACL of Ann's object in Bob's bucket, a requester and its permissions. */
    @ParameterizedTest
    @CsvSource({
        "private, ann, READ WRITE READ_ACP WRITE_ACP FULL_CONTROL",
        "private, bob,",
        "public-read, anonymous, READ",
        "public-read, bob, READ",
        "public-read-write, anonymous, READ WRITE",
        "authenticated-read, carl, READ",
        "authenticated-read, anonymous,",
        "log-delivery-write, logging, WRITE READ_ACP",
        "log-delivery-write, carl,",
        "bucket-owner-read, bob, READ",
        "bucket-owner-read, carl,",
        "bucket-owner-full-control, bob, READ WRITE READ_ACP WRITE_ACP FULL_CONTROL",
        "bucket-owner-full-control, ann, READ WRITE READ_ACP WRITE_ACP FULL_CONTROL",
    })
    void cannedAclsGrantWhatTheirNamesSay(String canned, String name, @Nullable String expected) {
        AccessControlList acl = CannedAcl.named(canned).forOwner(ANN, BOB);
        List<String> allowed = new ArrayList<>();
        for (Permission permission : Permission.values()) {
            if (acl.allows(identity(name), permission)) {
                allowed.add(permission.name());
            }
        }

        assertThat(String.join(" ", allowed)).isEqualTo(expected == null ? "" : expected);
    }

    @Test
    void theBucketOwnersOwnObjectHasOneGrant() {
        assertThat(CannedAcl.BUCKET_OWNER_FULL_CONTROL.forOwner(ANN, ANN)).isEqualTo(AccessControlList.ofPrivate(ANN));
    }

    @Test
    void grantsToGroupsComeFirst() {
        Grant owner = new Grant(new CanonicalUser("ann"), Permission.FULL_CONTROL);
        Grant all = new Grant(Group.ALL_USERS, Permission.READ);

        assertThat(new AccessControlList(ANN, List.of(owner, all)).grants()).containsExactly(all, owner);
    }

    @Test
    void theOwnerMayAlwaysChangeTheAcl() {
        AccessControlList empty = new AccessControlList(ANN, List.of());

        assertThat(empty.allows(identity("ann"), Permission.WRITE_ACP)).isTrue();
        assertThat(empty.allows(identity("ann"), Permission.READ)).isFalse();
        assertThat(empty.allows(identity("bob"), Permission.WRITE_ACP)).isFalse();
    }

    @Test
    void anAclIsDecodedAsItWasEncoded() {
        AccessControlList acl = CannedAcl.LOG_DELIVERY_WRITE.forOwner(ANN, BOB);
        Bytes encoded = AccessControlList.CODEC.toBytes(acl);

        assertThat(AccessControlList.CODEC.fromBytes(encoded)).isEqualTo(acl);
        byte[] damaged = encoded.toArray();
        damaged[damaged.length - 1] = 3;
        assertThatExceptionOfType(MalformedInput.class)
                .isThrownBy(() -> AccessControlList.CODEC.fromBytes(Bytes.wrap(damaged)));
    }

    @Test
    void headersGrantOnlyWhatTheyName() {
        AclHeaders headers = AclHeaders.of(new Headers()
                .add("x-amz-grant-write", "id=t$carl")
                .add("x-amz-grant-read", "id=\"bob\", uri=\"http://acs.amazonaws.com/groups/global/AllUsers\"")
                .add("x-amz-grant-full-control", "emailAddress=a@example.com"));

        assertThat(headers.forOwner(ANN, BOB).grants())
                .containsExactly(
                        new Grant(Group.ALL_USERS, Permission.READ),
                        new Grant(new Grantee.EmailAddress("a@example.com"), Permission.FULL_CONTROL),
                        new Grant(new CanonicalUser("bob"), Permission.READ),
                        new Grant(new CanonicalUser("t$carl"), Permission.WRITE));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "x-amz-acl        | secret      | INVALID_ARGUMENT",
                "x-amz-grant-read | bob         | INVALID_ARGUMENT",
                "x-amz-grant-read | id=\"bob    | INVALID_ARGUMENT",
                "x-amz-grant-read | id=bob carl=x | INVALID_ARGUMENT",
                "x-amz-grant-read | uri=http://example.com/ | INVALID_ARGUMENT",
                "x-amz-acl        | private     | INVALID_REQUEST",
            })
    void invalidHeadersAreRefused(String name, String value, S3Error expected) {
        Headers headers = new Headers().add("x-amz-grant-write", "id=carl").add(name, value);

        assertThatExceptionOfType(S3Exception.class)
                .isThrownBy(() -> AclHeaders.of(headers))
                .satisfies(e -> assertThat(e.error()).isEqualTo(expected));
    }

    /** Each row has the requested ACL of Ann's new object in Bob's bucket and its owner, or the error's name. */
    @ParameterizedTest
    @CsvSource({
        "BucketOwnerEnforced, , bob",
        "BucketOwnerEnforced, bucket-owner-full-control, bob",
        "BucketOwnerEnforced, private, AccessControlListNotSupported",
        "BucketOwnerPreferred, , ann",
        "BucketOwnerPreferred, bucket-owner-full-control, bob",
        "BucketOwnerPreferred, private, ann",
        "ObjectWriter, , ann",
        "ObjectWriter, bucket-owner-full-control, ann",
    })
    void ownershipControlsDecideWhoOwnsANewObject(String control, @Nullable String canned, String expected) {
        ObjectOwnership ownership = ObjectOwnership.named(control);
        assertThat(ownership).isNotNull();
        AclHeaders headers = AclHeaders.of(canned == null ? new Headers() : new Headers().add("x-amz-acl", canned));

        String actual;
        try {
            actual = ownership.ofNewObject(headers, ANN, BOB).owner();
        } catch (S3Exception e) {
            actual = e.error().code();
        }

        assertThat(actual).isEqualTo(expected);
    }

    @Test
    void enforcedOwnershipNeedsABucketThatGrantsNothingToOthers() {
        AccessControlList shared = CannedAcl.PUBLIC_READ.forOwner(ANN, ANN);

        ObjectOwnership.BUCKET_OWNER_ENFORCED.requireCompatible(AccessControlList.ofPrivate(ANN));
        ObjectOwnership.OBJECT_WRITER.requireCompatible(shared);
        assertThatExceptionOfType(S3Exception.class)
                .isThrownBy(() -> ObjectOwnership.BUCKET_OWNER_ENFORCED.requireCompatible(shared))
                .satisfies(e -> assertThat(e.error()).isEqualTo(S3Error.INVALID_BUCKET_ACL_WITH_OBJECT_OWNERSHIP));
    }

    @Test
    void aPublicAccessBlockRefusesPublicAcls() {
        PublicAccessBlock block = new PublicAccessBlock(true, false, false, false);

        block.requireAllowed(CannedAcl.LOG_DELIVERY_WRITE.forOwner(ANN, ANN));
        PublicAccessBlock.NONE.requireAllowed(CannedAcl.PUBLIC_READ.forOwner(ANN, ANN));
        for (CannedAcl canned :
                List.of(CannedAcl.PUBLIC_READ, CannedAcl.PUBLIC_READ_WRITE, CannedAcl.AUTHENTICATED_READ)) {
            assertThatExceptionOfType(S3Exception.class)
                    .isThrownBy(() -> block.requireAllowed(canned.forOwner(ANN, ANN)))
                    .satisfies(e -> assertThat(e.error()).isEqualTo(S3Error.ACCESS_DENIED));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "true, false, false, false",
        "false, true, false, false",
        "false, false, true, true",
        "false, false, false, false",
    })
    void aPublicAccessBlockIsStoredAsText(boolean acls, boolean ignore, boolean policy, boolean restrict) {
        PublicAccessBlock block = new PublicAccessBlock(acls, ignore, policy, restrict);

        assertThat(PublicAccessBlock.of(block.toString())).isEqualTo(block);
    }
}
