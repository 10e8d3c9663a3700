package io.spirula.rgw.iam.action;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Response;
import io.spirula.common.oidc.OidcIssuer;
import io.spirula.rgw.iam.OidcProvider;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.policy.Arn;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** The operations on the providers of OpenID Connect that an IAM account or a tenant trusts. */
final class OidcProviderActions {
    private static final String CAPABILITY = "oidc-provider";
    private static final int MAX_OWNED = 100;

    private OidcProviderActions() {}

    static void addTo(QueryOperations actions) {
        actions.add("CreateOpenIDConnectProvider", Action.CREATE_OIDC_PROVIDER, OidcProviderActions::create);
        actions.add("GetOpenIDConnectProvider", Action.GET_OIDC_PROVIDER, OidcProviderActions::get);
        actions.add("ListOpenIDConnectProviders", Action.LIST_OIDC_PROVIDERS, OidcProviderActions::list);
        actions.add(
                "DeleteOpenIDConnectProvider",
                Action.DELETE_OIDC_PROVIDER,
                request -> find(request)
                        .thenCompose(provider -> request.providers().remove(provider))
                        .thenApply(x -> request.done()));
        actions.add("AddClientIDToOpenIDConnectProvider", Action.ADD_CLIENT_ID_TO_OIDC_PROVIDER, request -> {
            String id = request.required("ClientID");
            return update(request, provider -> provider.withClient(id));
        });
        actions.add("RemoveClientIDFromOpenIDConnectProvider", Action.REMOVE_CLIENT_ID_FROM_OIDC_PROVIDER, request -> {
            String id = request.required("ClientID");
            return update(request, provider -> provider.withoutClient(id));
        });
        actions.add("UpdateOpenIDConnectProviderThumbprint", Action.UPDATE_OIDC_PROVIDER_THUMBPRINT, request -> {
            List<String> all = request.list("ThumbprintList", "");
            return update(request, provider -> provider.withThumbprints(all));
        });
    }

    /** Returns the provider that the parameter OpenIDConnectProviderArn names. */
    private static CompletableFuture<OidcProvider> find(IamRequest request) {
        Arn arn = Arn.parse(request.required("OpenIDConnectProviderArn"));
        if (arn == null || !arn.resource().startsWith("oidc-provider/")) {
            throw IamRequest.invalid("OpenIDConnectProviderArn is not the ARN of a provider");
        }
        String url = arn.resource().substring("oidc-provider/".length());
        return request.providers()
                .findByKey(OidcProvider.key(request.owner(), url))
                .thenApply(found -> request.authorized(found, OidcProvider::arn, arn.resource(), CAPABILITY));
    }

    private static CompletableFuture<Response> update(IamRequest request, UnaryOperator<OidcProvider> edit) {
        return find(request)
                .thenCompose(provider -> request.providers().update(provider.id(), edit))
                .thenApply(x -> request.done());
    }

    private static CompletableFuture<Response> create(IamRequest request) {
        OidcProvider provider = new OidcProvider(
                request.ids().unique(),
                request.owner(),
                request.required("Url"),
                request.nowMs(),
                request.list("ClientIDList", ""),
                request.list("ThumbprintList", ""));
        request.authorize(provider.arn(), CAPABILITY);
        S3Error.NOT_IMPLEMENTED.throwUnless(request.list("Tags", ".Key").isEmpty(), "Providers cannot have tags.");
        // A provider's name is the prefix of its condition keys, so it must not be one of the gateway's prefixes.
        if (!OidcIssuer.isUrl(provider.issuer()) || provider.name().matches("(?i)aws|iam|jwt|s3|sts")) {
            throw IamRequest.invalid("Url must be the URL of an issuer, without a user, a query or a fragment");
        }
        return request.providers()
                .list(request.owner(), OidcProvider::id)
                .thenCompose(all -> {
                    S3Error.LIMIT_EXCEEDED.throwIf(all.size() >= MAX_OWNED);
                    return request.providers().create(provider);
                })
                .thenApply(x -> request.answer(xml ->
                        xml.text("OpenIDConnectProviderArn", provider.arn().toString())));
    }

    private static CompletableFuture<Response> get(IamRequest request) {
        return find(request)
                .thenApply(provider -> request.answer(xml -> {
                    xml.text("Url", provider.url()).text("CreateDate", Instant.ofEpochMilli(provider.createdMs()));
                    xml.list("ClientIDList", "member", provider.clientIds(), id -> xml.value(Bytes.of(id)));
                    xml.list("ThumbprintList", "member", provider.thumbprints(), print -> xml.value(Bytes.of(print)));
                }));
    }

    private static CompletableFuture<Response> list(IamRequest request) {
        request.authorize(Arn.ofIam(request.owner(), "oidc-provider/*"), CAPABILITY);
        return request.providers()
                .list(request.owner())
                .thenApply(
                        providers -> providers.stream().map(OidcProvider::arn).toList())
                .thenApply(arns -> request.answer(xml ->
                        xml.list("OpenIDConnectProviderList", "member", arns, arn -> xml.text("Arn", arn.toString()))));
    }
}
