package io.spirula.mgr.webhook.client;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.client.RestrictedHttpClient;
import io.spirula.mgr.webhook.Webhook;
import io.spirula.mgr.webhook.WebhookClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Posts to a webhook at any address, because the operator has chosen it. Follows no redirect. */
public final class HttpWebhookClient implements WebhookClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int IN_FLIGHT_MAX = 16;

    private final RestrictedHttpClient client = new RestrictedHttpClient(
            address -> {},
            IN_FLIGHT_MAX,
            TIMEOUT,
            Thread.ofPlatform().daemon().name("mgr-webhook").factory());

    @Override
    public CompletableFuture<Integer> post(Webhook webhook, Bytes document) {
        return client.status(
                new RestrictedHttpClient.Request(webhook.url(), webhook.headers(document), document, webhook::tls));
    }
}
