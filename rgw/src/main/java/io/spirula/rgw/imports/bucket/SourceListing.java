package io.spirula.rgw.imports.bucket;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.s3.S3ClientException;
import io.spirula.rgw.client.BucketListing;
import io.spirula.rgw.xml.XmlElement;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads the versions of a bucket at the source, page by page. It does not rely on the order of the keys. */
final class SourceListing {
    /** The latest time that a bucket index can hold. */
    private static final long SECONDS_MAX = 0xffff_ffffL;

    private static final Comparator<SourceVersion> RECENCY =
            Comparator.comparing(SourceVersion::isLatest).thenComparing(SourceVersion::modified);

    private static final Pattern METADATA = Pattern.compile("(?s)(?<=<UserMetadata>).*?(?=</UserMetadata>)");
    private static final Pattern LOCK = Pattern.compile("(?i)<(x-amz-object-lock-[a-z-]+)>[^<]*</\\1>");

    private final SourceServer server;
    private final BucketListing listing;
    private final boolean hasMetadata;
    /** The query parameters that select the next page; null after the last one. */
    private @Nullable String markers = "";
    /** The keys and ids on the last page. Some servers repeat the marker's version on the next one. */
    private Set<List<String>> previous = Set.of();

    private boolean areMarkersApart;
    /** The entries of the last page that show tags and locks. */
    private final Map<SourceVersion, XmlElement> described = new HashMap<>();

    /** The ways to list a bucket. Page sizes without a common divisor make the pages end at other keys. */
    enum Method {
        /** ListObjects, which servers without versioning have, too. */
        OBJECTS(""),
        OBJECTS_IN_OTHER_PAGES("max-keys=991&"),
        OBJECTS_V2("list-type=2&max-keys=997&"),
        VERSIONS(""),
        VERSIONS_IN_OTHER_PAGES("max-keys=991&"),
        /** An extension of MinIO, which other servers ignore or refuse. */
        OBJECTS_WITH_METADATA("list-type=2&metadata=true&"),
        VERSIONS_WITH_METADATA("metadata=true&");

        private final String query;

        Method(String query) {
            this.query = query;
        }
    }

    SourceListing(SourceServer server, String bucket, String prefix, Method method) {
        this.server = server;
        boolean isVersioned = method == Method.VERSIONS
                || method == Method.VERSIONS_IN_OTHER_PAGES
                || method == Method.VERSIONS_WITH_METADATA;
        hasMetadata = method == Method.OBJECTS_WITH_METADATA || method == Method.VERSIONS_WITH_METADATA;
        listing = server.listing(bucket, isVersioned, prefix, method.query);
    }

    boolean hasNext() {
        return markers != null;
    }

    /** Throws {@link S3ClientException} unless the source still lists the bucket. Any thread may call this. */
    void requireAvailable() {
        server.document(listing, "&max-keys=1");
    }

    /** Returns the next page: for each of its keys, the versions from the newest on. */
    Collection<List<SourceVersion>> next() {
        String at = Objects.requireNonNull(markers);
        Bytes document = server.document(listing, at);
        BucketListing.Page page = listing.parse(hasMetadata ? withLocksOnly(document) : document, at);
        List<SourceVersion> listed = new ArrayList<>();
        described.clear();
        for (BucketListing.Entry entry : page.entries()) {
            listed.add(version(entry));
            // Releases of MinIO without the element Internal may list metadata, but no tags.
            if (entry.xml().child("UserMetadata") != null && entry.xml().child("Internal") != null) {
                described.put(listed.getLast(), entry.xml());
            }
        }
        Collection<List<SourceVersion>> keys = byKey(listed);
        markers = page.next();
        return keys;
    }

    /** Returns the entry of a version on the last page, or null if that entry does not show tags and locks. */
    @Nullable
    XmlElement metadata(SourceVersion version) {
        return described.get(version);
    }

    /** MinIO makes an element of each header, even if XML does not allow its name. */
    private static Bytes withLocksOnly(Bytes page) {
        return Bytes.of(METADATA.matcher(page.utf8())
                .replaceAll(all -> Matcher.quoteReplacement(LOCK.matcher(all.group())
                        .results()
                        .map(MatchResult::group)
                        .collect(Collectors.joining()))));
    }

    private SourceVersion version(BucketListing.Entry entry) {
        Instant modified = entry.modified();
        return new SourceVersion(
                entry.key(),
                !listing.isVersioned() ? "" : entry.id().isEmpty() ? "null" : entry.id(),
                entry.deleteMarker(),
                "true".equals(entry.xml().value("IsLatest")),
                Instant.ofEpochSecond(Math.clamp(modified.getEpochSecond(), 0, SECONDS_MAX), modified.getNano()),
                entry.size(),
                entry.etag());
    }

    private Collection<List<SourceVersion>> byKey(List<SourceVersion> listed) {
        Map<String, List<SourceVersion>> keys = new LinkedHashMap<>();
        Set<List<String>> seen = new HashSet<>();
        for (SourceVersion version : listed) {
            List<String> name = List.of(version.key(), version.id());
            if (seen.add(name) && !previous.contains(name)) {
                keys.computeIfAbsent(version.key(), x -> new ArrayList<>()).add(version);
            }
        }
        previous = seen;
        keys.values().forEach(SourceListing::placeNullVersion);
        int[] changesOfKind = IntStream.range(1, listed.size())
                .filter(i -> listed.get(i).deleteMarker() != listed.get(i - 1).deleteMarker())
                .toArray();
        if (changesOfKind.length == 1
                && keys.values().stream()
                        .anyMatch(versions -> !interleave(versions).equals(versions))
                && listsMarkersApart(changesOfKind[0], listed.getFirst().deleteMarker())) {
            keys.replaceAll((x, versions) -> interleave(versions));
        }
        return keys.values();
    }

    /**
     * Tells a server that lists delete markers apart from one whose times run backwards, such as several gateways with
     * different clocks. Only the former has both kinds on a page that is as long as the first kind's run.
     */
    private boolean listsMarkersApart(int run, boolean isRunOfMarkers) {
        if (!areMarkersApart) {
            String at = Objects.requireNonNull(markers);
            BucketListing shorter = server.listing(listing.bucket(), true, listing.prefix(), "");
            areMarkersApart = shorter.parse(server.document(shorter, "&max-keys=" + run + at), at).entries().stream()
                    .anyMatch(entry -> entry.deleteMarker() != isRunOfMarkers);
        }
        return areMarkersApart;
    }

    /** Moves a key's null version before the older ones. SeaweedFS lists it last, even if it is the current one. */
    private static void placeNullVersion(List<SourceVersion> versions) {
        int i = versions.size() - 1;
        while (i > 0 && versions.get(i).isNull() && RECENCY.compare(versions.get(i), versions.get(i - 1)) > 0) {
            Collections.swap(versions, i, i - 1);
            i--;
        }
    }

    /** Merges a key's delete markers and its other versions by their times, and keeps the order within each kind. */
    private static List<SourceVersion> interleave(List<SourceVersion> versions) {
        Deque<SourceVersion> first = new ArrayDeque<>();
        Deque<SourceVersion> second = new ArrayDeque<>();
        versions.forEach(
                each -> (each.deleteMarker() == versions.getFirst().deleteMarker() ? first : second).add(each));

        List<SourceVersion> merged = new ArrayList<>();
        while (!first.isEmpty() && !second.isEmpty()) {
            merged.add((RECENCY.compare(first.getFirst(), second.getFirst()) >= 0 ? first : second).remove());
        }
        merged.addAll(first);
        merged.addAll(second);
        return merged;
    }
}
