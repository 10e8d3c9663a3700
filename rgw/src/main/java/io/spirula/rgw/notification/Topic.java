package io.spirula.rgw.notification;

import io.spirula.common.http.message.UriEncoding;
import io.spirula.rgw.message.QueryParameters;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.storage.MultisiteLink;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;

/**
 * A topic: the endpoint that events are sent to.
 *
 * @param owner the id of the user who created the topic
 * @param attributes the settings that Ceph's gateway knows, such as {@code push-endpoint}
 */
public record Topic(String region, String tenant, String name, String owner, Map<String, String> attributes) {
    /** The attribute with the URL that events are sent to. A topic without it discards them. */
    public static final String ENDPOINT = "push-endpoint";

    /** The attribute with a text that is sent with each event. */
    public static final String OPAQUE_DATA = "OpaqueData";

    /** The attribute with the policy that lets other users send events to the topic. */
    public static final String POLICY = "Policy";

    /** The attribute with the bindings of the policy's principals. Clients can neither read nor set it. */
    public static final String POLICY_BINDINGS = "PolicyBindings";

    /** The attribute that marks an endpoint that no administrator has set. Clients can neither read nor set it. */
    public static final String CHOSEN_BY_USER = "EndpointChosenByUser";

    /** The attribute with the number of seconds after which an event that cannot be delivered is discarded. */
    public static final String TIME_TO_LIVE = "time_to_live";

    private static final String OWNER = "owner";
    private static final int MAX_ATTRIBUTES = 100;
    private static final int MAX_STORED_CHARS = 64 << 10;

    public Arn arn() {
        return new Arn("aws", "sns", region, tenant, name);
    }

    public String attribute(String attribute) {
        return attributes.getOrDefault(attribute, "");
    }

    /** Returns whether an ordinary user has chosen the endpoint, which by default must then have a public address. */
    public boolean isChosenByUser() {
        return attributes.containsKey(CHOSEN_BY_USER);
    }

    /** Returns a copy of this topic whose endpoint counts as the choice of an administrator, or of an ordinary user. */
    public Topic withEndpointOf(boolean isAdministrator) {
        Map<String, String> changed = new TreeMap<>(attributes);
        changed.compute(CHOSEN_BY_USER, (key, old) -> isAdministrator ? null : "true");
        return new Topic(region, tenant, name, owner, changed);
    }

    /**
     * Returns the stored form of this topic. Fails with InvalidArgument if it is too large, because it is read for each
     * event.
     */
    String toDocument() {
        StringJoiner text = new StringJoiner("&");
        text.add(OWNER + "=" + UriEncoding.encode(owner));
        attributes.forEach((key, value) -> text.add("." + UriEncoding.encode(key) + "=" + UriEncoding.encode(value)));
        S3Error.INVALID_ARGUMENT.throwIf(
                attributes.size() > MAX_ATTRIBUTES || text.length() > MAX_STORED_CHARS,
                "The topic has too many or too long attributes.");
        return text.toString();
    }

    static Topic of(Arn arn, String document) {
        Map<String, String> attributes = new TreeMap<>();
        String owner = "";
        for (QueryParameters.Parameter parameter : new QueryParameters(document).all()) {
            if (parameter.name().equals(OWNER)) {
                owner = parameter.value();
            } else {
                attributes.put(parameter.name().substring(1), parameter.value());
            }
        }
        return new Topic(MultisiteLink.REGION, arn.account(), arn.resource(), owner, attributes);
    }
}
