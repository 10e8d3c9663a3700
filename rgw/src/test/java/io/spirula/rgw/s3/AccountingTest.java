package io.spirula.rgw.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.rgw.ratelimit.RateLimit;
import io.spirula.rgw.s3.S3Fixture.Answer;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import io.spirula.rgw.xml.XmlElement;
import java.time.Duration;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AccountingTest {
    private final S3Fixture s3 = new S3Fixture();

    private void limit(RateLimit limit) {
        User alice = s3.gateway.users().find("alice").join();
        s3.gateway
                .users()
                .replace(alice, alice.withSetting(RateLimit.SETTING, limit.text()))
                .join();
    }

    @Test
    void concurrentRequestsCreateNoMoreBucketsThanAllowed() {
        User carol = s3.user("carol");
        s3.gateway.users().replace(carol, carol.withMaxBuckets(2)).join();
        s3.slow.holdsChanges = true;
        var responses = Stream.of("/one", "/two", "/three")
                .map(path -> s3.start("carol", "PUT", path, ""))
                .toList();
        s3.reactor.advance(Duration.ZERO);
        s3.slow.release();
        s3.reactor.runUntil(Duration.ZERO, responses.getLast()::isDone);
        assertThat(responses).map(r -> S3Fixture.read(r.join()).code()).containsExactly("", "", "TooManyBuckets");
    }

    @Test
    void requestsFarFromTheLimitRunConcurrentlyAndStillStopAtIt() {
        User carol = s3.user("carol");
        s3.gateway.users().replace(carol, carol.withMaxBuckets(40)).join();
        s3.slow.holdsChanges = true;
        var responses = IntStream.range(0, 100)
                .mapToObj(n -> s3.start("carol", "PUT", "/bucket" + n, ""))
                .toList();
        s3.reactor.advance(Duration.ZERO);
        s3.slow.release();
        s3.reactor.runUntil(Duration.ZERO, () -> responses.stream().allMatch(response -> response.isDone()));
        assertThat(responses)
                .filteredOn(r -> S3Fixture.read(r.join()).code().equals("TooManyBuckets"))
                .hasSize(60);
        assertThat(s3.gateway.buckets().owned("carol", "", 100).join()).hasSize(40);
    }

    @Test
    void aUserOverTheLimitIsToldWhenToComeBack() {
        s3.send("PUT", "/shop");
        limit(new RateLimit(true, 2, 0, 0, 0));
        s3.send("GET", "/shop");
        s3.send("GET", "/shop");
        Answer refused = s3.send("GET", "/shop");
        assertThat(refused.status()).isEqualTo(503);
        assertThat(refused.code()).isEqualTo("SlowDown");
        assertThat(refused.headers().get("retry-after")).isEqualTo("30");
        assertThat(s3.send("PUT", "/shop/key").status()).isEqualTo(200); // writes have a limit of their own
        s3.now = s3.now.plusSeconds(30);
        assertThat(s3.send("GET", "/shop").status()).isEqualTo(200);
        assertThat(s3.send("GET", "/shop").status()).isEqualTo(503);
    }

    /** A request that exceeds the limit for bytes is completed, and delays the next ones for two minutes at most. */
    @Test
    void transferredBytesDelayTheNextRequests() {
        s3.send("PUT", "/shop");
        limit(new RateLimit(true, 0, 0, 0, 100));
        assertThat(s3.sendAs("alice", "PUT", "/shop/key", "x".repeat(100_000)).status())
                .isEqualTo(200);
        assertThat(s3.send("PUT", "/shop/key").headers().get("retry-after")).isEqualTo("120");
        s3.now = s3.now.plus(Duration.ofMinutes(2));
        assertThat(s3.send("PUT", "/shop/key").status()).isEqualTo(200);
    }

    /** Upstream Ceph 16.2.15 counts the same requests in the same categories. */
    @Test
    void theUsageLogCountsRequestsByCategory() {
        User alice = s3.gateway.users().find("alice").join();
        s3.gateway
                .users()
                .replace(alice, alice.withSetting(UserSettingNames.CAPABILITY + "usage", "*"))
                .join();
        s3.send("PUT", "/bk1");
        for (String key : new String[] {"k0", "k1", "k2"}) {
            s3.sendAs("alice", "PUT", "/bk1/" + key, "x".repeat(5000));
        }
        s3.send("GET", "/bk1/k0");
        s3.send("DELETE", "/bk1/k2");
        s3.sendAs("bob", "GET", "/bk1/k0", "");
        s3.send("GET", "/bk1/missing");
        s3.gateway.usageLog().flush().join();
        s3.now = s3.now.plus(Duration.ofHours(1));
        s3.send("GET", "/bk1/k0");
        s3.gateway.usageLog().flush().join();

        String traffic = "'bytes_sent':%d,'bytes_received':%d,'ops':%d,'successful_ops':%d";
        assertThat(s3.send("GET", "/admin/usage?uid=alice&bucket=bk1&show-entries=false")
                        .body())
                .startsWith(quoted("{'summary':[{'user':'alice','categories':["
                        + "{'category':'create_bucket'," + traffic.formatted(0, 0, 1, 1)
                        + "},{'category':'delete_obj'," + traffic.formatted(0, 0, 1, 1)
                        + "},{'category':'get_obj',"))
                .contains(quoted("{'category':'put_obj'," + traffic.formatted(0, 15000, 3, 3) + "}],'total'"));
        assertThat(s3.send("GET", "/admin/usage?uid=alice&categories=get_obj&start=2026-03-01%2013:00:00")
                        .body())
                .isEqualTo(quoted("{'entries':[{'user':'alice','buckets':[{'bucket':'bk1',"
                        + "'time':'2026-03-01T13:00:00.000000Z','epoch':1772370000,'owner':'alice','categories':["
                        + "{'category':'get_obj'," + traffic.formatted(5000, 0, 1, 1) + "}]}]}],"
                        + "'summary':[{'user':'alice','categories':[{'category':'get_obj',"
                        + traffic.formatted(5000, 0, 1, 1) + "}],'total':{" + traffic.formatted(5000, 0, 1, 1)
                        + "}}]}"));
        s3.send("DELETE", "/admin/usage?uid=alice");
        assertThat(s3.send("GET", "/admin/usage?uid=alice").body()).isEqualTo(quoted("{'entries':[],'summary':[]}"));
    }

    @Test
    void aDownloadThatCannotBeReadIsNoSuccess() {
        User alice = s3.gateway.users().find("alice").join();
        s3.gateway
                .users()
                .replace(alice, alice.withSetting(UserSettingNames.CAPABILITY + "usage", "*"))
                .join();
        s3.send("PUT", "/bk1");
        s3.sendAs("alice", "PUT", "/bk1/large", "x".repeat(20_000));
        s3.slow.isDamaged = _ -> true;
        assertThat(s3.start("alice", "GET", "/bk1/large", "").join().body().next())
                .isCompletedExceptionally();
        s3.slow.isDamaged = _ -> false;
        s3.gateway.usageLog().flush().join();
        assertThat(s3.send("GET", "/admin/usage?uid=alice&categories=get_obj").body())
                .contains(quoted("'ops':1,'successful_ops':0"));
    }

    private static String quoted(String text) {
        return text.replace('\'', '"');
    }

    @Test
    void usersSeeWhatTheirBucketsHold() {
        s3.send("PUT", "/shop");
        s3.sendAs("alice", "PUT", "/shop/key", "hello");
        XmlElement usage = s3.send("GET", "/?usage").xml("Usage");
        XmlElement summary = usage.all("Summary").getFirst();
        assertThat(summary.required("QuotaMaxBytes")).isEqualTo("-1");
        assertThat(summary.required("QuotaMaxBuckets")).isEqualTo("1000");
        assertThat(summary.required("TotalBytes")).isEqualTo("5");
        assertThat(summary.required("TotalBytesRounded")).isEqualTo("4096");

        Answer head = s3.send("HEAD", "/shop");
        assertThat(head.headers().get("x-rgw-object-count")).isEqualTo("1");
        assertThat(head.headers().get("x-rgw-quota-max-buckets")).isEqualTo("1000");
        // Clients of Ceph 20.2 have to ask for the counters.
        Answer asked = s3.send("HEAD", "/shop?read-stats=true");
        assertThat(asked.headers().get("x-rgw-object-count")).isEqualTo("1");
    }

    @Test
    void refusedStrangersDoNotUseUpTheLimitOfABucket() {
        s3.send("PUT", "/shop");
        var buckets = s3.gateway.buckets();
        String limit = new RateLimit(true, 1, 0, 0, 0).text();
        buckets.update(buckets.find("", "shop").join(), b -> b.withDocument(RateLimit.SETTING, limit))
                .join();

        assertThat(s3.sendAs("bob", "GET", "/shop", "").status()).isEqualTo(403);
        assertThat(s3.send("GET", "/shop").status()).isEqualTo(200);
        assertThat(s3.send("GET", "/shop").status()).isEqualTo(503);
    }
}
