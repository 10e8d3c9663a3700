package io.spirula.rgw.iam.action;

import io.spirula.common.http.message.Response;
import io.spirula.rgw.iam.Caller;
import io.spirula.rgw.iam.CustomerPolicy;
import io.spirula.rgw.iam.IamEntityRegistry;
import io.spirula.rgw.iam.IamGroup;
import io.spirula.rgw.iam.ManagedPolicy;
import io.spirula.rgw.iam.ManagedPolicyLookup;
import io.spirula.rgw.iam.OidcProvider;
import io.spirula.rgw.iam.Role;
import io.spirula.rgw.message.QueryParameters;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.Right;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserRegistry;
import io.spirula.rgw.xml.XmlWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A request for an operation of IAM or STS: its parameters, its sender, and the form of its responses. */
record IamRequest(RequestContext call, QueryParameters form) {
    private static final String IAM = "https://iam.amazonaws.com/doc/2010-05-08/";
    private static final String STS = "https://sts.amazonaws.com/doc/2011-06-15/";
    private static final Pattern NAME = Pattern.compile("[\\w+=,.@-]+");
    private static final Pattern PATH = Pattern.compile("/|/[!-~]+/");
    private static final int MAX_PATH = 512;
    private static final int MAX_MEMBERS = 1000;
    private static final int MAX_TAG_KEY = 128;
    private static final int MAX_TAG_VALUE = 256;
    static final int PAGE = 100;

    IdGenerator ids() {
        return call.ids();
    }

    UserRegistry users() {
        return call.users();
    }

    IamEntityRegistry<IamGroup> groups() {
        return IamEntityRegistry.groups(call.settings());
    }

    IamEntityRegistry<Role> roles() {
        return IamEntityRegistry.roles(call.settings());
    }

    IamEntityRegistry<CustomerPolicy> policies() {
        return IamEntityRegistry.policies(call.settings());
    }

    ManagedPolicyLookup managedPolicies() {
        return new ManagedPolicyLookup(policies());
    }

    IamEntityRegistry<OidcProvider> providers() {
        return IamEntityRegistry.providers(call.settings());
    }

    Caller caller() {
        return call.caller();
    }

    long nowMs() {
        return ids().clock().now().toEpochMilli();
    }

    /** Returns the sender's IAM account. Fails with MethodNotAllowed if there is none, as from radosgw. */
    User account() {
        User owner = caller().owner();
        if (owner == null || !owner.isAccount()) {
            throw S3Error.METHOD_NOT_ALLOWED.exception("Only members of an IAM account can do this.");
        }
        return owner;
    }

    /** Returns the ID of the sender's account, or its tenant. This is the account in the ARNs of its entities. */
    String owner() {
        String account = caller().identity().account();
        return account == null ? caller().tenant() : account;
    }

    /** Returns a parameter, or null if it is missing or empty. */
    @Nullable
    String find(String name) {
        String value = form.get(name, "");
        return value.isEmpty() ? null : value;
    }

    String get(String name, String otherwise) {
        String value = find(name);
        return value == null ? otherwise : value;
    }

    String required(String name) {
        return S3Error.VALIDATION_ERROR.throwIfNull(find(name), "Missing required element %s", name);
    }

    /** Returns a required parameter that is the name of an entity. */
    String name(String parameter, int maxLength) {
        return checkedName(parameter, required(parameter), maxLength);
    }

    static String checkedName(String parameter, String value, int maxLength) {
        return checked(parameter, value, NAME, maxLength);
    }

    /** Returns an optional parameter that is the name of an entity, or null. */
    @Nullable
    String findName(String parameter, int maxLength) {
        return find(parameter) == null ? null : name(parameter, maxLength);
    }

    /** Returns a validated IAM path parameter, or {@code otherwise} if it is missing. */
    String path(String parameter, String otherwise) {
        return checked(parameter, get(parameter, otherwise), PATH, MAX_PATH);
    }

    private static String checked(String parameter, String value, Pattern form, int maxLength) {
        if (value.length() > maxLength || !form.matcher(value).matches()) {
            throw invalid(parameter + " is too long or contains invalid characters");
        }
        return value;
    }

    /** Returns a parameter that has one of some values. The first value is the default. */
    String choice(String parameter, String... values) {
        String value = get(parameter, values[0]);
        if (!List.of(values).contains(value)) {
            throw invalid(parameter + " must be one of " + String.join(", ", values));
        }
        return value;
    }

    boolean flag(String parameter) {
        return choice(parameter, "false", "true").equals("true");
    }

    /** Returns the ARN of a policy. Fails with ValidationError for any other text. */
    static Arn policyArn(String text) {
        Arn arn = text.length() > 2 * MAX_PATH ? null : Arn.parse(text);
        if (arn == null
                || !arn.resource().startsWith("policy/")
                || !NAME.matcher(ManagedPolicy.name(text)).matches()) {
            throw invalid("The ARN of a policy has the form arn:aws:iam::ACCOUNT:policy/NAME");
        }
        return arn;
    }

