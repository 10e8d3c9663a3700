package io.spirula.rgw.xml;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StoredXmlTest {
    @Test
    void documentsAreParsedOnceAsLongAsTheyAreUsed() {
        XmlElement first = XmlElement.ofStored("<A>1</A>", "A");
        XmlElement second = XmlElement.ofStored("<A>2</A>", "A");
        assertThat(XmlElement.ofStored("<A>1</A>", "A")).isSameAs(first);

        XmlElement.ofStored("<A>" + "3".repeat((1 << 20) - 20) + "</A>", "A");
        assertThat(XmlElement.ofStored("<A>1</A>", "A")).isSameAs(first);
        assertThat(XmlElement.ofStored("<A>2</A>", "A")).isNotSameAs(second);
    }
}
