package io.spirula.common.command;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.POJONode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.format.Formatter;
import io.spirula.common.format.NumberFormats;
import io.spirula.common.json.Jackson;
import io.spirula.common.json.JsonFormatter;
import io.spirula.common.types.EntityAddr;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Builds a Jackson tree for the answer of a command from plain Java values, and prints trees with
 * {@link JsonFormatter}. Neither needs Jackson's mapper, which takes long to load.
 */
public final class Json {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final ObjectNode node = NODES.objectNode();

    public static Json object() {
        return new Json();
    }

    /**
     * Adds a member. The value is a string, number, boolean, other Json, {@link JsonNode}, a collection of these, or
     * null. Like another Json, a collection is not copied: it may still grow until it is printed. Any other value
     * becomes its {@code toString()}.
     */
    public Json put(String name, @Nullable Object value) {
        node.set(name, tree(value));
        return this;
    }

    public Json putAll(Json other) {
        node.setAll(other.node);
        return this;
    }

    /** Converts a value that {@link #put} accepts to Jackson's model. */
    private static JsonNode tree(@Nullable Object value) {
        return switch (value) {
            case null -> NODES.nullNode();
            case String s -> NODES.textNode(s);
            case Double d -> NODES.numberNode(d.doubleValue());
            case Float f -> NODES.numberNode(f.doubleValue());
            case Number n -> NODES.numberNode(n.longValue());
            case Boolean b -> NODES.booleanNode(b.booleanValue());
            case Json j -> j.node;
            case JsonNode given -> given;
            case Collection<?> list -> NODES.pojoNode(list);
            default -> NODES.textNode(value.toString());
        };
    }

    /** Wraps compact JSON text, whose numbers, strings and repeated names are then printed unchanged. */
    public static Object raw(String compact) {
        return NODES.rawValueNode(new RawValue(compact));
    }

    /** Runs a callback against a JSON formatter, and returns its output as a raw value for {@link #put}. */
    public static Object written(Consumer<Formatter> value) {
        JsonFormatter out = JsonFormatter.compact();
        value.accept(out);
        return raw(out.toString());
    }

    /** Returns a command's output in the format that the call requests. */
    public static CommandHandlerResult answer(CommandInvocation call, Object value) {
        return CommandHandlerResult.output(render(value, call.format()));
    }

    /** Prints a value that {@link #put} accepts: compact for the format {@code json}, otherwise pretty. */
    public static Bytes render(Object value, String format) {
        boolean pretty = format.equals("json-pretty") || !format.startsWith("json");
        JsonFormatter out = (pretty ? JsonFormatter.pretty() : JsonFormatter.compact()).withShortEscapes();
        write("", tree(value), out, pretty);
        String text = out.toString();
        return Bytes.of(pretty && !text.endsWith("\n") ? text + "\n" : text);
    }

    private static void write(String name, JsonNode value, Formatter out, boolean pretty) {
        if (value.isObject()) {
            out.openObject(name);
            for (Map.Entry<String, JsonNode> member : value.properties()) {
                write(member.getKey(), member.getValue(), out, pretty);
            }
            out.close();
        } else if (value.isArray()) {
            out.openArray(name);
            for (JsonNode element : value) {
                write("", element, out, pretty);
            }
            out.close();
        } else if (value instanceof POJONode wrapper && wrapper.getPojo() instanceof Collection<?> list) {
            out.openArray(name);
            for (Object element : list) {
                write("", tree(element), out, pretty);
            }
            out.close();
        } else if (value.isTextual()) {
            out.put(name, value.textValue());
        } else if (value.isFloatingPointNumber()) {
            out.putRaw(name, number(value.doubleValue(), 17));
        } else if (value instanceof POJONode wrapper && wrapper.getPojo() instanceof RawValue raw) {
            writeRaw(name, raw.rawValue().toString(), out, pretty);
        } else {
            out.putRaw(name, value.isMissingNode() ? "null" : value.asText());
        }
    }

    private static void writeRaw(String name, String json, Formatter out, boolean pretty) {
        if (!pretty || !isStructure(json)) {
            out.putRaw(name, json);
            return;
        }
        try (JsonParser in = Jackson.factory().createParser(json)) {
            for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
                String member = Objects.requireNonNullElse(in.currentName(), name);
                switch (token) {
                    case START_OBJECT -> out.openObject(member);
                    case START_ARRAY -> out.openArray(member);
                    case END_OBJECT, END_ARRAY -> out.close();
                    case FIELD_NAME -> {}
                    case VALUE_STRING -> {
                        int start = (int) in.currentTokenLocation().getCharOffset();
                        in.finishToken();
                        out.putRaw(member, json.substring(start, (int)
                                in.currentLocation().getCharOffset()));
                    }
                    default -> out.putRaw(member, in.getText());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns whether a text is a valid JSON object or array. Dumps may be invalid JSON, because they print {@code nan}
     * without quotes, as Ceph's do.
     */
    private static boolean isStructure(String json) {
        if (!json.startsWith("{") && !json.startsWith("[")) {
            return false;
        }
        try (JsonParser in = Jackson.factory().createParser(json)) {
            while (in.nextToken() != null) {
                in.finishToken();
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Formats a floating point number with a limit of significant digits, like C++ streams. */
    public static String number(double value, int digits) {
        if (value == 0 || !Double.isFinite(value)) {
            return "0";
        }
        BigDecimal rounded =
                new BigDecimal(value).round(new MathContext(digits)).stripTrailingZeros();
        return NumberFormats.notation(rounded, -5, digits);
    }

    /** Returns an address in the form of Ceph's entity_addr_t::dump. */
    public static Json address(EntityAddr addr) {
        return object().put("type", addr.kind().toString())
                .put("addr", addr.hostPort())
                .put("nonce", Integer.toUnsignedLong(addr.nonce()));
    }

    /** Converts each element and returns the results as a list. */
    public static <T> List<Object> list(Iterable<T> elements, java.util.function.Function<T, Object> each) {
        List<Object> list = new ArrayList<>();
        for (T e : elements) {
            list.add(each.apply(e));
        }
        return list;
    }
}
