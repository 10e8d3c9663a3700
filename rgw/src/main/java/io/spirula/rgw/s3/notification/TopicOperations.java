package io.spirula.rgw.s3.notification;

import io.spirula.common.format.Formatter;
import io.spirula.common.http.message.Response;
import io.spirula.common.json.JsonFormatter;
import io.spirula.rgw.iam.action.AwsQueryProtocol;
import io.spirula.rgw.message.QueryParameters;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.notification.EndpointCheck;
import io.spirula.rgw.notification.EndpointNotAllowedException;
import io.spirula.rgw.notification.KafkaEndpoint;
import io.spirula.rgw.notification.Topic;
import io.spirula.rgw.notification.TopicRegistry;
import io.spirula.rgw.operation.Authorizer;
import io.spirula.rgw.operation.DeclaredRights;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.Right;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.policy.PolicyDocument;
import io.spirula.rgw.xml.XmlWriter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs the operations of SNS that manage topics. A form names the operation in its parameter Action. */
public final class TopicOperations {
    private static final String NAMESPACE = "https://sns.amazonaws.com/doc/2010-03-31/";
    private static final int PAGE = 100;
    private static final int MAX_ATTRIBUTE_CHARS = 64 << 10;
    private static final int MAX_KAFKA_NAME_CHARS = 249;

    private static final Map<String, TopicOperation> OPERATIONS = Map.of(
            "CreateTopic", new TopicOperation(Action.CREATE_TOPIC, TopicOperations::create),
            "DeleteTopic", new TopicOperation(Action.DELETE_TOPIC, TopicOperations::delete),
            "ListTopics", new TopicOperation(Action.LIST_TOPICS, TopicOperations::list),
            "GetTopicAttributes", new TopicOperation(Action.GET_TOPIC_ATTRIBUTES, TopicOperations::get),
            "SetTopicAttributes", new TopicOperation(Action.SET_TOPIC_ATTRIBUTES, TopicOperations::set));

    private record TopicOperation(Action action, Handler handler) {}

    private interface Handler {
        CompletableFuture<Response> run(
                TopicOperations operations, RequestContext call, QueryParameters form, TopicRegistry topics);
    }

    private final EndpointCheck endpoints;

    public TopicOperations(EndpointCheck endpoints) {
        this.endpoints = endpoints;
    }

    /** Returns the names of the operations in alphabetical order. */
    public static List<String> names() {
        return OPERATIONS.keySet().stream().sorted().toList();
    }

    /** Runs the SNS operation that the form's Action parameter names. Fails with NotImplemented if it is unknown. */
    public CompletableFuture<Response> run(RequestContext call, QueryParameters form) {
        call.require(Right.Only.SIGNED);
        String name = form.get("Action", "");
        S3Error.INVALID_ACTION.throwIf(name.isEmpty());
        TopicOperation operation = S3Error.NOT_IMPLEMENTED.throwIfNull(OPERATIONS.get(name));
        call.authorization().declare(DeclaredRights.afterLookup(operation.action));
        return operation.handler.run(this, call, form, new TopicRegistry(call.settings()));
    }

    /**
     * Creates a topic, or replaces the attributes of the sender's topic with this name. A request without attributes
     * leaves them as they are, because applications send it to learn the ARN.
     */
    private CompletableFuture<Response> create(RequestContext call, QueryParameters form, TopicRegistry topics) {
        String name = form.get("Name", "");
        S3Error.INVALID_ARGUMENT.throwUnless(name.matches("[A-Za-z0-9_-]{1,256}"), "The topic's name is not valid.");
        Map<String, String> attributes = new TreeMap<>();
        for (int i = 1; form.has("Attributes.entry." + i + ".key"); i++) {
            String entry = "Attributes.entry." + i;
            put(attributes, form.get(entry + ".key", ""), form.get(entry + ".value", ""));
        }
        checkPassword(call, attributes);
        checkKafkaName(name, attributes);
        Arn arn = topics.arn(call.tenant(), name);
        call.require(new Right.OnTopic(Action.CREATE_TOPIC, arn, null));
        return bind(call, attributes)
                .thenCompose(bound -> topics.update(arn, present -> {
                    if (present != null) {
                        call.require(new Right.OnTopic(Action.CREATE_TOPIC, present));
                    }
                    String owner = present == null ? call.userId() : present.owner();
                    return present != null && attributes.isEmpty()
                            ? present
                            : withNewEndpoint(
                                    call, new Topic(arn.region(), arn.account(), name, owner, bound.apply(present)));
                }))
                .thenApply(x -> respond("CreateTopic", call, xml -> xml.text("TopicArn", arn.toString())));
    }

