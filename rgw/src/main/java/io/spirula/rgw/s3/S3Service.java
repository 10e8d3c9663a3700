package io.spirula.rgw.s3;

import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import io.spirula.common.http.message.Response;
import io.spirula.common.metrics.PerfCounters;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.admin.UserAdmin;
import io.spirula.rgw.admin.rest.AdminApi;
import io.spirula.rgw.auth.Authenticator;
import io.spirula.rgw.iam.CallerResolver;
import io.spirula.rgw.iam.IssuerCache;
import io.spirula.rgw.iam.action.WebIdentityAction;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.notification.EndpointCheck;
import io.spirula.rgw.operation.Authorizer;
import io.spirula.rgw.operation.NotificationEventResolver;
import io.spirula.rgw.ratelimit.RateLimiter;
import io.spirula.rgw.replication.ReplicationStatus;
import io.spirula.rgw.s3.cors.Cors;
import io.spirula.rgw.s3.logging.AccessLog;
import io.spirula.rgw.s3.logging.LogObjectWriter;
import io.spirula.rgw.s3.object.HttpTime;
import io.spirula.rgw.storage.GatewayStorageLayer;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Handles the gateway's requests on one reactor: gives each an ID, meters it, and passes it to
 * {@link RequestPipelines}.
 */
public final class S3Service {
    private final Clock clock;
    private final RequestTargetParser targetParser;
    private final Authorizer access;
    private final CallerResolver callers;
    private final IssuerCache issuers;
    private final RateLimiter limiter;
    private final S3ServiceOptions options;
    private final Supplier<List<ReplicationStatus>> replicated;
    private final EndpointCheck endpoints;
    private final AccessLog log;
    private final RequestCounters counters;
    private final RequestMeters meters;
    private final ErrorResponses errors;
    private final RequestPipelines pipelines;

    /**
     * The source of request IDs, which need not be secret. The gateway's own source takes a lock that all threads
     * share.
     */
    private final RandomGenerator requestIds;

    /**
     * Creates the S3 request handler.
     *
     * @param reactor the reactor on which the gateway's store completes its futures
     */
    public S3Service(
            GatewayStorageLayer gateway,
            Reactor reactor,
            Authenticator authenticator,
            RequestTargetParser targetParser,
            S3ServiceOptions options) {
        this(gateway, reactor, authenticator, targetParser, options, List::of, EndpointCheck.NONE, null);
    }

    /**
     * Creates the handler of a gateway that replicates buckets to targets.
     *
     * @param replicated returns the statuses of these buckets, on any thread
     * @param endpoints checks the endpoints of new topics
     */
    public S3Service(
            GatewayStorageLayer gateway,
            Reactor reactor,
            Authenticator authenticator,
            RequestTargetParser targetParser,
            S3ServiceOptions options,
            Supplier<List<ReplicationStatus>> replicated,
            EndpointCheck endpoints) {
        this(gateway, reactor, authenticator, targetParser, options, replicated, endpoints, null);
    }

    /**
     * @param main the handler on the main reactor, whose rate limits, counters and policies this one shares; null for
     *     itself
     */
    private S3Service(
            GatewayStorageLayer gateway,
            Reactor reactor,
            Authenticator authenticator,
            RequestTargetParser targetParser,
            S3ServiceOptions options,
            Supplier<List<ReplicationStatus>> replicated,
            EndpointCheck endpoints,
            @Nullable S3Service main) {
        this.endpoints = endpoints;
        this.replicated = replicated;
        AdmissionControl admission = new AdmissionControl(
                reactor, gateway.tenants(), gateway.heapBytes(), gateway.store().isLocal());
        this.issuers = main == null ? new IssuerCache(options.webIdentity(), gateway.clock()) : main.issuers;
        WebIdentityAction webIdentity = new WebIdentityAction(issuers, reactor, options.userDefaults()::newUser);

        this.options = options;
        Cors cors = new Cors(options.corsOrigins());
        this.limiter = main == null ? new RateLimiter(gateway.clock()) : main.limiter;
        AdminApi admin = new AdminApi(
                new UserAdmin(gateway.metadata(), gateway.storage(), gateway.ids(), options.userDefaults()),
                options.adminEntry(),
                replicated,
                gateway.keys(),
                gateway.usageLog());
        this.clock = gateway.clock();
        this.requestIds =
                new SplittableRandom(HexFormat.fromHexDigitsToLong(gateway.ids().unique(), 0, 16));
        this.targetParser = targetParser;
        this.access = main == null ? new Authorizer() : main.access;
        this.callers = main == null
                ? new CallerResolver(
                        gateway.metadata(), gateway.ids(), options.webIdentity().operator())
                : main.callers.onReactor(gateway.metadata(), gateway.ids());
        var logObjects = new LogObjectWriter(
                gateway.metadata(), gateway.storage(), gateway.keys(), gateway.ids(), gateway.background(), access);
        this.log = new AccessLog(main == null ? logObjects : logObjects.withHistoryOf(main.log.objects()));
        this.counters = main == null ? new RequestCounters(gateway::backgroundFailures) : main.counters;
        this.meters = new RequestMeters(
                clock,
                limiter,
                gateway.metadata().global(),
                counters,
                gateway.tenants(),
                gateway.denials(),
                gateway.usageLog());
        Routes routes = new Routes(gateway, reactor, options.apis(), webIdentity, endpoints, log);
        this.errors = new ErrorResponses(targetParser, admin);
        this.pipelines = new RequestPipelines(
                new AuthenticationStages(
                        gateway.users(), gateway.buckets(), authenticator, targetParser, cors, options),
                new ContextStages(
                        gateway.metadata(),
                        gateway.storage(),
                        gateway.ids(),
                        reactor,
                        targetParser,
                        admission,
                        callers,
                        access,
                        routes),
                new ResponseStages(cors, log, errors, gateway.background()),
                new OperationStages(
                        gateway.buckets(), gateway.metadata().multisite(), gateway.storeErrors(), targetParser),
                admin);
    }

    /** Returns the handler for a further reactor of this gateway. Rate limits and counters apply to both together. */
    public S3Service onReactor(GatewayStorageLayer layer, Reactor other, Authenticator itsAuthenticator) {
        return new S3Service(layer, other, itsAuthenticator, targetParser, options, replicated, endpoints, this);
    }

    /** Returns the performance counters of the requests. */
    public PerfCounters counters() {
        return counters.group();
    }

    /** Handles a request. Errors become S3 error responses, so the future fails only on a bug in the gateway. */
    public CompletableFuture<Response> handle(Request received) {
        Request request = options.proxy().original(received);
        String id = requestId();
        request.headers().set(NotificationEventResolver.REQUEST_ID, id);
        RequestUsageMeter meter = new RequestUsageMeter(request, meters, options);
        return FutureFailures.attempt(() -> pipelines.run(new Exchange(meter.counted(), meter)))
                .exceptionally(error -> errors.of(request, id, meter.failed(error)))
                .thenApply(meter::finish)
                .thenApply(response -> (response.headers().has("x-amz-request-id")
                                ? response
                                : response.with("x-amz-request-id", id))
                        .with("date", HttpTime.format(clock.now())));
    }

    /** Returns a new request ID in the format of radosgw. */
    private String requestId() {
        String time = HexFormat.of().toHexDigits(clock.now().getEpochSecond(), 10);
        String unique = HexFormat.of().toHexDigits(requestIds.nextLong(), 5)
                + HexFormat.of().toHexDigits(requestIds.nextLong());
        return "tx" + unique + "-" + time + "-1-default";
    }
}
