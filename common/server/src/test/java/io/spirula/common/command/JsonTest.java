package io.spirula.common.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.json.Jackson;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class JsonTest {
    private static String render(Object value, String format) {
        return Json.render(value, format).utf8();
    }

    @Test
    void javaValuesArePrintedInTheirOrderWithCephsDigits() {
        Json json = Json.object()
                .put("z", Arrays.asList(1, null, true, 0.1, 0.95f, 2.0, Double.NaN))
                .put("a", "\r\033\177\"")
                .put("other", Duration.ofSeconds(1));
        assertThat(render(json, "json"))
                .isEqualTo("{\"z\":[1,null,true,0.10000000000000001,0.94999998807907104,2,0],"
                        + "\"a\":\"\\r\\u001b\\u007f\\\"\",\"other\":\"PT1S\"}");
    }

    @Test
    void rawTextIsIndentedAndOtherwiseUnchanged() {
        Object raw = Json.raw("{\"n\":1.500,\"n\":[\"\\u000D,\",-0,{}]}");
        assertThat(render(Json.object().put("raw", raw), "json-pretty")).isEqualTo("""
            {
                "raw": {
                    "n": 1.500,
                    "n": [
                        "\\u000D,",
                        -0,
                        {}
                    ]
                }
            }
            """);
    }

    @Test
    void aDumpThatIsNoValidJsonIsStillPrinted() {
        Object dump = Json.written(f -> f.object("", () -> f.put("ratio", Double.NaN)));
        assertThat(render(dump, "json-pretty")).isEqualTo("{\"ratio\":nan}\n");
    }

    @Test
    void aParsedTreeCanBeAMember() throws IOException {
        String text = "{\"a\":[18446744073709551615,\"b\",null]}";
        assertThat(render(List.of(Jackson.mapper().readTree(text)), "json")).isEqualTo("[" + text + "]");
    }

    @Test
    void everyPrettyAnswerEndsWithOneNewline() {
        assertThat(render("a", "plain")).isEqualTo("\"a\"\n");
        assertThat(render(List.of(), "plain")).isEqualTo("[]\n");
    }

    @Test
    void deepLevelsAreIndentedNoFurther() {
        String deep = render(Json.raw("[".repeat(40) + "1" + "]".repeat(40)), "json-pretty");
        assertThat(deep.lines().mapToInt(String::length).max()).hasValue(16 * 4 + 1);
    }
}
