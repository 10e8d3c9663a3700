/** The HTTP client of the health webhook, which runs its own threads. */
package io.spirula.mgr.webhook.client;
