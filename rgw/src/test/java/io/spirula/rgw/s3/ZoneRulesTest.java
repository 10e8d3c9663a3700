package io.spirula.rgw.s3;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.rgw.s3.S3Fixture.Answer;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.sync.OpenZone;
import io.spirula.rgw.sync.SyncLimits;
import io.spirula.rgw.zone.Period;
import io.spirula.rgw.zone.RealmMembership;
import io.spirula.rgw.zone.ZoneConfigStore;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests what clients notice of zone groups and of read-only zones. */
class ZoneRulesTest {
    private final S3Fixture s3 = new S3Fixture();

    private void join(boolean readOnly) {
        Period period = Period.first("r", "earth", "p")
                .with(Period.ZoneGroup.named("1", "us")
                        .with(new Period.Zone("e", "east", List.of(), readOnly, true, List.of())))
                .with(Period.ZoneGroup.named("2", "eu").with(new Period.Zone("p", "paris", List.of("http://paris"))));
        join(period.next(period, "p"));
    }

    private Period period() {
        return new ZoneConfigStore(s3.store.table("root")).membership().join().period();
    }

    private void join(Period period) {
        ZoneConfigStore store = new ZoneConfigStore(s3.store.table("root"));
        store.put(ZoneConfigStore.PERIOD, period).join();
        store.put(ZoneConfigStore.SELF, new RealmMembership.ZoneIdentity("e", "key", "secret"))
                .join();
        OpenZone.open(
                        s3.gateway,
                        s3.reactor,
                        (url, header, body, timeout) -> new CompletableFuture<>(),
                        SyncLimits.DEFAULT)
                .join();
    }

    @Test
    void aBucketOfAnotherZoneGroupIsRedirected() {
        join(false);
        String inEurope =
                "<CreateBucketConfiguration><LocationConstraint>eu</LocationConstraint></CreateBucketConfiguration>";
        s3.send("PUT", "/near");
        assertThat(s3.sendAs("alice", "PUT", "/far", inEurope).status()).isEqualTo(200);

        Answer answer = s3.send("PUT", "/far/a%20b?tagging");
        assertThat(answer.code()).isEqualTo("PermanentRedirect");
        assertThat(answer.headers().get("location")).isEqualTo("http://paris/far/a%20b?tagging");
        assertThat(s3.send("GET", "/far?location").body()).contains(">eu<");
        assertThat(s3.send("GET", "/near?location").body()).contains(">us<");
        assertThat(s3.send("PUT", "/near/key").status()).isEqualTo(200);
        assertThat(s3.sendAs("alice", "PUT", "/near/copy", "", "x-amz-copy-source", "far/key")
                        .code())
                .isEqualTo("InvalidRequest");
    }

    /** To a gateway, a group that it does not know yet looks like a deleted one. */
    @Test
    void aBucketOfAnUnknownZoneGroupIsNeitherEmptyNorAcceptsObjects() {
        join(false);
        s3.sendAs(
                "alice",
                "PUT",
                "/far",
                "<CreateBucketConfiguration><LocationConstraint>eu</LocationConstraint></CreateBucketConfiguration>");
        Period both = period();
        join(both.without(both.group("eu")));

        assertThat(s3.send("PUT", "/far/key").status()).isEqualTo(503);
        assertThat(s3.send("GET", "/far").status()).isEqualTo(503);

        Period otherRealm = Period.first("r2", "mars", "p").with(both.group("us"));
        join(otherRealm.next(otherRealm, "p"));
        assertThat(s3.send("PUT", "/far/key").status()).isEqualTo(200);
    }

    @Test
    void theBucketsOfTheFirstZoneGroupDoNotPassToTheNextOne() {
        join(false);
        s3.send("PUT", "/near");
        Period both = period();
        Period.ZoneGroup later = Period.ZoneGroup.named("3", "asia").with(requireNonNull(both.zone("e")));
        join(both.next(both.without(both.group("us")).without(both.group("eu")).with(later), "q"));

        assertThat(s3.send("GET", "/near").status()).isEqualTo(503);
        s3.send("PUT", "/new");
        assertThat(s3.send("PUT", "/new/key").status()).isEqualTo(200);
    }

    @Test
    void aBucketIsNotConfirmedInAnotherGroupThanTheWantedOne() {
        join(false);
        s3.send("PUT", "/near");
        String wish =
                "<CreateBucketConfiguration><LocationConstraint>%s</LocationConstraint></CreateBucketConfiguration>";

        assertThat(s3.sendAs("alice", "PUT", "/far", wish.replace("%s", "ue")).code())
                .isEqualTo("InvalidLocationConstraint");
        assertThat(s3.sendAs("alice", "PUT", "/near", wish.replace("%s", "eu")).code())
                .isEqualTo("BucketAlreadyOwnedByYou");
        assertThat(s3.sendAs("alice", "PUT", "/near", wish.replace("%s", "us")).status())
                .isEqualTo(200);
    }

    /** Only a comparison with another zone of the group would ever remove these records. */
    @Test
    void theOnlyZoneOfAGroupKeepsNoRecordsOfDeletions() {
        join(false);
        s3.send("PUT", "/near");
        s3.send("PUT", "/near/key");
        s3.send("DELETE", "/near/key");

        Table index = s3.store.table(
                requireNonNull(s3.gateway.buckets().find("", "near").join()).table());
        assertThat(ScanPosition.start(TableSection.REMOVED)
                        .scan(index, 1)
                        .join()
                        .entries())
                .isEmpty();
    }

    @Test
    void aRealmOfABuildWithoutZoneGroupsIsRefusedInOneLine() {
        ZoneConfigStore store = new ZoneConfigStore(s3.store.table("root"));
        store.put(ZoneConfigStore.PERIOD, Map.of("realmId", "r", "group", Map.of()))
                .join();

        assertThatThrownBy(() -> store.membership().join()).hasMessageContaining("a build without zone groups");
    }

    @Test
    void aReadOnlyZoneRefusesAllChangesOfBucketsAndObjects() {
        s3.send("PUT", "/bucket");
        s3.send("PUT", "/bucket/key");
        join(true);

        for (String request : List.of(
                "PUT /other", "PUT /bucket/key", "DELETE /bucket/key", "POST /bucket/key?uploads", "DELETE /bucket")) {
            String[] words = request.split(" ", 2);
            assertThat(s3.send(words[0], words[1]).body()).as(request).contains("AccessDenied", "read-only");
        }
        assertThat(s3.send("GET", "/bucket/key").status()).isEqualTo(200);
    }

    @Test
    void aRedirectTellsTheRegion() {
        join(false);
        String inEurope =
                "<CreateBucketConfiguration><LocationConstraint>eu</LocationConstraint></CreateBucketConfiguration>";
        s3.sendAs("alice", "PUT", "/far", inEurope);
        assertThat(s3.send("HEAD", "/far").headers().get("x-amz-bucket-region")).isEqualTo("eu");
    }
}
