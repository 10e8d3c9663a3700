package io.spirula.rgw.s3;

import io.spirula.common.env.Futures;
import io.spirula.common.http.message.Response;
import io.spirula.common.stream.ByteSource;
import io.spirula.common.tenant.AddressTenants;
import io.spirula.rgw.auth.AuthenticatedRequest;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.AuditTrail;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.ratelimit.RateLimit;
import io.spirula.rgw.ratelimit.RateLimiter;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.usage.UsageCounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts one request for the performance counters, the usage log and the ops log, and checks it against the rate limits
 * of its user and its bucket.
 */
final class RequestUsageMeter {
    private static final String ANONYMOUS = "anonymous";
    private static final int NOT_FOUND = 404;
    private static final int FIRST_ERROR = 400;

    private final RequestMeters meters;
    private final boolean log;
    private final @Nullable OpsLogEntry entry;
    private final long sinceNanos;
    private final List<RateLimiter.RequestCharge> uses = new ArrayList<>();
    private long received;
    private RateLimiter.@Nullable RequestCharge ofOthersBucket;
    private @Nullable RequestContext call;
    private String category = "";
    private final Request request;
    private @Nullable String signer;

    /** Whether a download is no success yet: the client gets an error if its body fails before the first byte. */
    private boolean awaitsFirstByte;

    /** Starts to meter a request that has just arrived. */
    RequestUsageMeter(Request request, RequestMeters meters, S3ServiceOptions options) {
        this.meters = meters;
        log = options.usageLog();
        Consumer<String> opsLog = options.opsLog();
        entry = opsLog == null ? null : new OpsLogEntry(request, meters.clock(), opsLog);
        this.request = request;
        sinceNanos = meters.clock().nanoTime();
    }

    /** Returns the request with a body that is counted while it is read. */
    Request counted() {
        return request.withBody(counted(request.body(), size -> received += size));
    }

    private static ByteSource counted(ByteSource source, LongConsumer counter) {
        return source.through(next -> next.thenApply(piece -> {
            counter.accept(piece.size());
            return piece;
        }));
    }

    /**
     * Records the signing user (null if anonymous) and returns the key for fair sharing of the gateway: the IAM
     * account, the user ID or the client's network.
     */
    String identify(@Nullable User user) {
        signer = user == null ? null : user.id();
        String name = user == null
                ? AddressTenants.anonymous(request.peer())
                : Objects.requireNonNullElse(user.account(), user.id());
        request.headers().set(Request.SENDER, name);
        return name;
    }

    /** Charges a request to the rate limits of its user and bucket. Fails with SlowDown if either limit is exceeded. */
    void start(RequestContext started, Route route) {
        call = started;
        category = route.category();
        if (entry != null) {
            entry.started(started);
        }
        boolean read = started.request().isRead();
        User user = started.user();
        Bucket bucket = started.found();
        if (user == null) {
            use(ANONYMOUS, null, ANONYMOUS, read);
        } else {
            use("user " + user.id(), user.settings().get(RateLimit.SETTING), "user", read);
        }
        User member = started.caller().ownUser();
        if (member != null && member.account() != null) {
            RateLimit own = RateLimit.of(member.settings().get(RateLimit.SETTING));
            if (own.enabled()) {
                uses.add(meters.limiter().use("user " + member.id(), own, read));
            }
        }
        if (bucket != null) {
            RateLimiter.RequestCharge ofBucket =
                    use("bucket " + bucket.id(), bucket.document(RateLimit.SETTING), "bucket", read);
            ofOthersBucket = started.userId().equals(bucket.owner()) ? null : ofBucket;
        }
        meters.admit(request, uses);
    }

    private RateLimiter.@Nullable RequestCharge use(String name, @Nullable String own, String scope, boolean read) {
        RateLimit limit = meters.limit(own, scope);
        if (!limit.enabled()) {
            return null;
        }
        uses.add(meters.limiter().use(name, limit, read));
        return uses.getLast();
    }

    /** Returns the request's audit trail, or null if there is no ops log. */
    @Nullable
    AuditTrail audit() {
        return entry == null ? null : entry.audit();
    }

    void authenticated(AuthenticatedRequest sender) {
        if (entry != null) {
            entry.authenticated(sender);
        }
    }

    /** Notes the failure of the request's future, and returns its cause. */
    Throwable failed(Throwable failure) {
        Throwable cause = Futures.cause(failure);
        if (entry != null) {
            entry.failed(cause);
        }
        return cause;
    }

    /** Counts the request and returns the response with a body that is counted while it is sent. */
    Response finish(Response answer) {
        Response response = entry == null ? answer : entry.finish(answer, signer, category, received);
        if (response.status() == S3Error.ACCESS_DENIED.status()) {
            meters.denials().add(signer, request, category);
        }
        meters.counters().add(category, received, response, meters.clock().nanoTime() - sinceNanos);
        boolean refused = response.status() >= FIRST_ERROR && response.status() != NOT_FOUND;
        if (refused && ofOthersBucket != null && uses.remove(ofOthersBucket)) {
            ofOthersBucket.cancel(); // Strangers must not lock the owner out.
        }
        uses.forEach(use -> use.transferred(received));
        Consumer<UsageCounts> usage = log && call != null ? usage(call, response) : null;
        call = null; // An unread response must not retain the bucket and policies: no budget covers them.
        if (usage == null && uses.isEmpty()) {
            return response;
        }
        boolean isSuccess = response.status() < FIRST_ERROR;
        awaitsFirstByte = isSuccess && response.length() > 0 && request.method().equals("GET");
        if (usage != null) {
            usage.accept(new UsageCounts(0, received, 1, isSuccess && !awaitsFirstByte ? 1 : 0));
        }
        ByteSource body = counted(response.body(), size -> {
            if (size > 0) {
                uses.forEach(use -> use.transferred(size));
                if (usage != null) {
                    usage.accept(new UsageCounts(size, 0, 0, awaitsFirstByte ? 1 : 0));
                }
                awaitsFirstByte = false;
            }
        });
        return new Response(response.status(), response.headers(), body, response.length());
    }

    /**
     * Returns a consumer that adds traffic to the usage log of the bucket's owner. As in Ceph, a 404 response is logged
     * under the bucket name "-".
     */
    private Consumer<UsageCounts> usage(RequestContext finished, Response response) {
        Bucket bucket = finished.found();
        User user = finished.user();
        String owner = bucket != null ? bucket.owner() : user != null ? user.id() : ANONYMOUS;
        boolean missing = bucket == null && !finished.target().isService() && response.status() >= FIRST_ERROR;
        String name = missing || response.status() == NOT_FOUND
                ? "-"
                : finished.target().bucket();
        return traffic -> meters.usageLog().add(owner, name, category, traffic);
    }
}
