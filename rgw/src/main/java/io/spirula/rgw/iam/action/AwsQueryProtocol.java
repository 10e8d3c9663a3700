package io.spirula.rgw.iam.action;

import io.spirula.rgw.auth.AuthType;
import io.spirula.rgw.message.QueryParameters;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.Response;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.GatewayApi;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.xml.ErrorDocument;
import io.spirula.rgw.xml.XmlWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Dispatches IAM, STS and SNS requests, which are POST forms whose Action parameter names the operation. */
public final class AwsQueryProtocol implements S3Operation {
    /** An operation of IAM or STS. */
    @FunctionalInterface
    interface ActionHandler {
        CompletableFuture<Response> run(IamRequest request);
    }

    private static final int MAX_PARAMETERS = 2000;

    private final Map<String, ActionHandler> actions = new HashMap<>();

    private final BiFunction<RequestContext, QueryParameters, CompletableFuture<Response>> others;

    /**
     * Creates the dispatcher for those of the IAM, STS and SNS APIs that are in {@code apis}.
     *
     * @param others runs SNS requests; fails with NotImplemented if it does not know the operation
     */
    public AwsQueryProtocol(
            Set<GatewayApi> apis,
            WebIdentityAction webIdentity,
            BiFunction<RequestContext, QueryParameters, CompletableFuture<Response>> others) {
        this.others = (call, form) -> {
            GatewayApi.NOTIFICATIONS.require(apis);
            return others.apply(call, form);
        };
        UserActions.addTo(actions);
        AccessKeyActions.addTo(actions);
        GroupActions.addTo(actions);
        RoleActions.addTo(actions);
        PolicyActions.addTo(actions);
        ManagedPolicyActions.addTo(actions);
        OidcProviderActions.addTo(actions);
        // As on AWS without MFA, credentials from GetSessionToken can use STS but not IAM.
        actions.replaceAll((name, action) -> request -> {
            GatewayApi.IAM.require(apis);
            S3Error.NOT_IMPLEMENTED.throwIf(
                    request.find("PermissionsBoundary") != null, "The gateway has no permissions boundaries.");
            S3Error.ACCESS_DENIED.throwIf(
                    request.caller().isUserSession(), "Temporary credentials of a user cannot use IAM.");
            return action.run(request);
        });
        Map<String, ActionHandler> sts = new TreeMap<>();
        StsActions.addTo(sts);
        sts.put("AssumeRoleWithWebIdentity", webIdentity::run);
        sts.forEach((name, action) -> actions.put(name, request -> {
            GatewayApi.STS.require(apis);
            return action.run(request);
        }));
    }

    /** Returns the names of all operations of IAM and STS. */
    public SortedSet<String> names() {
        return new TreeSet<>(actions.keySet());
    }

    @Override
    public CompletableFuture<Response> run(RequestContext call) {
        S3Error.ACCESS_DENIED.throwUnless(
                call.caller().key().allowsManagement(), "IAM and STS need a key with full control.");
        return call.document().thenCompose(body -> {
            String query = call.request().rawQuery();
            String text = query.isEmpty() ? body.utf8() : query + "&" + body.utf8();
            if (text.chars().filter(c -> c == '&').count() >= MAX_PARAMETERS) {
                throw S3Error.INVALID_ARGUMENT.exception("A form has up to " + MAX_PARAMETERS + " parameters.");
            }
            QueryParameters form = new QueryParameters(text);
            ActionHandler action = actions.get(form.get("Action", ""));
            AuthType type = call.sender().type();
            S3Error.ACCESS_DENIED.throwIf(
                    action != null && (type == AuthType.HEADER_V2 || type == AuthType.QUERY_V2),
                    "IAM and STS need a signature of version 4.");
            return action == null ? others.apply(call, form) : action.run(new IamRequest(call, form));
        });
    }

    /**
     * Returns whether a request is a POST to "/", and so expects errors in the format of IAM, STS and SNS. The caller
     * must check that the Host header names no bucket.
     */
    public static boolean includes(Request request) {
        return request.method().equals("POST") && request.path().equals("/");
    }

    /** Returns the response to an operation. {@code result} writes its result, and is null if it has none. */
    public static Response respond(
            RequestContext call, String action, String namespace, @Nullable Consumer<XmlWriter> result) {
        String id = call.gateway().uniqueName();
        XmlWriter xml = new XmlWriter().start(action + "Response", "xmlns=\"" + namespace + "\"");
        if (result != null) {
            result.accept(xml.start(action + "Result"));
            xml.end(action + "Result");
        }
        xml.start("ResponseMetadata").text("RequestId", id).end("ResponseMetadata");
        xml.end(action + "Response");
        return Response.of(200, "text/xml", xml.toBytes()).with("x-amz-request-id", id);
    }

    /** Returns the response for an error. */
    public static Response refuse(S3Exception error, String requestId) {
        boolean sender = error.error().status() < 500;
        String code = error.error() == S3Error.INVALID_ACCESS_KEY_ID
                ? "InvalidClientTokenId"
                : error.error().code();
        XmlWriter xml = new XmlWriter()
                .start("ErrorResponse")
                .start("Error")
                .text("Type", sender ? "Sender" : "Receiver")
                .text("Code", code)
                .text("Message", ErrorDocument.brief(String.valueOf(error.getMessage())))
                .end("Error")
                .text("RequestId", requestId)
                .end("ErrorResponse");
        return Response.of(error.error().status(), "text/xml", xml.toBytes());
    }
}
