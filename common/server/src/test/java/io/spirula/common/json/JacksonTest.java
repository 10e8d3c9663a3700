package io.spirula.common.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class JacksonTest {
    private static String parseName(JsonFactory factory) throws IOException {
        try (JsonParser in = factory.createParser("{\"name\":1}")) {
            in.nextToken();
            return in.nextFieldName();
        }
    }

    @Test
    void sharedParsersKeepNoNamesOfEarlierDocuments() throws IOException {
        for (JsonFactory factory : List.of(Jackson.factory(), Jackson.mapper().getFactory())) {
            assertThat(parseName(factory)).isEqualTo("name").isNotSameAs(parseName(factory));
        }
    }
}
