package io.spirula.rgw.daemon;

import static io.spirula.rgw.iam.StsSession.fingerprint;

import io.spirula.rgw.storage.NamedDocumentStore;
import io.spirula.rgw.storage.User;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The keys with which gateways have last been started, as fingerprints by the gateways' names. They tell a key that the
 * operator has changed from one that a restart only repeats.
 */
record GivenRootKeys(NamedDocumentStore settings, Map<String, String> byGateway) {
    private static final String KIND = "given-root-key";
    private static final int GATEWAYS_MAX = 1000;

    static CompletableFuture<GivenRootKeys> read(NamedDocumentStore settings) {
        return settings.list(KIND, "", GATEWAYS_MAX).thenApply(found -> new GivenRootKeys(settings, found));
    }

    /**
     * Returns whether a start asks for a change: its key differs from the gateway's last one. A further gateway asks
     * for none with the key of the others. A start without a key asks for one only in a store without any record.
     */
    boolean isNews(String gateway, User.@Nullable AccessKey given) {
        if (given == null) {
            return byGateway.isEmpty();
        }
        String last = byGateway.get(gateway);
        return last == null ? !byGateway.containsValue(fingerprint(given)) : !last.equals(fingerprint(given));
    }

    /** Records a start. One without a key keeps the gateway's last key. */
    CompletableFuture<?> record(String gateway, User.@Nullable AccessKey given) {
        String last = byGateway.get(gateway);
        return (given == null ? !byGateway.isEmpty() : fingerprint(given).equals(last))
                ? CompletableFuture.allOf()
                : settings.replace(KIND, gateway, last, given == null ? "none" : fingerprint(given));
    }
}
