package io.spirula.common.command;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.spirula.common.auth.caps.MonCaps;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.EscapedUtf8;
import io.spirula.common.env.TextFile;
import io.spirula.common.json.Jackson;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A received command: its words, its arguments in their JSON types, and its input. As in Ceph's daemons, an argument is
 * checked when it is read: a value of another type is refused, and a missing text is empty. Ceph: cmd_getval.
 *
 * @param arguments by name: a String, Long, BigInteger if it is too large for a Long, Double, Boolean, or a List of
 *     Strings
 * @param sender the sender, for the audit log and for permissions
 * @param words the command as it was received
 */
public record CommandInvocation(
        String prefix, Map<String, Object> arguments, Bytes input, Caller sender, List<String> words) {
    private static final String INPUT = "the file of \"-i\"";
    private static final String PLAIN = "plain";
    private static final List<String> FORMATS = List.of("json", "json-pretty", "xml", "xml-pretty");
    private static final int MAX_JSON = 1 << 20;
    private static final int MAX_ELEMENTS = 10_000;
    private static final int MAX_SHOWN = 512;
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cntrl}\\p{Cs}]");

    /**
     * The sender of a command.
     *
     * @param id the sender's name on the wire
     * @param caps the capabilities of the sender's session with a monitor, which can limit it to some file systems
     */
    public record Caller(EntityName name, EntityId id, EntityAddrs addrs, MonCaps caps) {
        public static final Caller NOBODY =
                new Caller(new EntityName(EntityType.NONE, ""), EntityId.NONE, EntityAddrs.NONE);

        /** Creates a sender whose command did not come through a session with a monitor. */
        public Caller(EntityName name, EntityId id, EntityAddrs addrs) {
            this(name, id, addrs, MonCaps.ALL);
        }

        public String entity() {
            return name.toString();
        }

        /** Returns the sender as the audit log shows it. */
        @Override
        public String toString() {
            return "from='" + id + " " + addrs + "' entity='" + name + "'";
        }
    }

    /**
     * Parses a command's JSON.
     *
     * @throws CommandException if it is not an object with a prefix
     */
    public static CommandInvocation parse(List<String> command, Bytes input, Caller sender) {
        if (command.isEmpty() || command.get(0).isEmpty()) {
            throw new CommandException(Errno.EINVAL, "no command supplied");
        }
        String text = String.join("", command);
        if (text.length() > MAX_JSON) {
            throw new CommandException(Errno.EINVAL, "command too long");
        }
        Map<String, Object> arguments;
        if (text.strip().startsWith("[")) {
            throw new CommandException(Errno.EINVAL, "not JSON object " + shown(text));
        }
        int length;
        try (JsonParser json = Jackson.factory().createParser(text)) {
            arguments = object(json); // Like Ceph, this ignores text after the object. Ceph's rbd sends some.
            length = (int) json.currentLocation().getCharOffset();
        } catch (IOException e) {
            throw new CommandException(Errno.EINVAL, "unparseable JSON " + shown(text));
        }
        // The arguments lack the earlier values of a repeated name, and the text hides what it escapes.
        if (!EscapedUtf8.isText(text.substring(0, length)) || !isText(arguments)) {
            throw new CommandException(Errno.EINVAL, "invalid UTF-8 in command " + shown(text));
        }
        if (!(arguments.get("prefix") instanceof String prefix)) {
            throw new CommandException(Errno.EINVAL, "command prefix not found");
        }
        if (prefix.isBlank()) {
            throw new CommandException(Errno.EINVAL, "command prefix must not be empty");
        }
        arguments.remove("prefix");
        if (!(arguments.getOrDefault("format", "") instanceof String)) {
            throw new CommandException(Errno.EINVAL, "bad or missing field 'format'");
        }
        return new CommandInvocation(prefix.strip().replaceAll("\\s+", " "), arguments, input, sender, command);
    }

    /** Parses a command from the network. If it cannot be parsed, sends the error and returns null. */
    public static @Nullable CommandInvocation parse(
            List<String> command, Bytes input, Caller sender, Consumer<CommandHandlerResult> reply) {
        try {
            return parse(command, input, sender);
        } catch (CommandException r) {
            reply.accept(CommandHandlerResult.refused(r.errno(), r.text()));
            return null;
        }
    }

    /**
     * Returns the input as {@link TextFile} reads it.
     *
     * @throws CommandException if it is too long, or no text
     */
    public String inputText(int bytesMax) {
        try {
            return TextFile.read(INPUT, new ByteArrayInputStream(input.toReadOnlyArray()), bytesMax);
        } catch (IOException e) {
            throw new CommandException(Errno.EINVAL, String.valueOf(e.getMessage()));
        }
    }

    /** Returns the only line of an input with a password or a key. Fails like {@link #inputText}. */
    public String inputSecret() {
        try {
            return TextFile.secret(INPUT, new ByteArrayInputStream(input.toReadOnlyArray()));
        } catch (IOException e) {
            throw new CommandException(Errno.EINVAL, String.valueOf(e.getMessage()));
        }
    }

    private static boolean isText(Map<String, Object> arguments) {
        return arguments.entrySet().stream()
                .allMatch(e -> EscapedUtf8.isText(e.getKey())
                        && (e.getValue() instanceof List<?> list ? list : List.of(e.getValue()))
                                .stream().allMatch(v -> EscapedUtf8.isText(v.toString())));
    }

    /** Shortens and escapes a received text for an error message of one line. */
    public static String shown(String text) {
        String start = text.length() <= MAX_SHOWN ? text : text.substring(0, MAX_SHOWN) + "...";
        return CONTROL.matcher(start).replaceAll("?");
    }

    /**
     * Returns whether any argument is longer than 512 characters or contains control characters, such as line breaks.
     */
    public boolean hasUnprintableArgument() {
        return texts().values().stream()
                .anyMatch(t -> t.length() > MAX_SHOWN || CONTROL.matcher(t).find());
    }

    private static Map<String, Object> object(JsonParser json) throws IOException {
        if (json.nextToken() != JsonToken.START_OBJECT) {
            throw new IOException("the command is not a JSON object");
        }
        Map<String, Object> map = new LinkedHashMap<>();
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            JsonToken token = json.nextToken();
            if (token == JsonToken.START_ARRAY) {
                List<String> list = new ArrayList<>();
                for (JsonToken t = json.nextToken(); t != JsonToken.END_ARRAY; t = json.nextToken()) {
                    if (t == null || !t.isScalarValue()) {
                        throw new IOException("a list within a list");
                    }
                    list.add(json.getText());
                    if (list.size() > MAX_ELEMENTS) {
                        throw new CommandException(Errno.EINVAL, "a list has at most " + MAX_ELEMENTS + " elements");
                    }
                }
                map.put(name, list);
            } else {
                map.put(name, scalar(json, token));
            }
        }
        if (json.currentToken() != JsonToken.END_OBJECT) {
            throw new IOException("an incomplete object");
        }
        return map;
    }

    private static Object scalar(JsonParser json, @Nullable JsonToken token) throws IOException {
        return switch (token) {
            case null -> throw new IOException("an incomplete object");
            case VALUE_STRING -> json.getText();
            case VALUE_NUMBER_INT -> whole(json.getBigIntegerValue());
            case VALUE_NUMBER_FLOAT -> finite(json.getDoubleValue());
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            default -> throw new IOException("an object or null as a value");
        };
    }

    private static double finite(double number) throws IOException {
        if (!Double.isFinite(number)) {
            throw new IOException("an infinite number");
        }
        return number;
    }

    private static Object whole(BigInteger number) throws IOException {
        if (number.bitLength() > Long.SIZE) {
            throw new IOException("a number of more than 64 bits");
        }
        return number.bitLength() < Long.SIZE ? (Object) number.longValue() : number;
    }

    /**
     * Returns the first mismatch between the arguments and the signature, or null. As in Ceph's monitors, arguments
     * that the signature does not contain are ignored.
     */
    public @Nullable String mismatch(CommandSpec spec) {
        return ArgumentValidator.of(spec, arguments);
    }

    /**
     * Returns a copy of this call with only the arguments that the signature declares, and {@code format}, which every
     * command accepts.
     */
    public CommandInvocation limitedTo(CommandSpec spec) {
        Map<String, Object> declared = new LinkedHashMap<>(arguments);
        declared.keySet()
                .removeIf(name -> !name.equals("format")
                        && spec.arguments().stream().noneMatch(a -> a.name().equals(name)));
        return new CommandInvocation(prefix, declared, input, sender, words);
    }

    /**
     * Returns the command's arguments as strings by name, for matching against the constraints in capabilities. The
     * (service, caps) pairs of the argument {@code caps} become the entries {@code caps_mon}, {@code caps_osd} and so
     * on. Ceph: Monitor::_generate_command_map.
     */
    public SortedMap<String, String> texts() {
        SortedMap<String, String> texts = new TreeMap<>();
        arguments.forEach((name, value) -> {
            if (name.equals("caps") && value instanceof List<?> pairs && namesEachServiceOnce(pairs)) {
                for (int i = 0; i < pairs.size(); i += 2) {
                    texts.put("caps_" + pairs.get(i), pairs.get(i + 1).toString());
                }
            } else {
                texts.put(name, text(value));
            }
        });
        return texts;
    }

    /**
     * Returns whether a {@code caps} argument consists of (service, caps) pairs without a duplicate service. If a
     * service occurs twice, some commands use the first value and others the last, so a permission check could examine
     * the wrong one.
     */
    private static boolean namesEachServiceOnce(List<?> pairs) {
        return 2
                        * IntStream.range(0, pairs.size() / 2)
                                .mapToObj(i -> pairs.get(2 * i))
                                .distinct()
                                .count()
                == pairs.size();
    }

    private static String text(Object value) {
        return switch (value) {
            case List<?> list -> list.stream().map(Object::toString).collect(Collectors.joining(",", "[", "]"));
            case Double d ->
                new BigDecimal(d, new MathContext(6)).stripTrailingZeros().toPlainString();
            default -> value.toString();
        };
    }

    public boolean has(String name) {
        return arguments.containsKey(name);
    }

    /**
     * Checks that the named arguments are present.
     *
     * @throws CommandException with EINVAL if one is missing
     */
    public void require(String... names) {
        for (String name : names) {
            if (!has(name)) {
                throw new CommandException(Errno.EINVAL, ArgumentValidator.missing(name));
            }
        }
    }

    /**
     * Returns an argument as text. Numbers and booleans are converted, because Ceph's Python modules accept them, too.
     */
    public String text(String name) {
        Object value = arguments.get(name);
        return value == null || value instanceof List ? string(name) : value.toString();
    }

    /** Returns a text argument, or null if it is missing. */
    public @Nullable String find(String name) {
        return find(name, String.class);
    }

    private <T> @Nullable T find(String name, Class<T> type) {
        Object value = arguments.get(name);
        if (value != null && !type.isInstance(value)) {
            throw ofAnotherType(name);
        }
        return type.cast(value);
    }

    public String string(String name) {
        return string(name, "");
    }

    public String string(String name, String fallback) {
        return Objects.requireNonNullElse(find(name), fallback);
    }

    public List<String> strings(String name) {
        List<?> list = find(name, List.class);
        return list == null ? List.of() : list.stream().map(Object::toString).toList();
    }

    /**
     * Returns an integer argument, or {@code fallback} if it is missing. An unsigned value of 2^63 or more wraps to a
     * negative one.
     */
    public long integer(String name, long fallback) {
        return arguments.get(name) instanceof BigInteger large
                ? large.longValue()
                : Objects.requireNonNullElse(find(name, Long.class), fallback);
    }

    public double real(String name, double fallback) {
        return Objects.requireNonNullElse(find(name, Double.class), fallback);
    }

    /**
     * Returns whether a boolean argument is set. Its value is either true or, from clients older than Nautilus, the
     * flag itself, such as {@code --force}.
     */
    public boolean flag(String name) {
        Object value = arguments.get(name);
        if (value != null && !(value instanceof Boolean) && !value.equals(ArgumentValidator.switchOf(name))) {
            throw ofAnotherType(name);
        }
        return value != null && !value.equals(false);
    }

    private static CommandException ofAnotherType(String name) {
        return new CommandException(Errno.EINVAL, ArgumentValidator.badField(name));
    }

    /**
     * Returns {@code json}, {@code json-pretty}, {@code xml} or {@code xml-pretty}, and {@code plain} for any other
     * format, including {@code yaml}. Source: Formatter::create.
     */
    public String format() {
        String format = string("format", PLAIN);
        return FORMATS.contains(format) ? format : PLAIN;
    }
}
