package io.spirula.rgw.s3;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.auth.AuthenticatedRequest;
import io.spirula.rgw.iam.Caller;
import io.spirula.rgw.iam.CallerResolver;
import io.spirula.rgw.message.BufferedBody;
import io.spirula.rgw.message.RequestText;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.Authorizer;
import io.spirula.rgw.operation.RequestAuthorization;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.RequestTarget;
import io.spirula.rgw.operation.ResponseKeepAlive;
import io.spirula.rgw.policy.EvaluationBudget;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.User;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The stages that admit a request and build its {@link RequestContext}: the caller, the route and the bucket. */
record ContextStages(
        GatewayMetadata metadata,
        ObjectStorage storage,
        IdGenerator ids,
        Reactor reactor,
        RequestTargetParser targetParser,
        AdmissionControl admission,
        CallerResolver callers,
        Authorizer access,
        Routes routes) {
    CompletableFuture<Response> parseTarget(Exchange exchange, Pipeline next) {
        return next.run(exchange.with(targetParser.target(exchange.request, "")));
    }

    /** Drops the target of a request whose path names no bucket. */
    CompletableFuture<Response> withoutTarget(Exchange exchange, Pipeline next) {
        return next.run(exchange.with(new RequestTarget("", "", Bytes.EMPTY, null)));
    }

    /** Takes the whole path as the key, so that admission control counts even "/" as the read of an object. */
    CompletableFuture<Response> parseWebsitePath(Exchange exchange, Pipeline next) {
        String bucket = targetParser.bucketOfWebsite(exchange.request);
        String key = RequestText.decode(exchange.request.path().replaceFirst("^/", ""), false);
        return next.run(exchange.with(new RequestTarget("", bucket, Bytes.of("/" + key), null)));
    }

    /** Reads the signing user, and waits for that user's memory budget and turn. */
    CompletableFuture<Response> admit(Exchange exchange, Pipeline next) {
        exchange.meter.authenticated(exchange.sender());
        exchange.signerRevision = metadata.revision();
        String id = exchange.sender().user();
        return id == null
                ? admitAs(null, exchange, next)
                : callers.user(id).thenCompose(user -> admitAs(user, exchange, next));
    }

    private CompletableFuture<Response> admitAs(@Nullable User user, Exchange exchange, Pipeline next) {
        exchange.signer = user;
        return admission.run(
                exchange.meter.identify(user),
                user,
                exchange.sender(),
                exchange.target(),
                ticket -> next.run(exchange.with(ticket)));
    }

    /** Loads the caller's session, groups and policies. */
    CompletableFuture<Response> loadCaller(Exchange exchange, Pipeline next) {
        User signer = exchange.signer;
        return signer == null
                ? next.run(exchange.with(Caller.ANONYMOUS))
                : callers.find(
                                exchange.sender(),
                                signer,
                                exchange.ticket().share().lane())
                        .thenCompose(caller -> next.run(exchange.with(caller)));
    }

    CompletableFuture<Response> route(Exchange exchange, Pipeline next) {
        RequestTarget target = inTenant(exchange);
        return next.run(exchange.with(target).with(routes.find(exchange.sender().request(), target)));
    }

    CompletableFuture<Response> routeForm(Exchange exchange, Pipeline next) {
        return next.run(exchange.with(inTenant(exchange)).with(routes.form));
    }

    CompletableFuture<Response> routeWebsitePage(Exchange exchange, Pipeline next) {
        Bytes path = exchange.target().key();
        return next.run(exchange.with(exchange.target().withKey(path.slice(1, path.size() - 1)))
                .with(routes.websitePage));
    }

    private RequestTarget inTenant(Exchange exchange) {
        return targetParser.inTenant(
                exchange.target(),
                exchange.sender().request(),
                exchange.caller().tenant());
    }

    /** Creates the context with the route's declared rights, and reads the bucket if the request names one. */
    CompletableFuture<Response> loadBucket(Exchange exchange, Pipeline next) {
        RequestContext call = newContext(exchange);
        call.authorization().declare(exchange.route().rights());
        RequestTarget target = call.target();
        if (target.isService()) {
            return next.run(exchange.with(call));
        }
        return call.buckets().find(target.tenant(), target.bucket()).thenCompose(bucket -> {
            exchange.ticket().count(call.request(), bucket);
            if (bucket == null && call.request().path().startsWith("/minio/admin/")) {
                throw S3Error.NOT_IMPLEMENTED.exception("Use radosgw-admin instead of MinIO's administration.");
            }
            String owner = call.headers().get("x-amz-expected-bucket-owner");
            if (bucket != null && owner != null && !owner.equals(bucket.owner())) {
                throw S3Exception.denied("The bucket has another owner than x-amz-expected-bucket-owner.");
            }
            return next.run(exchange.with(bucket == null ? call : call.at(target, bucket)));
        });
    }

    /** Returns the context of an admitted request, without a bucket and without rights. */
    RequestContext newContext(Exchange exchange) {
        AuthenticatedRequest sender = exchange.sender();
        AdmissionControl.AdmittedRequest ticket = exchange.ticket();
        ticket.count(exchange.caller());
        return new RequestContext(
                metadata,
                storage,
                ids,
                new RequestAuthorization(access, callers, exchange.signerRevision, exchange.meter.audit()),
                sender.withBody(ticket.receive(sender.request().body())),
                exchange.caller(),
                new BufferedBody(ticket.share().documents()),
                new ResponseKeepAlive(reactor),
                EvaluationBudget.ofRequest(),
                ticket.share().lane(),
                exchange.target(),
                null,
                null,
                new ArrayList<>());
    }
}
