package io.spirula.tools.packaging;

import io.spirula.common.store.DirectoryTreeDeleter;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Writes the parent pom, the BOM and the modules that the BOM lists in the layout of a Maven repository, with the files
 * that Maven Central asks for, except signatures. The modules' jars must be on this JVM's class path.
 */
final class MavenRepository {
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final String NO_API = """
            <!DOCTYPE html>
            <html lang="en"><meta charset="utf-8"><title>@TITLE@</title>
            <h1>@TITLE@</h1>
            <p>This module has no public API: its classes may change in any release. Its sources jar has their comments.
            """;

    private final Pom parent;
    private final Addresses addresses;
    private final Path repository;
    private final String version;

    MavenRepository(Pom parent, Addresses addresses, Path repository) {
        this.parent = parent;
        this.addresses = addresses;
        this.repository = repository;
        this.version = parent.value("version");
    }

    void write() throws IOException {
        Pom bom = Pom.read(parent.directory().resolve("tools/bom"));
        List<String> published = bom.values("dependencyManagement/dependencies/dependency/artifactId");
        writePom(bom);
        writeModules(parent, published);
        for (Path file : Release.filesBelow(repository)) {
            Files.writeString(Path.of(file + ".md5"), Release.digest("MD5", file));
            Files.writeString(Path.of(file + ".sha1"), Release.digest("SHA-1", file));
        }
    }

    private void writeModules(Pom aggregator, List<String> published) throws IOException {
        writePom(aggregator);
        for (String name : aggregator.values("/modules/module")) { // This includes the modules of profiles.
            Pom module = Pom.read(aggregator.directory().resolve(name));
            if (!module.values("modules").isEmpty()) {
                writeModules(module, published);
            } else if (published.contains(module.value("artifactId"))) {
                writePom(module);
                copyJar(file(module, ".jar"));
                for (String classifier : module.values("build/plugins/plugin//configuration/classifier")) {
                    copyJar(file(module, "-" + classifier + ".jar"));
                }
                pack(
                        withSourcesOf(module).stream()
                                .map(one -> one.directory().resolve("src/main/java"))
                                .toList(),
                        file(module, "-sources.jar"));
                writeJavadoc(module);
            }
        }
    }

    /** Returns a module, or those that its property {@code sources.modules} names. */
    private List<Pom> withSourcesOf(Pom module) throws IOException {
        List<Pom> modules = new ArrayList<>();
        for (String name : module.value("properties/sources.modules").split(" ")) {
            modules.add(name.isEmpty() ? module : Pom.read(parent.directory().resolve(name)));
        }
        return modules;
    }

    private Path file(Pom module, String suffix) throws IOException {
        String artifact = module.value("artifactId");
        return Files.createDirectories(repository.resolve("io/spirula", artifact, version))
                .resolve(artifact + "-" + version + suffix);
    }

    private void writePom(Pom module) throws IOException {
        Files.writeString(file(module, ".pom"), module.withAddresses(addresses));
    }

    private static void copyJar(Path target) throws IOException {
        Path name = target.getFileName();
        Path built = Stream.of(CLASS_PATH.split(File.pathSeparator))
                .map(Path::of)
                .filter(entry -> entry.endsWith(name))
                .findFirst()
                .orElseThrow(() -> new IOException(name + " is in the BOM, but no dependency of tools/release"));
        Files.write(target, Files.readAllBytes(built)); // ModiTect makes its jars readable for their owner only.
    }

    private void writeJavadoc(Pom module) throws IOException {
        String title = module.value("name") + " " + version;
        String own = Javadoc.globsOf(module);
        List<Path> sources = new ArrayList<>();
        for (Pom part : withSourcesOf(module)) {
            sources.addAll(Javadoc.sources(part, own.isEmpty() ? Javadoc.globsOf(part) : own));
        }
        Path pages = Files.createTempDirectory(repository, "javadoc");
        if (sources.isEmpty()) {
            Files.writeString(pages.resolve("index.html"), NO_API.replace("@TITLE@", title));
        } else {
            Javadoc.write(title, sources, pages, "--no-fonts");
        }
        pack(List.of(pages), file(module, "-javadoc.jar"));
        DirectoryTreeDeleter.delete(pages);
    }

    /** Writes a jar whose bytes depend only on the names and the contents of the files. */
    private void pack(List<Path> directories, Path jar) throws IOException {
        Map<String, Path> entries = new TreeMap<>();
        entries.put("META-INF/LICENSE", parent.directory().resolve("LICENSE"));
        entries.put("META-INF/NOTICE", parent.directory().resolve("NOTICE"));
        for (Path directory : directories) {
            Release.filesBelow(directory)
                    .forEach(file -> entries.put(directory.relativize(file).toString(), file));
        }
        LocalDateTime time = parent.timestamp().toLocalDateTime();
        try (ZipOutputStream out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(jar)))) {
            for (var file : entries.entrySet()) {
                ZipEntry entry = new ZipEntry(file.getKey());
                entry.setTimeLocal(time);
                out.putNextEntry(entry);
                Files.copy(file.getValue(), out);
            }
        }
    }
}
