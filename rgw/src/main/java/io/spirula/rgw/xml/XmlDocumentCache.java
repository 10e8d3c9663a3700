package io.spirula.rgw.xml;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.store.LruMap;
import java.util.Map;

/**
 * An LRU cache of parsed XML documents, keyed by their text. Most requests need configurations of their bucket, and
 * parsing one takes longer than everything else that is done with it.
 */
final class XmlDocumentCache {
    private final Map<String, XmlElement> parsed;

    /**
     * Creates an empty cache of parsed XML documents.
     *
     * @param maxChars the maximum total length of the cached texts. The parsed elements need about ten bytes per
     *     character.
     */
    XmlDocumentCache(int maxChars) {
        parsed = new LruMap<>(maxChars, (text, element) -> text.length());
    }

    /** Returns the root element of a document, like {@link XmlElement#parse}. Threads may call it at the same time. */
    synchronized XmlElement find(String document, String root) {
        return parsed.computeIfAbsent(document, text -> XmlElement.parse(Bytes.of(text), root));
    }
}
