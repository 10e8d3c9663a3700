package io.spirula.tools.packaging;

import io.spirula.tools.packaging.Addresses.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;
import org.w3c.dom.Document;
import org.xml.sax.SAXException;

/** The {@code pom.xml} of a module as it is written, without inheritance and interpolation. */
record Pom(Path directory, Document document) {
    static Pom read(Path directory) throws IOException {
        Path file = directory.resolve("pom.xml");
        try {
            return new Pom(
                    directory,
                    DocumentBuilderFactory.newDefaultInstance()
                            .newDocumentBuilder()
                            .parse(file.toFile()));
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException("cannot parse " + file, e);
        }
    }

    /** Returns the texts of the elements at a path below {@code project}. */
    List<String> values(String path) {
        List<String> values = new ArrayList<>();
        try {
            XPathFactory.newDefaultInstance()
                    .newXPath()
                    .evaluateExpression("/project/" + path, document, XPathNodes.class)
                    .forEach(node -> values.add(node.getTextContent().strip()));
        } catch (XPathExpressionException e) {
            throw new IllegalArgumentException(path, e);
        }
        return values;
    }

    /** Returns the text of the element at a path below {@code project}, or the empty string. */
    String value(String path) {
        return String.join("", values(path));
    }

    /** Returns the date of the release, which only the parent pom has. */
    OffsetDateTime timestamp() {
        return OffsetDateTime.parse(value("properties/project.build.outputTimestamp"));
    }

    /** Returns the text to publish. Maven's properties could not hold the addresses, because the BOM has no parent. */
    String withAddresses(Addresses addresses) throws IOException {
        String scm = addresses.enclose("<connection>scm:git:", Address.SCM_CLONE, "</connection>")
                + addresses.enclose("<developerConnection>scm:git:", Address.SCM_CLONE, "</developerConnection>")
                + addresses.enclose("<url>", Address.SCM_URL, "</url>");
        String added = addresses.enclose("\n  <url>", Address.URL, "</url>")
                + (scm.isEmpty() ? "" : "\n  <scm>" + scm + "</scm>");
        return Files.readString(directory.resolve("pom.xml"))
                .replaceFirst("</description>", "$0" + added)
                .replaceFirst(
                        "</developer>", addresses.enclose("<email>", Address.MAINTAINER_EMAIL, "</email>") + "$0");
    }
}
