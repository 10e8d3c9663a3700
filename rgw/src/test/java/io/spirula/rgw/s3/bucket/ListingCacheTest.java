package io.spirula.rgw.s3.bucket;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.ObjectListing;
import io.spirula.rgw.storage.User;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Lists of a bucket with the keys a to t, in pages of two. */
class ListingCacheTest {
    private final S3Fixture s3 = new S3Fixture();
    private final S3Fixture other = new S3Fixture(s3);

    @BeforeEach
    void fill() {
        s3.send("PUT", "/bucket");
        for (char key = 'a'; key <= 't'; key++) {
            put(String.valueOf(key));
        }
        s3.slow.scans = 0;
    }

    private void put(String key) {
        assertThat(other.sendAs("alice", "PUT", "/bucket/" + key, "data").status())
                .isEqualTo(200);
    }

    private static String after(String marker) {
        return "/bucket?max-keys=2&marker=" + marker;
    }

    private static List<String> keys(S3Fixture.Answer answer) {
        return answer.xml("ListBucketResult").all("Contents").stream()
                .map(entry -> entry.required("Key"))
                .toList();
    }

    private List<String> page(String marker) {
        return keys(s3.send("GET", after(marker)));
    }

    /** Lists from the beginning up to a key. */
    private void listUpTo(String last) {
        for (String marker = ""; !marker.equals(last); ) {
            marker = page(marker).getLast();
        }
    }

    @Test
    void theNextTwoPagesAreReadAheadFromTheSecondPageOn() {
        assertThat(page("")).containsExactly("a", "b");
        assertThat(s3.slow.scans).isEqualTo(1);
        assertThat(page("b")).containsExactly("c", "d");
        assertThat(s3.slow.scans).isEqualTo(4);
        assertThat(page("d")).containsExactly("e", "f");
        assertThat(s3.slow.scans).isEqualTo(5);
    }

    @Test
    void anUnchangedBucketIsListedAgainFromMemory() {
        listUpTo("t");
        assertThat(s3.slow.scans).isEqualTo(10);

        listUpTo("t");
        listUpTo("t");

        assertThat(s3.slow.scans).as("the first page, once").isEqualTo(11);
    }

    @Test
    void aKeptPageShowsWhatAnotherGatewayHasChanged() {
        listUpTo("t");

        put("dd");
        assertThat(page("d")).containsExactly("dd", "e");
        other.send("DELETE", "/bucket/g");
        assertThat(page("f")).containsExactly("h", "i");
        put("u");
        assertThat(s3.send("GET", after("r")).body()).contains("<IsTruncated>true");
    }

    @Test
    void aPageThatIsOnItsWayShowsAChangeBeforeItsRequest() {
        listUpTo("d");
        s3.slow.holdsPages = true;
        page("d");
        assertThat(s3.slow.waiting()).as("the page after h").isEqualTo(1);

        put("hh");
        CompletableFuture<Response> next = s3.start("alice", "GET", after("h"), "");
        s3.slow.release();
        s3.reactor.runUntil(Duration.ZERO, next::isDone);

        assertThat(keys(S3Fixture.read(next.resultNow()))).containsExactly("hh", "i");
    }

    @Test
    void aPageThatCouldNotBeReadAheadIsReadOnRequest() {
        listUpTo("d");
        s3.slow.failsPages = true;
        assertThat(page("d")).containsExactly("e", "f");
        s3.slow.failsPages = false;

        assertThat(page("h")).containsExactly("i", "j");
    }

    @Test
    void nothingIsReadAheadWhileTheBucketKeepsChanging() {
        for (String marker : List.of("", "b", "d", "f")) {
            put("z");
            page(marker);
        }

        assertThat(s3.slow.scans).isEqualTo(4);
    }

    @Test
    void aKeptPageIsForOneFormOfRequestAndForThoseWhoMayList() {
        put("b%20b");
        page("");
        assertThat(page("b")).containsExactly("b b", "c");

        assertThat(keys(s3.send("GET", after("b") + "&encoding-type=url"))).containsExactly("b%20b", "c");
        assertThat(s3.send("GET", "/bucket?list-type=2&max-keys=2&start-after=b")
                        .body())
                .doesNotContain("<Owner>");
        assertThat(s3.sendAs("bob", "GET", after("b"), "").status()).isEqualTo(403);
    }

    @Test
    void aKeptPageShowsTheNewNameOfAnOwner() {
        listUpTo("t");

        User before = requireNonNull(other.gateway.users().find("alice").join());
        other.gateway
                .users()
                .replace(
                        before,
                        new User("alice", "Alice Smith").withKey(before.keys().getFirst()))
                .join();

        assertThat(s3.send("GET", after("d")).body()).contains("<DisplayName>Alice Smith<");
    }

    @Test
    void leastRecentlyUsedPagesAreEvicted() {
        ListingCache cache = new ListingCache(Runnable::run, 4000); // for two pages
        Bucket bucket = requireNonNull(s3.gateway.buckets().find("", "bucket").join());

        for (String prefix : List.of("z", "a", "b", "a", "c", "a", "b")) {
            ObjectListing.Query range = new ObjectListing.Query(Bytes.of(prefix), Bytes.EMPTY, Bytes.EMPTY, null, 2);
            ListingPage.PageKey selection =
                    new ListingPage.PageKey(bucket.id(), range, new ListingKeyEncoding(false), false);
            cache.find(selection, s3.gateway.storage().objects(bucket), s3.gateway.users())
                    .join();
        }

        assertThat(s3.slow.scans).as("z, a, b, c, and b again").isEqualTo(5);
    }
}
