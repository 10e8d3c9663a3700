package io.spirula.rgw.message;

import io.spirula.common.http.message.UriEncoding;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The parameters of a request's query, decoded, in the order in which they arrived. */
public final class QueryParameters {
    /** One parameter. The value is empty if the parameter has none. */
    public record Parameter(String name, String value) {}

    private final List<Parameter> parameters = new ArrayList<>();

    /**
     * A bitmap of the lengths of all parameter names, modulo 64, which lets most lookups of absent names return early.
     */
    private long nameLengths;

    /** Parses the part of a URI after the question mark. */
    public QueryParameters(String raw) {
        UriEncoding.forEachParameter(raw, (name, value) -> {
            parameters.add(new Parameter(RequestText.decode(name, true), RequestText.decode(value, true)));
            nameLengths |= 1L << parameters.getLast().name.length();
        });
    }

    /** Returns the first value of a parameter, or null if the query does not have it. */
    public @Nullable String get(String name) {
        if ((nameLengths & 1L << name.length()) == 0) {
            return null;
        }
        for (Parameter p : parameters) {
            if (p.name.equals(name)) {
                return p.value;
            }
        }
        return null;
    }

    public String get(String name, String otherwise) {
        String value = get(name);
        return value == null ? otherwise : value;
    }

    public boolean has(String name) {
        return get(name) != null;
    }

    public List<Parameter> all() {
        return parameters;
    }
}
