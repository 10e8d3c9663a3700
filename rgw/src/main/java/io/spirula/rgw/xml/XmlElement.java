package io.spirula.rgw.xml;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.store.LruMap;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import javax.xml.stream.util.StreamReaderDelegate;
import org.jspecify.annotations.Nullable;

/**
 * An element of a parsed document. Namespaces are ignored, as Ceph's gateway does.
 *
 * @param text the element's own text without surrounding blanks
 */
public record XmlElement(String name, Map<String, String> attributes, List<XmlElement> children, String text) {
    private static final int MAX_DEPTH = 32;
    /**
     * The maximum number of nodes in a document. CompleteMultipartUpload with 10,000 parts has up to 40,001 elements.
     */
    private static final int MAX_NODES = 100_000;

    private static final XMLInputFactory FACTORY = factory();
    private static final XmlElement EMPTY = new XmlElement("", Map.of(), List.of(), "");

    /**
     * The parsed documents by their texts, at about ten bytes per character. Most requests need configurations of their
     * bucket, and parsing one takes longer than everything else that is done with it.
     */
    private static final Map<String, XmlElement> STORED =
            Collections.synchronizedMap(new LruMap<>(1 << 20, (text, element) -> text.length()));

    /** Creates an element that has only children. */
    public XmlElement(String name, List<XmlElement> children) {
        this(name, Map.of(), children, "");
    }

    private static XMLInputFactory factory() {
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
        factory.setProperty(XMLInputFactory.IS_COALESCING, true);
        return factory;
    }

    /**
     * Parses a document whose root element has the given name.
     *
     * @throws S3Exception with MalformedXML if it is not well-formed or has another root
     */
    public static XmlElement parse(Bytes document, String root) {
        try {
            XMLStreamReader reader =
                    new NodeLimitingReader(FACTORY.createXMLStreamReader(XmlCharsetDecoder.of(document)));
            while (reader.next() != XMLStreamConstants.START_ELEMENT) {
                if (reader.getEventType() == XMLStreamConstants.DTD) {
                    throw malformed("A document type declaration is not allowed.");
                }
            }
            XmlElement element = element(reader, 0);
            while (reader.hasNext()) {
                reader.next();
            }
            if (!element.name.equals(root)) {
                throw malformed("The root element is " + element.name + " and not " + root + ".");
            }
            return element;
        } catch (XMLStreamException | java.util.NoSuchElementException e) {
            throw malformed(S3Error.MALFORMED_XML.message());
        }
    }

    /**
     * An XML reader that fails with MalformedXML after too many elements and attributes, to bound the memory for
     * parsing.
     */
    private static final class NodeLimitingReader extends StreamReaderDelegate {
        private int nodes;

        NodeLimitingReader(XMLStreamReader reader) {
            super(reader);
        }

        @Override
        public int next() throws XMLStreamException {
            int event = super.next();
            if (event == START_ELEMENT) {
                nodes += 1 + getAttributeCount() + getNamespaceCount();
            } else if (event == PROCESSING_INSTRUCTION) {
                nodes++;
            }
            if (nodes > MAX_NODES) {
                throw malformed("The document has more than " + MAX_NODES + " elements and attributes.");
            }
            return event;
        }
    }

    /** Parses a stored document, and caches the result for the next requests. */
    public static XmlElement ofStored(String document, String root) {
        return STORED.computeIfAbsent(document, text -> parse(Bytes.of(text), root));
    }

    /** Returns the error for a document that does not follow S3's schema. */
    public static S3Exception malformed(String message) {
        return S3Error.MALFORMED_XML.exception(message);
    }

    private static XmlElement element(XMLStreamReader reader, int depth) throws XMLStreamException {
        if (depth > MAX_DEPTH) {
            throw malformed("The document is nested too deeply.");
        }
        String name = reader.getLocalName();
        Map<String, String> attributes = new TreeMap<>();
        for (int i = 0; i < reader.getAttributeCount(); i++) {
            attributes.put(reader.getAttributeLocalName(i), reader.getAttributeValue(i));
        }
        List<XmlElement> children = new ArrayList<>();
        StringBuilder text = new StringBuilder();
        while (true) {
            switch (reader.next()) {
                case XMLStreamConstants.START_ELEMENT -> children.add(element(reader, depth + 1));
                case XMLStreamConstants.CHARACTERS, XMLStreamConstants.CDATA, XMLStreamConstants.SPACE ->
                    text.append(reader.getText());
                case XMLStreamConstants.ENTITY_REFERENCE -> throw malformed("An entity is not defined.");
                case XMLStreamConstants.END_ELEMENT -> {
                    return new XmlElement(
                            name,
                            attributes.isEmpty() ? Map.of() : Collections.unmodifiableMap(attributes),
                            List.copyOf(children),
                            children.isEmpty()
                                    ? text.toString()
                                    : text.toString().strip());
                }
                default -> {}
            }
        }
    }

    /** Returns the first child with a name, or null. */
    public @Nullable XmlElement child(String childName) {
        for (XmlElement child : children) {
            if (child.name.equals(childName)) {
                return child;
            }
        }
        return null;
    }

    /** Returns the first child with a name. Fails with MalformedXML and this message if there is none. */
    public XmlElement child(String childName, String ifMissing) {
        return S3Error.MALFORMED_XML.throwIfNull(child(childName), ifMissing);
    }

    /** Returns the first child with a name, or an empty element if there is none. */
    public XmlElement path(String childName) {
        XmlElement child = child(childName);
        return child == null ? EMPTY : child;
    }

    /** Returns a copy of this element whose children of a name are replaced with one text child, placed first. */
    public XmlElement with(String childName, String value) {
        List<XmlElement> all = new ArrayList<>(children);
        all.removeIf(child -> child.name.equals(childName));
        all.addFirst(new XmlElement(childName, Map.of(), List.of(), value));
        return new XmlElement(name, all);
    }

    /** Returns all children with a name. */
    public List<XmlElement> all(String childName) {
        return children.stream().filter(c -> c.name.equals(childName)).toList();
    }

    /** Returns a child's text without surrounding blanks, or null if there is no such child. */
    public @Nullable String value(String childName) {
        XmlElement child = child(childName);
        return child == null ? null : child.text.strip();
    }

    /** Returns a child's number, which has no sign. Fails with MalformedXML if the child has another text. */
    public long number(String childName, int maxDigits, long otherwise) {
        String digits = value(childName);
        if (digits != null && (digits.length() > maxDigits || !digits.matches("[0-9]+"))) {
            throw malformed("'" + digits + "' is not a valid number for " + childName + ".");
        }
        return digits == null ? otherwise : Long.parseLong(digits);
    }

    /**
     * Returns a child's text.
     *
     * @throws S3Exception with MalformedXML if there is no such child
     */
    public String required(String childName) {
        return exact(childName).strip();
    }

    /**
     * Returns a child's text like {@link #required}, but keeps surrounding whitespace, which matters in keys and tags.
     */
    public String exact(String childName) {
        XmlElement child = child(childName);
        if (child == null) {
            throw malformed("The element " + name + " lacks " + childName + ".");
        }
        return child.text;
    }

    /** Returns the element as a document in S3's namespace, without attributes. */
    public String toDocument() {
        XmlWriter xml = XmlWriter.s3(name);
        writeContent(xml);
        return xml.end(name).toBytes().utf8();
    }

    private void writeContent(XmlWriter xml) {
        for (XmlElement child : children) {
            if (child.children.isEmpty()) {
                xml.text(child.name, child.text);
            } else {
                xml.start(child.name);
                child.writeContent(xml);
                xml.end(child.name);
            }
        }
    }
}
