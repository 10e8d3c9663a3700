package io.spirula.rgw.s3;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.common.format.Formatter;
import io.spirula.common.json.JsonFormatter;
import io.spirula.common.metrics.PerfCounters;
import io.spirula.rgw.admin.UserAdmin;
import io.spirula.rgw.admin.rest.AdminApi;
import io.spirula.rgw.auth.AuthType;
import io.spirula.rgw.auth.AuthenticatedRequest;
import io.spirula.rgw.auth.Authenticator;
import io.spirula.rgw.auth.FormUpload;
import io.spirula.rgw.gateway.Bucket;
import io.spirula.rgw.gateway.GatewayStorageLayer;
import io.spirula.rgw.gateway.MultisiteCallbacks.BucketLocation;
import io.spirula.rgw.gateway.User;
import io.spirula.rgw.gateway.UserSettingNames;
import io.spirula.rgw.iam.Caller;
import io.spirula.rgw.iam.CallerResolver;
import io.spirula.rgw.iam.IssuerCache;
import io.spirula.rgw.iam.action.AwsQueryProtocol;
import io.spirula.rgw.iam.action.WebIdentityAction;
import io.spirula.rgw.message.Headers;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.RequestBodyBudget;
import io.spirula.rgw.message.Response;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.message.UriEncoding;
import io.spirula.rgw.message.VersionReplacedException;
import io.spirula.rgw.operation.Authorizer;
import io.spirula.rgw.operation.GatewayApi;
import io.spirula.rgw.operation.NotificationEventResolver;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.RequestTarget;
import io.spirula.rgw.operation.ResponseKeepAlive;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.policy.EvaluationBudget;
import io.spirula.rgw.ratelimit.FairScheduler;
import io.spirula.rgw.ratelimit.RateLimiter;
import io.spirula.rgw.s3.configuration.RequestPayment;
import io.spirula.rgw.s3.cors.Cors;
import io.spirula.rgw.s3.logging.AccessLog;
import io.spirula.rgw.s3.logging.LogObjectWriter;
import io.spirula.rgw.s3.object.GetObject;
import io.spirula.rgw.s3.object.HttpTime;
import io.spirula.rgw.s3.object.PostObject;
import io.spirula.rgw.s3.website.Website;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.stream.ByteSource;
import io.spirula.rgw.stream.FutureFailures;
import io.spirula.rgw.xml.ErrorDocument;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles S3 requests: authenticates the client, resolves the operation and the bucket, authorizes the operation and
 * runs it.
 */
public final class S3Service {
    private static final Logger LOG = LoggerFactory.getLogger(S3Service.class);

    private static final Route FORM = new Route(new PostObject(), Action.PUT_OBJECT, "post_obj");

    private static final Route PAGE = new Route(new GetObject(), Action.GET_OBJECT, "get_obj");

    private static final int MAX_ATTEMPTS = 100;

    private final GatewayStorageLayer gateway;
    private final Reactor reactor;
    private final Authenticator authenticator;
    private final RequestTargetParser targetParser;
    private final Authorizer access;
    private final CallerResolver callers;
    private final IssuerCache issuers;
    private final Routes routes;
    private final Cors cors;
    private final AdminApi admin;
    private final RateLimiter limiter;
    private final S3ServiceOptions options;
    private final AccessLog log;
    private final RequestCounters counters;

    /**
     * The source of request IDs, which need not be secret. The gateway's own source takes a lock that all threads
     * share.
     */
    private final RandomGenerator requestIds;

    private final AdmissionControl admission;
    private final RequestBodyBudget anonymousDocuments;

    /**
     * Creates the S3 request handler without fair scheduling between users.
     *
     * @param reactor the reactor on which the gateway's store completes its futures
     */
    public S3Service(
            GatewayStorageLayer gateway,
            Reactor reactor,
            Authenticator authenticator,
            RequestTargetParser targetParser,
            S3ServiceOptions options) {
        this(gateway, reactor, authenticator, targetParser, options, null);
    }

