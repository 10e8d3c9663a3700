package io.spirula.rgw.iam.action;

import io.spirula.common.http.message.Response;
import io.spirula.rgw.message.QueryParameters;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.DeclaredRights;
import io.spirula.rgw.operation.GatewayApi;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.Right;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.xml.ErrorDocument;
import io.spirula.rgw.xml.XmlWriter;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Dispatches IAM, STS and SNS requests, which are POST forms whose Action parameter names the operation. */
public final class AwsQueryProtocol implements S3Operation {
    /** The parameters that the ops log shows. Others may be secrets, or long documents. */
    private static final List<String> LOGGED = List.of(
            "GroupName",
            "PolicyArn",
            "PolicyName",
            "RoleArn",
            "RoleName",
            "RoleSessionName",
            "Status",
            "UserName",
            "VersionId");

    private static final int MAX_PARAMETERS = 2000;

    private final QueryOperations iam = new QueryOperations();
    private final QueryOperations sts = new QueryOperations();
    private final Set<GatewayApi> apis;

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
        this.apis = apis;
        this.others = others;
        UserActions.addTo(iam);
        AccessKeyActions.addTo(iam);
        GroupActions.addTo(iam);
        RoleActions.addTo(iam);
        PolicyActions.addTo(iam);
        ManagedPolicyActions.addTo(iam);
        OidcProviderActions.addTo(iam);
        StsActions.addTo(sts);
        sts.add(
                "AssumeRoleWithWebIdentity",
                DeclaredRights.afterLookup(Action.ASSUME_ROLE_WITH_WEB_IDENTITY, Action.TAG_SESSION),
                webIdentity::run);
    }

    /** Returns the names of all operations of IAM and STS. */
    public SortedSet<String> names() {
        SortedSet<String> names = new TreeSet<>(iam.names());
        names.addAll(sts.names());
        return names;
    }

    @Override
    public CompletableFuture<Response> run(RequestContext call) {
        call.require(Right.Only.MANAGEMENT_KEY);
        return call.document().thenCompose(body -> {
            String query = call.request().rawQuery();
            String text = query.isEmpty() ? body.utf8() : query + "&" + body.utf8();
            if (text.chars().filter(c -> c == '&').count() >= MAX_PARAMETERS) {
                throw S3Error.INVALID_ARGUMENT.exception("A form has up to " + MAX_PARAMETERS + " parameters.");
            }
            // The client may have delayed the form, so even a read needs the present rights.
            return call.withCurrentCaller().thenCompose(current -> dispatch(current, new QueryParameters(text)));
        });
    }

    private CompletableFuture<Response> dispatch(RequestContext call, QueryParameters form) {
        call.require(Right.Only.MANAGEMENT_KEY);
        String name = form.get("Action", "");
        boolean isIam = iam.names().contains(name);
        QueryOperations.QueryOperation operation = (isIam ? iam : sts).find(name);
        if (operation == null) {
            call.require(Right.Only.SIGNATURE_V4);
            GatewayApi.NOTIFICATIONS.require(apis);
            return others.apply(call, form);
        }
        call.authorization().declare(operation.rights());
        LOGGED.forEach(parameter -> call.authorization().logDetail(parameter, form.get(parameter, "")));
        call.require(Right.Only.SIGNATURE_V4);
        (isIam ? GatewayApi.IAM : GatewayApi.STS).require(apis);
        IamRequest request = new IamRequest(call, form);
        if (isIam) {
            S3Error.NOT_IMPLEMENTED.throwIf(
                    request.find("PermissionsBoundary") != null, "The gateway has no permissions boundaries.");
            // As on AWS without MFA, credentials from GetSessionToken can use STS but not IAM.
            call.require(Right.Only.PERMANENT_KEY_OR_ROLE);
        }
        return operation.handler().run(request);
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
        String id = call.ids().unique();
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
