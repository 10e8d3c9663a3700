package io.spirula.tools.packaging;

import io.spirula.common.store.DirectoryTreeDeleter;
import io.spirula.tools.packaging.Addresses.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Writes the documentation site to {@code target/site}: mdBook renders the {@link SitePages}, the Javadoc goes beside
 * them, and lychee checks all links and anchors. {@code tools/site/build} runs this program, with these tools on the
 * PATH. The arguments are the checkout and, optionally, a replacement for the address {@code scm.url}.
 */
public final class Site {
    private static final String LINK_HOME = "<a href=\"{@docRoot}/../index.html\">Documentation</a>";

    private Site() {}

    public static void main(String[] args) throws IOException {
        Path checkout = Path.of(args[0]).toAbsolutePath().normalize();
        Path book = checkout.resolve("target/site-sources");
        Path output = checkout.resolve("target/site");
        Pom project = Pom.read(checkout);
        String title = "Spirula " + project.value("version");
        Optional<String> repository = args.length > 1
                ? Optional.of(args[1])
                : Addresses.read(checkout.resolve(Addresses.FILE)).get(Address.SCM_URL);
        DirectoryTreeDeleter.delete(book);
        DirectoryTreeDeleter.delete(output);

        Progress.report("writing the Javadoc");
        Path javadoc = book.resolve(SitePages.JAVADOC);
        Javadoc.write(title + " API", apiSources(project), javadoc, "-header", LINK_HOME);
        Progress.report("rendering the pages");
        new SitePages(checkout, javadoc, repository).write(book.resolve("src"));
        render(checkout, book, output, title, repository);
        Files.move(javadoc, output.resolve(SitePages.JAVADOC));
        Progress.report("checking the links");
        ExternalTools.run(new ProcessBuilder("lychee", "--offline", "--include-fragments", "--no-progress", "**/*.html")
                .directory(output.toFile())
                .inheritIO());
        Progress.done();
    }

    private static Set<Path> apiSources(Pom project) throws IOException {
        Set<Path> sources = new TreeSet<>();
        for (String name : project.values("modules/module")) { // The shaded modules of the profile have no sources.
            Pom module = Pom.read(project.directory().resolve(name));
            sources.addAll(Javadoc.sources(module, Javadoc.globsOf(module)));
        }
        return sources;
    }

    private static void render(Path checkout, Path book, Path output, String title, Optional<String> repository)
            throws IOException {
        // Only Mermaid's script is needed. Among the pages, it is copied to the site without being loaded by each page.
        Files.writeString(book.resolve("book.toml"), "");
        ExternalTools.run("mdbook-mermaid", "install", book.toString());
        Files.move(book.resolve("mermaid.min.js"), book.resolve("src/mermaid.min.js"));
        for (String name : List.of("book.toml", "site.css", "site.js")) {
            Files.write(
                    book.resolve(name),
                    Files.readAllBytes(checkout.resolve("tools/site").resolve(name)));
        }
        Files.copy(
                checkout.resolve("console/src/main/resources/io/spirula/console/site/icon.svg"),
                Files.createDirectory(book.resolve("theme")).resolve("favicon.svg"));
        Files.copy(checkout.resolve("tools/site/head.hbs"), book.resolve("theme/head.hbs"));

        ProcessBuilder mdbook = new ProcessBuilder("mdbook", "build", "-d", output.toString(), book.toString());
        mdbook.environment().put("MDBOOK_BOOK__TITLE", title);
        repository.ifPresent(url -> mdbook.environment().put("MDBOOK_OUTPUT__HTML__GIT_REPOSITORY_URL", url));
        ExternalTools.run(mdbook.inheritIO());
    }
}