    /**
     * Creates the S3 request handler, optionally with fair scheduling of the reactor thread between users.
     *
     * @param cpuNanos the CPU time of the reactor thread, for fair scheduling of users; null disables fair scheduling
     */
    public S3Service(
            GatewayStorageLayer gateway,
            Reactor reactor,
            Authenticator authenticator,
            RequestTargetParser targetParser,
            S3ServiceOptions options,
            @Nullable LongSupplier cpuNanos) {
        this(gateway, reactor, authenticator, targetParser, options, cpuNanos, null);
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
            @Nullable LongSupplier cpuNanos,
            @Nullable S3Service main) {
        this.admission = new AdmissionControl(reactor, cpuNanos, gateway.heapBytes(), gateway.hasLocalStore());
        this.anonymousDocuments = new RequestBodyBudget(gateway.heapBytes());
        this.reactor = reactor;
        this.issuers = main == null ? new IssuerCache(options.webIdentity(), gateway.clock()) : main.issuers;
        WebIdentityAction webIdentity = new WebIdentityAction(issuers, reactor, options.userDefaults()::newUser);
        this.routes = new Routes(reactor, options.apis(), webIdentity, gateway.heapBytes());
        this.options = options;
        this.cors = new Cors(options.corsOrigins());
        this.limiter = main == null ? new RateLimiter(gateway.clock()) : main.limiter;
        this.admin = new AdminApi(gateway, new UserAdmin(gateway, options.userDefaults()), options.adminEntry());
        this.gateway = gateway;
        this.requestIds = new SplittableRandom(HexFormat.fromHexDigitsToLong(gateway.uniqueName(), 0, 16));
        this.authenticator = authenticator;
        this.targetParser = targetParser;
        this.access = main == null ? new Authorizer() : main.access;
        this.callers = main == null ? new CallerResolver(gateway) : main.callers.onReactor(gateway);
        this.log = new AccessLog(
                main == null
                        ? new LogObjectWriter(gateway, access)
                        : main.log.objects().onReactor(gateway));
        this.counters = main == null ? new RequestCounters(gateway::backgroundFailures) : main.counters;
    }

    /** Returns the handler for a further reactor of this gateway. Rate limits and counters apply to both together. */
    public S3Service onReactor(
            GatewayStorageLayer layer, Reactor other, Authenticator itsAuthenticator, LongSupplier cpuNanos) {
        return new S3Service(layer, other, itsAuthenticator, targetParser, options, cpuNanos, this);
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
        RequestUsageMeter meter = new RequestUsageMeter(request, gateway, limiter, options, counters);
        return FutureFailures.attempt(() -> run(meter.counted(), meter))
                .exceptionally(error -> errorResponse(request, id, meter.failed(error)))
                .thenApply(meter::finish)
                .thenApply(response -> (response.headers().has("x-amz-request-id")
                                ? response
                                : response.with("x-amz-request-id", id))
                        .with("date", HttpTime.format(gateway.clock().now())));
    }

    private CompletableFuture<Response> run(Request request, RequestUsageMeter meter) {
        if (request.method().equals("OPTIONS")) {
            GatewayApi.S3.require(options.apis());
            return admit(
                    anonymous(request),
                    targetParser.target(request, ""),
                    meter,
                    (caller, ticket) -> preflight(request));
        }
        String site = targetParser.bucketOfWebsite(request);
        if (!site.isEmpty()) {
            GatewayApi.S3WEBSITE.require(options.apis());
            return serveWebsite(request, site, meter);
        }
        RequestTarget addressed = targetParser.target(request, "");
        if (Routes.isForm(request, addressed)) {
            GatewayApi.S3.require(options.apis());
            return FormUpload.read(request)
                    .thenCompose(
                            form -> authenticator.authenticate(request, form, targetParser.bucketAsWritten(request)))
                    .exceptionallyCompose(error -> failWithCors(request, error))
                    .thenCompose(form -> {
                        AuthenticatedRequest upload = PostObject.asUpload(form, request);
                        WriteRequestAllowlist.check("object PUT", "", upload.request());
                        Bytes key = Bytes.of(upload.request().headers().get("key", ""));
                        return run(upload, addressed.withKey(key), meter, target -> FORM);
                    });
        }
        String hostBucket = targetParser.bucketOfHost(request);
        return authenticator
                .authenticate(request, hostBucket.isEmpty() ? null : hostBucket)
                .exceptionallyCompose(error -> failWithCors(request, error))
                .thenCompose(sender -> hostBucket.isEmpty() && admin.serves(request)
                        ? administer(sender, meter)
                        : run(sender, addressed, meter, target -> routes.find(sender.request(), target)));
    }

