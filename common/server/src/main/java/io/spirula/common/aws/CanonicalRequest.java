package io.spirula.common.aws;

import io.spirula.common.http.message.UriEncoding;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The parts of a request that a signature of version 4 covers, for clients and for the gateway.
 *
 * @param path percent-encoded in any way, as is {@code query}
 * @param isPresigned whether the query has the signature, which is left out
 * @param headerNames in lower case, and in the order in which they are signed
 * @param payload the hash of the body, or the word that stands for it
 */
public record CanonicalRequest(
        String method, String path, String query, boolean isPresigned, Collection<String> headerNames, String payload) {
    private static final Pattern BLANKS = Pattern.compile("\\s+");

    /**
     * Returns the text that is hashed, with the values that a function gives for each header.
     *
     * @throws IllegalArgumentException if the path or the query has a malformed escape
     */
    public String text(Function<String, List<String>> values) {
        StringBuilder out = new StringBuilder(512).append(method).append('\n');
        out.append(UriEncoding.normalPath(path)).append('\n');
        appendQuery(out);
        for (String name : headerNames) {
            out.append('\n').append(name).append(':');
            String separator = "";
            for (String value : values.apply(name)) {
                out.append(separator).append(BLANKS.matcher(value.strip()).replaceAll(" "));
                separator = ",";
            }
        }
        out.append("\n\n").append(String.join(";", headerNames));
        return out.append('\n').append(payload).toString();
    }

    private void appendQuery(StringBuilder out) {
        List<Map.Entry<String, String>> parameters = new ArrayList<>();
        UriEncoding.forEachParameter(
                query,
                (name, value) -> parameters.add(
                        Map.entry(UriEncoding.normalParameter(name), UriEncoding.normalParameter(value))));
        parameters.sort(Map.Entry.<String, String>comparingByKey().thenComparing(Map.Entry::getValue));
        String separator = "";
        for (Map.Entry<String, String> parameter : parameters) {
            if (!isPresigned || !parameter.getKey().equals("X-Amz-Signature")) {
                out.append(separator).append(parameter.getKey()).append('=').append(parameter.getValue());
                separator = "&";
            }
        }
    }
}
