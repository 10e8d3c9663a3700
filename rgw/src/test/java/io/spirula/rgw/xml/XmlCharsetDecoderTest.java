package io.spirula.rgw.xml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.message.S3Exception;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Isolated
class XmlCharsetDecoderTest {
    @ParameterizedTest
    @CsvSource({
        "UTF-8, ''",
        "UTF-8, \ufeff",
        "UTF-16, <?xml version=\"1.0\" encoding=\"UTF-16\"?>",
        "ISO-8859-1, <?xml version=\"1.0\" encoding=\"iso-8859-1\"?>"
    })
    void aDocumentIsReadInItsEncoding(String encoding, String start) {
        Bytes document = Bytes.wrap((start + "<a>\u00e4</a>").getBytes(Charset.forName(encoding)));
        assertThat(XmlElement.parse(document, "a").text()).isEqualTo("\u00e4");
    }

    @ParameterizedTest
    @ValueSource(strings = {"<a>\u00e4</a>", "\u00e4", "<?xml version='1.0' encoding='none'?><a/>", "<a>", ""})
    void aMalformedDocumentIsRefusedWithoutOutput(String text) {
        Bytes document = Bytes.wrap(text.getBytes(StandardCharsets.ISO_8859_1));
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream before = System.err;
        System.setErr(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            assertThatThrownBy(() -> XmlElement.parse(document, "a")).isInstanceOf(S3Exception.class);
        } finally {
            System.setErr(before);
        }
        assertThat(printed.toString(StandardCharsets.UTF_8)).doesNotContain("Fatal Error");
    }
}