    /** Passes a request through admission control, then loads the caller's policies and runs {@code work}. */
    private CompletableFuture<Response> admit(
            AuthenticatedRequest sender,
            RequestTarget addressed,
            RequestUsageMeter meter,
            BiFunction<Caller, AdmissionControl.AdmittedRequest, CompletableFuture<Response>> work) {
        meter.authenticated(sender);
        String id = sender.user();
        if (id == null) {
            return admission.run(
                    meter.identify(null), null, sender, addressed, ticket -> work.apply(Caller.ANONYMOUS, ticket));
        }
        return callers.user(id)
                .thenCompose(user -> admission.run(
                        meter.identify(user),
                        user,
                        sender,
                        addressed,
                        ticket -> callers.find(sender, user, ticket.share().lane())
                                .thenCompose(caller -> work.apply(caller, ticket))));
    }

    private static AuthenticatedRequest anonymous(Request request) {
        return new AuthenticatedRequest(null, null, null, AuthType.ANONYMOUS, request, 0, new Headers());
    }

    private CompletableFuture<Response> administer(AuthenticatedRequest sender, RequestUsageMeter meter) {
        GatewayApi.ADMIN.require(options.apis());
        return admit(sender, new RequestTarget("", "", Bytes.EMPTY, null), meter, (caller, ticket) -> {
            User user = caller.ownUser(); // A role does not have the capabilities of the user who assumed it.
            // Even reading is too much for a limited key, because the answers contain other keys.
            S3Error.ACCESS_DENIED.throwUnless(
                    caller.key().hasFullControl() && !caller.isUserSession(),
                    "This API needs a permanent key with full control.");
            return admin.handle(user, sender.request());
        });
    }

    private CompletableFuture<Response> run(
            AuthenticatedRequest sender,
            RequestTarget addressed,
            RequestUsageMeter meter,
            Function<RequestTarget, Route> find) {
        return admit(sender, addressed, meter, (caller, ticket) -> {
            RequestTarget target = targetParser.inTenant(addressed, sender.request(), caller.tenant());
            Route route = find.apply(target);
            return call(sender, caller, target, ticket)
                    .thenCompose(call -> cors.added(call, run(call, route, meter, ticket)));
        });
    }

    private CompletableFuture<Response> run(
            RequestContext call, Route route, RequestUsageMeter meter, AdmissionControl.AdmittedRequest ticket) {
        CompletableFuture<Response> result = log.record(
                call,
                route.action(),
                Routes.subresource(call.query()),
                () -> runUnrecorded(call, route, meter).thenCompose(ticket::queue));
        return call.keepAlive()
                .answer(
                        result.whenComplete((response, error) -> {
                            call.memory().release();
                            if (error != null) {
                                meter.failed(error); // A website or a keep-alive response turns it into a document.
                            }
                        }),
                        error -> errorResponse(
                                call.request(),
                                call.headers().get(NotificationEventResolver.REQUEST_ID, ""),
                                Futures.cause(error)));
    }

    private CompletableFuture<Response> runUnrecorded(RequestContext call, Route route, RequestUsageMeter meter) {
        return CompletableFuture.completedFuture(call).thenCompose(x -> {
            meter.start(call, route);
            checkZone(call, route.action());
            RequestPayment.requireConsent(call);
            return access.checkOwner(call)
                    .thenCompose(y -> route.operation().prepare(call))
                    .thenCompose(prepared -> run(prepared, route, MAX_ATTEMPTS));
        });
    }

    /** Fails if the bucket is in another zone group, or if the request would change it in a read-only zone. */
    private void checkZone(RequestContext call, @Nullable Action action) {
        Request request = call.request();
        Bucket bucket = call.found();
        if (bucket != null) {
            checkLocation(call, gateway.location(bucket), action);
        }
        User sender = call.caller().ownUser();
        if (gateway.replication().isReadOnly()
                && !call.target().isService()
                && !request.isRead()
                && (sender == null || !sender.settings().containsKey(UserSettingNames.SYSTEM))) {
            throw S3Error.ACCESS_DENIED.exception("This zone is read-only.");
        }
    }

