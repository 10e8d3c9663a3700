package io.spirula.rgw.s3;

import io.spirula.common.env.Clock;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.rgw.message.AccessDeniedLog;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.ratelimit.RateLimit;
import io.spirula.rgw.ratelimit.RateLimiter;
import io.spirula.rgw.usage.UsageLog;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The limits, counters and logs against which one reactor meters its requests.
 *
 * @param defaults the gateway-wide settings, among them the default rate limits
 */
record RequestMeters(
        Clock clock,
        RateLimiter limiter,
        Map<String, String> defaults,
        RequestCounters counters,
        ThrottleLedger tenants,
        AccessDeniedLog denials,
        UsageLog usageLog) {
    /** Returns the rate limit of a user or bucket if it is enabled, and otherwise the default of its scope. */
    RateLimit limit(@Nullable String own, String scope) {
        RateLimit limit = RateLimit.of(own);
        return limit.enabled() ? limit : RateLimit.of(defaults.get(RateLimit.SETTING + "-" + scope));
    }

    /** Starts a request's charges. Fails with SlowDown, and clears them, if one exceeds its limit. */
    void admit(Request request, List<RateLimiter.RequestCharge> uses) {
        Duration delay = uses.isEmpty() ? Duration.ZERO : limiter.start(uses);
        if (!delay.isZero()) {
            uses.clear(); // A refused request does not count.
            tenants.record(request.headers().get(Request.SENDER, ""), "rate limit", ThrottleLedger.Effect.REFUSED);
            throw S3Error.SLOW_DOWN
                    .exception()
                    .withHeader(
                            "retry-after", Long.toString(delay.plusMillis(999).toSeconds()));
        }
    }
}
