package io.spirula.tools.rados;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.librados.ListedObject;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Test;

class PoolCommandsTest {
    private static String listing(boolean pretty) {
        List<ListedObject> objects = List.of(
                new ListedObject(Bytes.EMPTY, Bytes.of("a\"b\\c\n\1"), Bytes.EMPTY),
                new ListedObject(Bytes.of("n"), Bytes.of("d"), Bytes.of("k")));
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PoolCommands.lsJson(objects.iterator(), pretty, new PrintStream(printed, true, UTF_8));
        return printed.toString(UTF_8);
    }

    @Test
    void namesInAJsonListingAreEscaped() {
        assertThat(listing(false)).isEqualTo("""
            [{"namespace":"","name":"a\\"b\\\\c\\n\\u0001"},{"namespace":"n","name":"d","locator":"k"}]""");
    }

    @Test
    void aPrettyListingHasFourSpacesPerLevel() {
        assertThat(listing(true)).isEqualTo("""
            [
                {
                    "namespace": "",
                    "name": "a\\"b\\\\c\\n\\u0001"
                },
                {
                    "namespace": "n",
                    "name": "d",
                    "locator": "k"
                }
            ]
            """);
    }
}