    private void checkLocation(RequestContext call, BucketLocation location, @Nullable Action action) {
        Request request = call.request();
        String elsewhere = location.elsewhere();
        if (elsewhere == null || isCreation(call)) {
            return;
        }
        if (location.equals(BucketLocation.UNKNOWN)) {
            throw S3Error.SERVICE_UNAVAILABLE.exception(
                    "The bucket's zone group is not in this gateway's period: it is very new, or has been deleted.");
        }
        if (action != Action.GET_BUCKET_LOCATION) {
            // SDKs take the bucket's region from this header.
            String region = location.region();
            S3Exception redirect =
                    S3Error.PERMANENT_REDIRECT.ofBucket(call.bucket().name()).withHeader("x-amz-bucket-region", region);
            String path = targetParser.bucketOfHost(request).isEmpty()
                    ? ""
                    : "/" + call.bucket().name();
            String query = request.rawQuery().isEmpty() ? "" : "?" + request.rawQuery();
            throw elsewhere.isEmpty()
                    ? redirect
                    : redirect.withHeader("location", elsewhere + path + request.path() + query);
        }
    }

    private static boolean isCreation(RequestContext call) {
        return call.request().method().equals("PUT")
                && call.target().isBucket()
                && Routes.subresource(call.query()).isEmpty();
    }

    /** Authorizes and runs the operation. Retries if the object version that it reads is replaced concurrently. */
    private CompletableFuture<Response> run(RequestContext call, Route route, int attempts) {
        Action action = route.action();
        CompletableFuture<RequestContext> authorized =
                action == null ? CompletableFuture.completedFuture(call) : access.authorize(call, action);
        return authorized
                .thenCompose(route.operation()::run)
                .exceptionallyCompose(FutureFailures.on(VersionReplacedException.class, () -> {
                    S3Error.SLOW_DOWN.throwIf(attempts == 1, "The object keeps changing.");
                    return run(call, route, attempts - 1);
                }))
                .exceptionallyCompose(error -> checkBucket(call, Futures.cause(error)));
    }

    /** Fails with NoSuchBucket if the bucket was deleted while the request ran, and with {@code error} otherwise. */
    private CompletableFuture<Response> checkBucket(RequestContext call, Throwable error) {
        Bucket bucket = call.found();
        CompletableFuture<Boolean> exists = CompletableFuture.completedFuture(true);
        if (bucket != null && error instanceof StoreException.TableSealed) {
            exists = gateway.buckets().removeSealed(bucket).thenApply(x -> false);
        } else if (bucket != null && error instanceof StoreException.TableOrBlobNotFound missing) {
            gateway.reportStoreError(bucket, missing);
            exists = gateway.buckets().findAgain(bucket).thenApply(now -> now != null);
        } else if (bucket != null && error instanceof StoreException.Damaged damage) {
            gateway.reportStoreError(bucket, damage);
        }
        return exists.thenCompose(still -> CompletableFuture.failedFuture(
                still ? error : S3Error.NO_SUCH_BUCKET.ofBucket(call.bucket().name())));
    }

    /** Handles an anonymous request to a bucket's static website endpoint. */
    private CompletableFuture<Response> serveWebsite(Request request, String bucket, RequestUsageMeter meter) {
        String key = UriEncoding.decode(request.path().replaceFirst("^/", ""), false);
        AuthenticatedRequest visitor = anonymous(request);
        RequestTarget target = new RequestTarget("", bucket, Bytes.of(key), null);
        // Even an empty key leads to an object.
        return admit(
                visitor,
                target.withKey(Bytes.of("/" + key)),
                meter,
                (caller, ticket) -> call(visitor, caller, target, ticket)
                        .thenCompose(call ->
                                cors.added(call, Website.visit(call, page -> run(page, PAGE, meter, ticket)))));
    }

    /** Handles a CORS preflight (OPTIONS) request, which is never signed. */
    private CompletableFuture<Response> preflight(Request request) {
        return unverifiedTarget(request)
                .thenCompose(target -> bucket(target).thenApply(bucket -> {
                    if (bucket == null && options.corsOrigins().isEmpty()) {
                        throw S3Error.NO_SUCH_BUCKET.ofBucket(target.bucket());
                    }
                    return cors.preflight(bucket, request.headers());
                }));
    }

