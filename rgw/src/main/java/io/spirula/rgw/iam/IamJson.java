package io.spirula.rgw.iam;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import io.spirula.common.json.Jackson;

/** Converts records to the JSON in which they are stored, and back. */
public final class IamJson {
    private IamJson() {}

    public static String text(Object record) {
        try {
            return Jackson.mapper().writeValueAsString(record);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(e);
        }
    }

    static <T> T parse(String text, Class<T> type) {
        return parse(text, type, "a stored " + type.getSimpleName());
    }

    /** Parses a record, which the message about its damage calls {@code description}. */
    public static <T> T parse(String text, Class<T> type, String description) {
        try {
            return Jackson.mapper()
                    .readerFor(type)
                    .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES) // A newer gateway may have added some.
                    .readValue(text);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(description + " is damaged", e);
        }
    }
}
