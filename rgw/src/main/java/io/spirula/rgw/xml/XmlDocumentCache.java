package io.spirula.rgw.xml;

import io.spirula.common.encoding.Bytes;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * An LRU cache of parsed XML documents, keyed by their text. Most requests need configurations of their bucket, and
 * parsing one takes longer than everything else that is done with it.
 */
final class XmlDocumentCache {
    private final int maxChars;
    /** The cached documents, least recently used first. */
    private final SequencedMap<String, XmlElement> parsed = new LinkedHashMap<>(16, 0.75f, true);

    private int chars;

    /**
     * Creates an empty cache of parsed XML documents.
     *
     * @param maxChars the maximum total length of the cached texts. The parsed elements need about ten bytes per
     *     character.
     */
    XmlDocumentCache(int maxChars) {
        this.maxChars = maxChars;
    }

    /** Returns the root element of a document, like {@link XmlElement#parse}. Threads may call it at the same time. */
    synchronized XmlElement find(String document, String root) {
        XmlElement known = parsed.get(document);
        if (known != null) {
            return known;
        }
        XmlElement element = XmlElement.parse(Bytes.of(document), root);
        parsed.put(document, element);
        chars += document.length();
        while (chars > maxChars) {
            chars -= parsed.pollFirstEntry().getKey().length();
        }
        return element;
    }
}
