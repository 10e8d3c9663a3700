package io.spirula.rgw.provision;

import io.spirula.rgw.lifecycle.LifecycleConfiguration;
import io.spirula.rgw.lifecycle.TransitionMinimumSize;
import io.spirula.rgw.operation.BucketXmlConfiguration;
import io.spirula.rgw.s3.cors.Cors;
import io.spirula.rgw.s3.lifecycle.BucketLifecycle;
import io.spirula.rgw.s3.tagging.BucketTagging;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.xml.XmlElement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The declared elements of a bucket's configuration that is a list with names, such as its lifecycle rules. Each one
 * replaces the stored element of its name, and all other elements stay.
 *
 * @param elements the elements by their names
 */
record NamedElements(Kind kind, SequencedMap<String, XmlElement> elements) implements BucketSetting.Edit {
    /** The configurations that are lists. */
    enum Kind {
        LIFECYCLE("lifecycle rule", "Rule", "ID"),
        CORS("CORS rule", "CORSRule", "ID"),
        TAGS("tag", "Tag", "Key");

        final String noun;
        final String element;
        final String nameElement;

        Kind(String noun, String element, String nameElement) {
            this.noun = noun;
            this.element = element;
            this.nameElement = nameElement;
        }

        private BucketXmlConfiguration configuration() {
            return switch (this) {
                case LIFECYCLE -> BucketLifecycle.DOCUMENT;
                case CORS -> Cors.DOCUMENT;
                case TAGS -> BucketTagging.DOCUMENT;
            };
        }

        /** Returns the document with these elements. Fails like the operation of S3 that stores it. */
        XmlElement document(List<XmlElement> all) {
            List<XmlElement> children = this == TAGS ? List.of(new XmlElement("TagSet", all)) : all;
            return configuration().validated(new XmlElement(configuration().root(), children));
        }

        /** Returns a bucket without the elements of these names. */
        Bucket without(Bucket bucket, List<String> names, PlanReport report) {
            List<XmlElement> kept = new ArrayList<>(stored(bucket));
            int count = kept.size();
            for (String name : names) {
                if (kept.removeIf(each -> name(each).equals(name))) {
                    report.change("remove the " + noun + " '" + name + "'");
                }
            }
            if (kept.size() == count) {
                return bucket;
            }
            String text = kept.isEmpty() ? null : configuration().text(document(kept));
            return bucket.withDocument(configuration().name(), text);
        }

        private List<XmlElement> stored(Bucket bucket) {
            XmlElement document = configuration().of(bucket);
            return document == null ? List.of() : (this == TAGS ? document.path("TagSet") : document).all(element);
        }

        private String name(XmlElement of) {
            return of.path(nameElement).text();
        }
    }

    @Override
    public CompletableFuture<Bucket> apply(Bucket bucket, PlanContext context, PlanReport report) {
        List<XmlElement> stored = kind.stored(bucket);
        List<XmlElement> merged = new ArrayList<>();
        SequencedMap<String, XmlElement> missing = new LinkedHashMap<>(elements);
        for (XmlElement old : stored) {
            String name = kind.name(old);
            XmlElement wanted = missing.remove(name);
            if (wanted == null && kind != Kind.TAGS) {
                report.note("the " + kind.noun + " '" + name + "' is not declared, and stays");
            }
            boolean differs = wanted != null && !sorted(wanted).equals(sorted(old));
            if (differs) {
                report.change("change the " + kind.noun + " '" + name + "'");
            }
            merged.add(differs ? wanted : old);
        }
        missing.keySet().forEach(name -> report.change("add the " + kind.noun + " '" + name + "'"));
        merged.addAll(missing.values());
        if (merged.equals(stored)) {
            return CompletableFuture.completedFuture(bucket);
        }
        XmlElement document = kind.document(merged);
        if (kind == Kind.LIFECYCLE) {
            BucketLifecycle.checkStorageClasses(
                    context.pools().placement(), LifecycleConfiguration.of(document, TransitionMinimumSize.NONE));
        }
        BucketXmlConfiguration configuration = kind.configuration();
        return CompletableFuture.completedFuture(
                bucket.withDocument(configuration.name(), configuration.text(document)));
    }

    @Override
    public Stream<Grant> grants() {
        return switch (kind) {
            case LIFECYCLE -> elements.keySet().stream().map(id -> new Grant(Grant.Kind.LIFECYCLE_RULE, id));
            case CORS -> elements.keySet().stream().map(id -> new Grant(Grant.Kind.CORS_RULE, id));
            case TAGS -> Stream.of();
        };
    }

    /** Returns an element in a form that does not depend on the order of its differently named children. */
    private static XmlElement sorted(XmlElement element) {
        List<XmlElement> children = element.children().stream()
                .map(NamedElements::sorted)
                .sorted(Comparator.comparing(XmlElement::name))
                .toList();
        return new XmlElement(element.name(), Map.of(), children, element.text());
    }
}
