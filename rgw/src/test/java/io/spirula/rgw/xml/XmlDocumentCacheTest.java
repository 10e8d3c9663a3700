package io.spirula.rgw.xml;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class XmlDocumentCacheTest {
    @Test
    void documentsAreParsedOnceAsLongAsTheyAreUsed() {
        XmlDocumentCache documents = new XmlDocumentCache(20);
        XmlElement first = documents.find("<A>1</A>", "A");
        XmlElement second = documents.find("<A>2</A>", "A");
        assertThat(documents.find("<A>1</A>", "A")).isSameAs(first);

        documents.find("<A>3</A>", "A");
        assertThat(documents.find("<A>1</A>", "A")).isSameAs(first);
        assertThat(documents.find("<A>2</A>", "A")).isNotSameAs(second);
    }
}
