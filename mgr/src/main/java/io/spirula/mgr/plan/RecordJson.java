package io.spirula.mgr.plan;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import io.spirula.common.json.Jackson;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Converts the records that managers, servers and commands exchange to and from JSON. */
public final class RecordJson {
    private RecordJson() {}

    public static String encode(Record value) {
        return Jackson.mapper().valueToTree(value).toString();
    }

    /**
     * Returns nothing for any other text, which an operator can store. Skips the fields of newer releases. A missing
     * field is an error, so a release that adds one must give it a default here.
     */
    public static <T extends Record> Optional<T> decode(Class<T> type, @Nullable String text) {
        try {
            return text == null
                    ? Optional.empty()
                    : Optional.ofNullable(Jackson.mapper()
                            .readerFor(type)
                            .with(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
                            .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                            .readValue(text));
        } catch (JsonProcessingException e) {
            return Optional.empty();
        }
    }
}
