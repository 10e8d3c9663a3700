package io.spirula.mgr.webhook;

import io.spirula.common.encoding.Bytes;
import java.util.concurrent.CompletableFuture;

/** Posts messages to a webhook without blocking. */
@FunctionalInterface
public interface WebhookClient {
    /**
     * Posts a JSON document, and returns the status of the response. The future completes on any thread within a
     * deadline. No failure's message has the URL's path, which is often a secret.
     */
    CompletableFuture<Integer> post(Webhook webhook, Bytes document);
}
