package io.spirula.rgw.s3;

import io.spirula.common.env.Futures;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.message.VersionReplacedException;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.TargetAuthorization;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.s3.configuration.RequestPayment;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.MultisiteCallbacks.BucketLocation;
import io.spirula.rgw.storage.MultisiteLink;
import io.spirula.rgw.storage.StoreErrorReports;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import io.spirula.rgw.store.StoreException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The stages that check a routed request, authorize it and run its operation. */
record OperationStages(
        BucketRegistry buckets,
        MultisiteLink multisite,
        StoreErrorReports storeErrors,
        RequestTargetParser targetParser) {
    private static final int MAX_ATTEMPTS = 100;

    /** Charges the request to the rate limits of its user and its bucket. */
    CompletableFuture<Response> limitRate(Exchange exchange, Pipeline next) {
        exchange.meter.start(exchange.call(), exchange.route());
        return next.run(exchange);
    }

    /** Checks the bucket's zone, its payer, and that its owner is not suspended. */
    CompletableFuture<Response> checkBucket(Exchange exchange, Pipeline next) {
        RequestContext call = exchange.call();
        checkZone(call, exchange.route().action());
        RequestPayment.requireConsent(call);
        return call.access().checkOwner(call).thenCompose(unused -> next.run(exchange));
    }

    /** Reads the parts of the body that the conditions of policies need. */
    CompletableFuture<Response> prepare(Exchange exchange, Pipeline next) {
        return exchange.route().operation().prepare(exchange.call()).thenCompose(call -> next.run(exchange.with(call)));
    }

    /** Repeats the later stages if their version is replaced meanwhile, and notices the deletion of their bucket. */
    CompletableFuture<Response> handleRaces(Exchange exchange, Pipeline next) {
        return attempt(exchange, next, MAX_ATTEMPTS);
    }

    private CompletableFuture<Response> attempt(Exchange exchange, Pipeline next, int attempts) {
        RequestContext call = exchange.call();
        return next.run(exchange).exceptionallyCompose(error -> {
            if (!(Futures.cause(error) instanceof VersionReplacedException)) {
                return explainFailure(call, Futures.cause(error));
            }
            S3Error.SLOW_DOWN.throwIf(attempts == 1, "The object keeps changing.");
            return attempt(exchange.with(call.at(call.key(), call.versionId())), next, attempts - 1);
        });
    }

    /** Asks for the route's action on the target. An operation that must look its resources up asks by itself. */
    CompletableFuture<Response> authorize(Exchange exchange, Pipeline next) {
        Action action = exchange.route().action();
        return action == null
                ? next.run(exchange)
                : TargetAuthorization.require(exchange.call(), action)
                        .thenCompose(call -> next.run(exchange.with(call)));
    }

    /** Runs the operation, and withholds its response unless its declared action has been allowed. */
    CompletableFuture<Response> execute(Exchange exchange) {
        RequestContext call = exchange.call();
        return call.authorization().release(exchange.route().operation().run(call));
    }

    /** Fails if the bucket is in another zone group, or if the request would change it in a read-only zone. */
    private void checkZone(RequestContext call, @Nullable Action action) {
        Request request = call.request();
        Bucket bucket = call.found();
        if (bucket != null) {
            checkLocation(call, multisite.location(bucket), action);
        }
        User sender = call.caller().ownUser();
        if (multisite.callbacks().isReadOnly()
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

    /** Fails with NoSuchBucket if the bucket was deleted while the request ran, and with {@code error} otherwise. */
    private CompletableFuture<Response> explainFailure(RequestContext call, Throwable error) {
        Bucket bucket = call.found();
        CompletableFuture<Boolean> exists = CompletableFuture.completedFuture(true);
        if (bucket != null && error instanceof StoreException.TableSealed) {
            exists = buckets.removeSealed(bucket).thenApply(x -> false);
        } else if (bucket != null && error instanceof StoreException.TableOrBlobNotFound missing) {
            storeErrors.report(bucket, missing);
            exists = buckets.findAgain(bucket).thenApply(now -> now != null);
        } else if (bucket != null && error instanceof StoreException.Damaged damage) {
            storeErrors.report(bucket, damage);
        }
        return exists.thenCompose(still -> CompletableFuture.failedFuture(
                still ? error : S3Error.NO_SUCH_BUCKET.ofBucket(call.bucket().name())));
    }
}