    int number(String parameter, int otherwise, int min, int max) {
        String text = find(parameter);
        try {
            int value = text == null ? otherwise : Integer.parseInt(text);
            if (text == null || value >= min && value <= max) {
                return value;
            }
        } catch (NumberFormatException e) {
            // falls through to the same error
        }
        throw invalid(parameter + " must be a number from " + min + " to " + max);
    }

    /** Returns the members of a list, such as {@code Tags.member.1.Key} for the list Tags and the suffix .Key. */
    List<String> list(String name, String suffix) {
        List<String> members = new ArrayList<>();
        for (int i = 1; i <= MAX_MEMBERS; i++) {
            String value = form.get(name + ".member." + i + suffix);
            if (value == null) {
                return members;
            }
            members.add(value);
        }
        throw invalid(name + " has too many members");
    }

    /** Returns the parameter Tags. */
    SortedMap<String, String> tags(int max) {
        List<String> keys = list("Tags", ".Key");
        List<String> values = list("Tags", ".Value");
        SortedMap<String, String> tags = new TreeMap<>();
        for (int i = 0; i < keys.size(); i++) {
            tags.put(keys.get(i), i < values.size() ? values.get(i) : "");
        }
        if (tags.size() != keys.size() || tags.size() > max) {
            throw invalid("Tags must have different keys, and there can be " + max + " at most");
        }
        tags.forEach((key, value) -> {
            if (key.isEmpty() || key.length() > MAX_TAG_KEY || value.length() > MAX_TAG_VALUE) {
                throw invalid("The key or the value of a tag is empty or too long");
            }
        });
        return tags;
    }

    static S3Exception invalid(String message) {
        return S3Error.VALIDATION_ERROR.exception(message);
    }

    /**
     * Asks for the operation's declared action on a resource.
     *
     * @param capability the type of entities that an administrator needs a capability for; empty if none suffices
     */
    void authorize(Arn resource, String capability) {
        call.require(new Right.OnEntity(action(), resource, capability));
    }

    /** Returns the main action that the request's operation has declared. */
    Action action() {
        return Objects.requireNonNull(call.authorization().declared().action());
    }

    void logIssuedKey(String accessKey) {
        call.authorization().logDetail("issued_access_key_id", accessKey);
    }

    /**
     * Authorizes the declared action on an IAM entity and returns the entity. Fails with NoSuchEntity only after
     * authorization, so that an unauthorized caller does not learn whether it exists.
     */
    <T> T authorized(@Nullable T entity, Function<T, Arn> arn, String otherwise, String capability) {
        authorize(entity == null ? Arn.ofIam(owner(), otherwise) : arn.apply(entity), capability);
        return S3Error.NO_SUCH_ENTITY.throwIfNull(entity, "There is no %s.", otherwise);
    }

    /** Returns the success response of an IAM operation that has no result element. */
    Response done() {
        return answer(null);
    }

    /** Returns a response whose result has the given content, or one without a result for null. */
    Response answer(@Nullable Consumer<XmlWriter> result) {
        String action = form.get("Action", "");
        boolean ofSession =
                action.startsWith("Assume") || action.equals("GetSessionToken") || action.contains("Caller");
        return AwsQueryProtocol.respond(call, action, ofSession ? STS : IAM, result);
    }

    /**
     * Writes one page of a list, as the parameters Marker and MaxItems ask for it.
     *
     * @param all the whole list, in the order of its keys
     * @param key returns the text that the list is sorted by, which differs between its members
     * @param write writes the content of an element {@code member}
     */
    <T> void page(
            XmlWriter xml, String element, Collection<T> all, Function<T, String> key, BiConsumer<XmlWriter, T> write) {
        String after = get("Marker", "");
        int max = pageSize();
        List<T> left = all.stream()
                .filter(item -> key.apply(item).compareTo(after) > 0)
                .toList();
        List<T> page = left.subList(0, Math.min(max, left.size()));
        xml.list(element, "member", page, item -> write.accept(xml, item)).text("IsTruncated", left.size() > max);
        if (left.size() > max) {
            xml.text("Marker", key.apply(page.getLast()));
        }
    }

    int pageSize() {
        return Math.min(PAGE, number("MaxItems", PAGE, 1, MAX_MEMBERS));
    }

    /** Returns a response whose result is one {@link #page}. */
    <T> Response answerPage(
            String element, Collection<T> all, Function<T, String> key, BiConsumer<XmlWriter, T> write) {
        return answer(xml -> page(xml, element, all, key, write));
    }

    /** Returns a response whose result is one element with an entity. */
    <T> Response answer(String element, T entity, BiConsumer<XmlWriter, T> write) {
        return answer(xml -> {
            write.accept(xml.start(element), entity);
            xml.end(element);
        });
    }
}
