package io.spirula.tools.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.spirula.tools.packaging.Addresses.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * A software bill of materials in CycloneDX 1.6. It describes the shipped files and not Maven's dependencies, which
 * have jars for other processors and lack the Java runtime and the code inside of native libraries.
 */
final class Sbom {
    private final ObjectNode bom = JsonNodeFactory.instance.objectNode();
    private final ObjectNode product;
    private final ArrayNode components;
    private final ArrayNode dependencies;

    Sbom(Pom project, Addresses addresses) {
        bom.put("bomFormat", "CycloneDX")
                .put("specVersion", "1.6")
                .put("serialNumber", "")
                .put("version", 1);
        ObjectNode metadata = bom.putObject("metadata")
                .put("timestamp", project.timestamp().toInstant().toString());
        product = metadata.putObject("component");
        describe(
                product,
                Library.own("spirula").withVersions(Map.of("io.spirula:spirula", project.value("version"))),
                "");
        ArrayNode references = product.put("bom-ref", "spirula").putArray("externalReferences");
        new TreeMap<>(Map.of(
                        Address.URL, "website", Address.SCM_URL, "vcs", Address.SECURITY_CONTACT, "security-contact"))
                .forEach((key, type) -> addresses
                        .get(key)
                        .ifPresent(
                                url -> references.addObject().put("type", type).put("url", url)));
        components = bom.putArray("components");
        dependencies =
                bom.putArray("dependencies").addObject().put("ref", "spirula").putArray("dependsOn");
    }

    /** Adds the jars of a distribution, and its Java runtime, which this JVM's JDK must have made. */
    void addDistribution(Path home) throws IOException {
        for (BundledJar jar : BundledJar.list(home, home.resolve(LicenseFiles.TABLE))) {
            ObjectNode component = add(home.relativize(jar.file()).toString());
            describe(
                    component,
                    jar.library(),
                    jar.classifier().map(name -> "?classifier=" + name).orElse(""));
            component
                    .putArray("hashes")
                    .addObject()
                    .put("alg", "SHA-256")
                    .put("content", Release.digest("SHA-256", jar.file()));
        }
        String version = System.getProperty("java.runtime.version");
        ObjectNode runtime = add("lib/runtime")
                .put("type", "platform")
                .put("publisher", System.getProperty("java.vendor"))
                .put("name", "openjdk")
                .put("version", version)
                .put("cpe", "cpe:2.3:a:oracle:openjdk:" + System.getProperty("java.version") + ":*:*:*:*:*:*:*")
                .put("purl", "pkg:generic/openjdk@" + escape(version));
        runtime.putArray("licenses").addObject().put("expression", "GPL-2.0-only WITH Classpath-exception-2.0");
    }

    /** Adds the packages from which the image has files, from the rows that {@code image.sh} writes. */
    void addSystemPackages(List<String> rows) {
        for (String row : rows) {
            String[] cells = row.split(" ");
            String name = cells[1];
            String purl = "pkg:deb/%s/%s@%s?%s".formatted(cells[0], escape(name), escape(cells[2]), cells[3]);
            ObjectNode component = add(name)
                    .put("type", "library")
                    .put("name", name)
                    .put("version", cells[2])
                    .put("purl", purl);
            license(component).put("name", "See /usr/share/doc/" + name + "/copyright");
        }
    }

    /** @param type the kind of product, such as {@code application} or {@code container} */
    void write(String type, Path file) throws IOException {
        product.put("type", type);
        bom.put(
                "serialNumber",
                "urn:uuid:" + UUID.nameUUIDFromBytes(bom.toString().getBytes(UTF_8)));
        Files.writeString(file, bom.toPrettyString() + "\n");
    }

    private ObjectNode add(String reference) {
        dependencies.add(reference);
        return components.addObject().put("bom-ref", reference);
    }

    private static void describe(ObjectNode component, Library library, String qualifiers) {
        component.put("type", "library").put("name", library.artifact());
        if (!library.version().isEmpty()) {
            String purl =
                    "pkg:maven/%s/%s@%s".formatted(library.group(), library.artifact(), escape(library.version()));
            component
                    .put("group", library.group())
                    .put("version", library.version())
                    .put("purl", purl + qualifiers);
        }
        component.put("copyright", library.copyright());
        license(component).put("id", library.license());
        library.embedded()
                .forEach(part ->
                        describe(component.withArrayProperty("components").addObject(), part, ""));
    }

    private static ObjectNode license(ObjectNode component) {
        return component.putArray("licenses").addObject().putObject("license");
    }

    /** Escapes a name or a version for a package URL. Their other characters need no escaping. */
    private static String escape(String text) {
        return text.replace("+", "%2B");
    }
}