    /** Fails with an authentication error, such as an expired URL, after adding the bucket's CORS headers to it. */
    private CompletableFuture<AuthenticatedRequest> failWithCors(Request request, Throwable error) {
        if (!request.headers().has("origin") || !(Futures.cause(error) instanceof S3Exception refused)) {
            return CompletableFuture.failedFuture(error);
        }
        return unverifiedTarget(request)
                .thenCompose(this::bucket)
                .thenAccept(bucket -> cors.headers(bucket, request).forEach(refused::withHeader))
                .handle((x, failure) -> {
                    throw refused;
                });
    }

    /** Returns the target of an unauthenticated request. The tenant comes from the access key of a presigned URL. */
    private CompletableFuture<RequestTarget> unverifiedTarget(Request request) {
        String credential =
                request.query().get("X-Amz-Credential", request.query().get("AWSAccessKeyId", ""));
        return gateway.users()
                .findByKey(credential.split("/", 2)[0])
                .thenApply(user -> targetParser.target(request, user == null ? "" : user.tenant()));
    }

    private CompletableFuture<@Nullable Bucket> bucket(RequestTarget target) {
        return gateway.buckets().find(target.tenant(), target.bucket());
    }

    private CompletableFuture<RequestContext> call(
            AuthenticatedRequest sender, Caller caller, RequestTarget target, AdmissionControl.AdmittedRequest ticket) {
        ticket.count(caller);
        FairScheduler.UserQueue lane = ticket.share().lane();
        RequestBodyBudget memory = sender.type() == AuthType.ANONYMOUS
                ? anonymousDocuments
                : ticket.share().documents();
        RequestContext call = new RequestContext(
                gateway,
                access,
                sender.withBody(ticket.receive(sender.request().body())),
                caller,
                memory.share(),
                new ResponseKeepAlive(reactor),
                EvaluationBudget.ofRequest(),
                lane,
                target,
                null,
                null,
                new ArrayList<>());
        return target.isService()
                ? CompletableFuture.completedFuture(call)
                : gateway.buckets(lane).find(target.tenant(), target.bucket()).thenApply(bucket -> {
                    ticket.count(sender.request(), bucket);
                    if (bucket == null && call.request().path().startsWith("/minio/admin/")) {
                        throw S3Error.NOT_IMPLEMENTED.exception("Use radosgw-admin instead of MinIO's administration.");
                    }
                    String owner = call.headers().get("x-amz-expected-bucket-owner");
                    if (bucket != null && owner != null && !owner.equals(bucket.owner())) {
                        throw S3Exception.denied("The bucket has another owner than x-amz-expected-bucket-owner.");
                    }
                    return bucket == null ? call : call.at(target, bucket);
                });
    }

    private Response errorResponse(Request request, String id, Throwable error) {
        S3Exception known = switch (error) {
            case S3Exception s3 -> s3;
            case StoreException.Full full -> S3Error.QUOTA_EXCEEDED.exception(String.valueOf(full.getMessage()));
            case StoreException failed -> {
                LOG.warn("{} {} failed: {}", request.method(), request.path(), failed.getMessage());
                yield S3Error.SERVICE_UNAVAILABLE.exception();
            }
            default -> {
                LOG.error("{} {} failed", request.method(), request.path(), error);
                yield S3Error.INTERNAL_ERROR.exception();
            }
        };
        int status = known.error().status();
        if (request.method().equals("HEAD") || status == 304) {
            return new Response(status, known.headers(), ByteSource.EMPTY, 0);
        }
        if (AwsQueryProtocol.includes(request)
                && targetParser.bucketOfHost(request).isEmpty()) {
            return AwsQueryProtocol.refuse(known, id);
        }
        if (admin.serves(request)
                && targetParser.bucketOfHost(request).isEmpty()
                && !request.query().get("format", "").equals("xml")) {
            Formatter json = JsonFormatter.compact()
                    .openObject("Error")
                    .put("Code", known.error().code())
                    .put("Message", String.valueOf(known.getMessage()))
                    .put("RequestId", id)
                    .put("HostId", "spirula")
                    .close();
            return Response.of(status, "application/json", Bytes.of(json.toString()));
        }
        return ErrorDocument.of(known, id);
    }

    /** Returns a new request ID in the format of radosgw. */
    private String requestId() {
        String time = HexFormat.of().toHexDigits(gateway.clock().now().getEpochSecond(), 10);
        String unique = HexFormat.of().toHexDigits(requestIds.nextLong(), 5)
                + HexFormat.of().toHexDigits(requestIds.nextLong());
        return "tx" + unique + "-" + time + "-1-default";
    }
}