    /** Records who has chosen a topic's endpoint. Fails with InvalidArgument if the gateway would not send to it. */
    private Topic withNewEndpoint(RequestContext call, Topic topic) {
        Topic marked = topic.withEndpointOf(Authorizer.isAdministrator(call.caller()));
        try {
            endpoints.checkEndpoint(marked);
        } catch (EndpointNotAllowedException e) {
            throw S3Error.INVALID_ARGUMENT.exception("The gateway sends no events there: " + e.getMessage() + ".");
        }
        return marked;
    }

    /** Returns a function that adds the bindings of the policy among new attributes, given the present topic. */
    private static CompletableFuture<Function<@Nullable Topic, Map<String, String>>> bind(
            RequestContext call, Map<String, String> attributes) {
        String text = attributes.getOrDefault(Topic.POLICY, "");
        if (text.isEmpty()) {
            return CompletableFuture.completedFuture(present -> attributes);
        }
        PolicyDocument policy = PolicyDocument.ofTopic(text).requireKnownKeys(S3Error.MALFORMED_POLICY_DOCUMENT);
        return call.bind(policy.principalNames()).thenApply(bindings -> present -> {
            String replaced = present == null ? null : present.attribute(Topic.POLICY_BINDINGS);
            Map<String, String> bound = new TreeMap<>(attributes);
            bound.put(Topic.POLICY_BINDINGS, bindings.keeping(replaced, policy).text());
            return bound;
        });
    }

    /** Validates and adds a topic attribute. Fails with NotImplemented for AMQP endpoints. */
    private static void put(Map<String, String> attributes, String name, String value) {
        S3Error.INVALID_ARGUMENT.throwIf(
                name.equals(Topic.POLICY_BINDINGS) || name.equals(Topic.CHOSEN_BY_USER),
                "The attribute's name is reserved.");
        if (name.equals(Topic.ENDPOINT) && !value.isEmpty() && !value.matches("(https?|kafka)://.+")) {
            throw value.matches("amqps?://.+")
                    ? S3Error.NOT_IMPLEMENTED.exception("Events can be sent to HTTP and Kafka endpoints only.")
                    : S3Error.INVALID_ARGUMENT.exception("The endpoint must be a URL.");
        }
        if (name.equals(Topic.POLICY) && !value.isEmpty()) {
            PolicyDocument.ofTopic(value).requireKnownKeys(S3Error.MALFORMED_POLICY_DOCUMENT);
        }
        attributes.put(name, value);
        if (attributes.entrySet().stream()
                        .mapToInt(e -> e.getKey().length() + e.getValue().length())
                        .sum()
                > MAX_ATTRIBUTE_CHARS) {
            throw S3Error.INVALID_ARGUMENT.exception("The topic's attributes are too long.");
        }
    }

    /** Refuses a name that SNS allows but Kafka does not, because no event could be delivered. */
    private static void checkKafkaName(String name, Map<String, String> attributes) {
        S3Error.INVALID_ARGUMENT.throwIf(
                name.length() > MAX_KAFKA_NAME_CHARS && KafkaEndpoint.of(attributes) != null,
                "The name of a topic for Kafka has at most " + MAX_KAFKA_NAME_CHARS + " characters.");
    }

    /**
     * Rejects invalid Kafka attributes of a topic, and keeps endpoint passwords off unencrypted connections. If the
     * endpoint has a password, it must not be a plain HTTP URL, and this request must have come over TLS.
     */
    private static void checkPassword(RequestContext call, Map<String, String> attributes) {
        KafkaEndpoint kafka = KafkaEndpoint.of(attributes);
        String url = attributes.getOrDefault(Topic.ENDPOINT, "");
        boolean hasLogin = kafka != null ? kafka.hasCredentials() : url.matches("https?://[^/?#@]*@.*");
        S3Error.INVALID_ARGUMENT.throwIf(
                hasLogin && url.startsWith("http:"), "An endpoint with a password needs HTTPS.");
        // The attribute outlives a change of the endpoint, and can be set before it.
        boolean hasPassword = !attributes.getOrDefault("password", "").isEmpty();
        if ((hasLogin || hasPassword) && !call.request().secure()) {
            throw S3Error.ACCESS_DENIED.exception("A topic with a password needs requests over HTTPS.");
        }
    }

