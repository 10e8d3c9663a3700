package io.spirula.rgw.s3.website;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.http.message.Response;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.BucketXmlConfiguration;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.Right;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.stream.BackgroundTasks;
import io.spirula.rgw.xml.XmlElement;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Serves a bucket as a static website: applies redirects and routing rules, and serves index and error documents. */
public final class Website {
    /** The stored WebsiteConfiguration document of a bucket. */
    public static final BucketXmlConfiguration DOCUMENT = new BucketXmlConfiguration(
            "website", "WebsiteConfiguration", S3Error.NO_SUCH_WEBSITE_CONFIGURATION, WebsiteConfiguration::of);

    private static final String REDIRECT = "x-amz-website-redirect-location";

    /** Authorizes and runs a GetObject for one page of the website. */
    public interface WebsiteObjectGetter extends Function<RequestContext, CompletableFuture<Response>> {}

    private final RequestContext call;
    private final WebsiteConfiguration configuration;
    private final WebsiteObjectGetter reader;
    private final BackgroundTasks background;

    private Website(
            RequestContext call,
            WebsiteConfiguration configuration,
            WebsiteObjectGetter reader,
            BackgroundTasks background) {
        this.background = background;
        this.call = call;
        this.configuration = configuration;
        this.reader = reader;
    }

    /** Returns the response to a website request. S3 errors become HTML pages or the bucket's error document. */
    public static CompletableFuture<Response> visit(
            RequestContext call, BackgroundTasks background, WebsiteObjectGetter reader) {
        String method = call.request().method();
        XmlElement document = call.found() == null ? null : DOCUMENT.of(call.found());
        if (call.found() == null || document == null || !method.equals("GET") && !method.equals("HEAD")) {
            S3Error error = call.found() == null
                    ? S3Error.NO_SUCH_BUCKET
                    : document == null ? S3Error.NO_SUCH_WEBSITE_CONFIGURATION : S3Error.METHOD_NOT_ALLOWED;
            return CompletableFuture.completedFuture(page(new S3Exception(error)));
        }
        return new Website(call, WebsiteConfiguration.of(document), reader, background).visit();
    }

    private CompletableFuture<Response> visit() {
        String key = call.key().utf8();
        if (configuration.all() != null) {
            return CompletableFuture.completedFuture(configuration.all().respond(call.request(), key, ""));
        }
        RoutingRule rule = configuration.rule(key, 0);
        if (rule != null) {
            return CompletableFuture.completedFuture(rule.redirect().respond(call.request(), key, rule.prefix()));
        }
        boolean directory = key.isEmpty() || key.endsWith("/");
        return read(directory ? key + configuration.index() : key)
                .thenApply(response -> {
                    String location = response.headers().get(REDIRECT);
                    if (location == null) {
                        return response;
                    }
                    response.body().close();
                    return Response.of(301).with("location", location);
                })
                .exceptionallyCompose(error -> Futures.cause(error) instanceof S3Exception refused
                        ? refused(key, directory, refused)
                        : CompletableFuture.failedFuture(error));
    }

    private CompletableFuture<Response> read(String key) {
        return CompletableFuture.completedFuture(call.at(Bytes.of(key), null)).thenCompose(reader);
    }

    private CompletableFuture<Response> refused(String key, boolean directory, S3Exception error) {
        RoutingRule rule = configuration.rule(key, error.error().status());
        if (rule != null) {
            return CompletableFuture.completedFuture(rule.redirect().respond(call.request(), key, rule.prefix()));
        }
        if (error.error() == S3Error.NOT_MODIFIED) {
            return CompletableFuture.failedFuture(error);
        }
        if (directory) {
            return errorPage(error);
        }
        // Redirect "dir" to "dir/" if that has an index document.
        RequestContext page = call.at(Bytes.of(key + "/" + configuration.index()), null);
        return call.objects()
                .find(page.key(), null)
                .thenCompose(index -> index == null
                                || index.deleteMarker()
                                || !page.with(index).isAllowed(new Right.OnTarget(Action.GET_OBJECT))
                        ? errorPage(error)
                        : CompletableFuture.completedFuture(
                                Response.of(302).with("location", "/" + UriEncoding.encodePath(key) + "/")));
    }

    private CompletableFuture<Response> errorPage(S3Exception error) {
        String key = configuration.error();
        if (key == null) {
            return CompletableFuture.completedFuture(page(error));
        }
        String task = "read the error document of bucket " + call.bucket().name();
        return read(key).handle((response, failure) -> {
            if (failure == null) {
                background.succeeded(task);
                return new Response(error.error().status(), response.headers(), response.body(), response.length());
            }
            if (!(Futures.cause(failure) instanceof S3Exception)) {
                background.failed(task, failure);
            }
            return page(error);
        });
    }

    private static Response page(S3Exception error) {
        String title = error.error().status() + " " + error.error().code();
        return Response.of(
                error.error().status(),
                "text/html; charset=utf-8",
                Bytes.of("<!DOCTYPE html>\n<html><head><title>" + title + "</title></head><body><h1>" + title
                        + "</h1><p>" + error.error().message() + "</p></body></html>\n"));
    }
}
