package io.spirula.rgw.xml;

import io.spirula.common.encoding.Bytes;
import java.io.ByteArrayInputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decodes documents for the JDK's parser, whose own decoders print a line to stderr for each malformed document. */
final class XmlCharsetDecoder {
    private static final int MAX_DECLARATION_BYTES = 100;
    private static final String UTF_8_MARK = "\u00ef\u00bb\u00bf";
    private static final Pattern DECLARATION = Pattern.compile("<\\?xml\\s[^>]*encoding\\s*=\\s*[\"']([^\"']*)[\"']");

    private XmlCharsetDecoder() {}

    /** Returns a reader that fails at bytes that the document's encoding does not have. */
    static Reader of(Bytes document) {
        byte[] array = document.backingArray();
        int offset = document.backingOffset();
        String start = new String(
                array, offset, Math.min(document.size(), MAX_DECLARATION_BYTES), StandardCharsets.ISO_8859_1);
        int mark = start.startsWith(UTF_8_MARK) ? UTF_8_MARK.length() : 0;
        return new InputStreamReader(
                new ByteArrayInputStream(array, offset + mark, document.size() - mark),
                encoding(start).newDecoder());
    }

    private static Charset encoding(String start) {
        if (start.startsWith("\u00fe\u00ff") || start.startsWith("\u00ff\u00fe")) {
            return StandardCharsets.UTF_16;
        }
        Matcher declared = DECLARATION.matcher(start);
        try {
            return declared.lookingAt() ? Charset.forName(declared.group(1)) : StandardCharsets.UTF_8;
        } catch (IllegalArgumentException e) {
            throw XmlElement.malformed("The document's encoding is not supported.");
        }
    }
}