    private CompletableFuture<Response> delete(RequestContext call, QueryParameters form, TopicRegistry topics) {
        return topics.update(arn(form), present -> {
                    if (present != null) {
                        call.require(new Right.OnTopic(Action.DELETE_TOPIC, present));
                    } else {
                        call.require(new Right.OfEveryUser(Action.DELETE_TOPIC.toString()));
                    }
                    return null;
                })
                .thenApply(x -> respond("DeleteTopic", call, null));
    }

    /** Lists the sender's topics. */
    private CompletableFuture<Response> list(RequestContext call, QueryParameters form, TopicRegistry topics) {
        call.require(new Right.OnTopic(Action.LIST_TOPICS, topics.arn(call.tenant(), "*"), null));
        return topics.list(call.tenant(), form.get("NextToken", ""), PAGE)
                .thenApply(page -> respond("ListTopics", call, xml -> {
                    xml.start("Topics");
                    page.stream()
                            .filter(topic -> topic.owner().equals(call.userId()))
                            .forEach(topic -> xml.start("member")
                                    .text("TopicArn", topic.arn().toString())
                                    .end("member"));
                    xml.end("Topics");
                    if (page.size() == PAGE) {
                        xml.text("NextToken", page.getLast().name());
                    }
                }));
    }

    private CompletableFuture<Response> get(RequestContext call, QueryParameters form, TopicRegistry topics) {
        return topics.find(arn(form)).thenApply(found -> {
            Topic topic = S3Error.NOT_FOUND.throwIfNull(found);
            call.require(new Right.OnTopic(Action.GET_TOPIC_ATTRIBUTES, topic));
            checkPassword(call, topic.attributes());
            Formatter endpoint = JsonFormatter.compact().openObject("");
            endpoint.put("EndpointAddress", topic.attribute(Topic.ENDPOINT));
            topic.attributes().forEach((name, value) -> {
                if (!List.of(
                                Topic.ENDPOINT,
                                Topic.POLICY,
                                Topic.POLICY_BINDINGS,
                                Topic.CHOSEN_BY_USER,
                                Topic.OPAQUE_DATA)
                        .contains(name)) {
                    endpoint.put(name, value);
                }
            });
            Map<String, String> shown = new TreeMap<>();
            shown.put("User", topic.owner());
            shown.put("Name", topic.name());
            shown.put("EndPoint", endpoint.close().toString());
            shown.put("TopicArn", topic.arn().toString());
            shown.put(Topic.OPAQUE_DATA, topic.attribute(Topic.OPAQUE_DATA));
            shown.put(Topic.POLICY, topic.attribute(Topic.POLICY));
            return respond("GetTopicAttributes", call, xml -> {
                xml.list("Attributes", "entry", shown.entrySet(), entry -> {
                    xml.text("key", entry.getKey()).text("value", entry.getValue());
                });
            });
        });
    }

    private CompletableFuture<Response> set(RequestContext call, QueryParameters form, TopicRegistry topics) {
        Map<String, String> changed = new TreeMap<>();
        put(changed, form.get("AttributeName", ""), form.get("AttributeValue", ""));
        return bind(call, changed)
                .thenCompose(bound -> topics.update(arn(form), found -> {
                    Topic present = S3Error.NOT_FOUND.throwIfNull(found);
                    call.require(new Right.OnTopic(Action.SET_TOPIC_ATTRIBUTES, present));
                    Map<String, String> attributes = new TreeMap<>(present.attributes());
                    attributes.putAll(bound.apply(present));
                    checkPassword(call, attributes);
                    checkKafkaName(present.name(), attributes);
                    Topic after =
                            new Topic(present.region(), present.tenant(), present.name(), present.owner(), attributes);
                    return changed.containsKey(Topic.ENDPOINT) ? withNewEndpoint(call, after) : after;
                }))
                .thenApply(x -> respond("SetTopicAttributes", call, null));
    }

    private static Arn arn(QueryParameters form) {
        Arn arn = Arn.parse(form.get("TopicArn", ""));
        if (arn == null || !arn.service().equals("sns")) {
            throw S3Error.INVALID_ARGUMENT.exception("The topic's ARN is not valid.");
        }
        return arn;
    }

    private static Response respond(String action, RequestContext call, @Nullable Consumer<XmlWriter> result) {
        return AwsQueryProtocol.respond(call, action, NAMESPACE, result).with("content-type", "application/xml");
    }
}
