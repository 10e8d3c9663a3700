package io.spirula.rgw.operation;

import io.spirula.rgw.message.S3Error;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** The APIs that rgw_enable_apis can enable. */
public enum GatewayApi {
    S3,
    S3WEBSITE,
    ADMIN,
    IAM,
    STS,
    NOTIFICATIONS;

    public static final Set<GatewayApi> ALL = Set.of(values());

    /** Returns the APIs in a list of names in lower case. Ceph's default names some that this gateway lacks. */
    public static Set<GatewayApi> named(List<String> names) {
        return ALL.stream()
                .filter(api -> names.contains(api.text()) || api == NOTIFICATIONS && names.contains("pubsub"))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Fails with MethodNotAllowed unless this API is enabled. */
    public void require(Set<GatewayApi> enabled) {
        if (!enabled.contains(this)) {
            throw S3Error.METHOD_NOT_ALLOWED.exception("This gateway's rgw_enable_apis lacks " + text() + ".");
        }
    }

    private String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
