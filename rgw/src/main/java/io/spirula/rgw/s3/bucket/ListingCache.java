package io.spirula.rgw.s3.bucket;

import io.spirula.common.store.LruMap;
import io.spirula.rgw.operation.OwnerDisplayNames;
import io.spirula.rgw.s3.bucket.ListingPage.PageKey;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.ObjectListing;
import io.spirula.rgw.storage.UserRegistry;
import io.spirula.rgw.store.TableRevision;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Prefetches and caches pages of bucket listings.
 *
 * <p>Before a cached page is served, the store must confirm that the bucket index has not changed since the page was
 * read (see {@link TableRevision}). So a listing shows every change that any gateway has acknowledged. Pages are cached
 * and prefetched only for parts of the index that did not change between two reads, so a constantly changing bucket
 * wastes no work.
 */
final class ListingCache {
    /** The number of pages that are read ahead of a client. */
    private static final int AHEAD = 2;

    private static final int MAX_READING = 16;
    private static final int MAX_SEEN = 1024;
    /** The estimated memory of a cached page in addition to its XML and key strings. */
    private static final int PAGE_OVERHEAD_BYTES = 1024;

    private final Executor reactor;
    private final Map<PageKey, ListingPage> pages;

    /** The pages that are being read ahead. */
    private final Map<PageKey, PendingPrefetch> reading = new HashMap<>();
    /** The bucket index revisions of the most recently read pages. */
    private final Set<TableRevision> seen = Collections.newSetFromMap(new LruMap<>(MAX_SEEN));

    /** A page that is being read ahead. */
    private static final class PendingPrefetch {
        /** Completes when the read has succeeded or failed. */
        final CompletableFuture<Boolean> ended = new CompletableFuture<>();
        /** The number of further pages to prefetch after this one. */
        int further;
    }

    ListingCache(Executor reactor, long limitBytes) {
        this.reactor = reactor;
        pages = new LruMap<>(limitBytes, ListingCache::bytes);
    }

    /** Returns a listing page that reflects all changes acknowledged before this call. */
    CompletableFuture<ListingPage> find(PageKey selection, BucketObjects objects, UserRegistry users) {
        PageLoader source = new PageLoader(objects, users);
        PendingPrefetch running = reading.get(selection);
        if (running == null) {
            return source.find(selection);
        }
        running.further = AHEAD;
        return running.ended.thenCompose(x -> source.find(selection));
    }

    /** Loads and prefetches the listing pages of one bucket. */
    private final class PageLoader {
        private final BucketObjects objects;
        private final UserRegistry users;

        PageLoader(BucketObjects objects, UserRegistry users) {
            this.objects = objects;
            this.users = users;
        }

        CompletableFuture<ListingPage> find(PageKey selection) {
            // Many clients want only the first page.
            int ahead = selection.range().after().isEmpty() ? 0 : AHEAD;
            ListingPage known = pages.get(selection);
            if (known == null) {
                return read(selection, ahead);
            }
            CompletableFuture<Boolean> confirmed = known.isCurrent(users);
            if (known.truncated()) { // Prefetch now, because the confirmation may wait at the OSD behind another page
                readAhead(selection.behind(known.last()), ahead, known.revisions());
            }
            return confirmed.thenCompose(current -> {
                if (current) {
                    return CompletableFuture.completedFuture(known);
                }
                pages.remove(selection);
                return read(selection, ahead);
            });
        }

        private CompletableFuture<ListingPage> read(PageKey selection, int ahead) {
            return objects.list(selection.range()).thenCompose(listing -> prepare(selection, listing, ahead));
        }

        private CompletableFuture<ListingPage> prepare(PageKey selection, ObjectListing listing, int ahead) {
            boolean unchanged = see(listing.revisions());
            CompletableFuture<OwnerDisplayNames> found =
                    OwnerDisplayNames.find(users, selection.withOwner() ? listing.owners() : List.of());
            if (unchanged && listing.truncated() && ahead > 0) {
                readAhead(selection.behind(listing.last()), ahead, listing.revisions());
                // The OSD can read while this page is written. Its request leaves after two tasks of the reactor: the
                // call of librados, and then the messenger's flush.
                found = found.thenApplyAsync(owners -> owners, reactor).thenApplyAsync(owners -> owners, reactor);
            }
            return found.thenApply(owners -> {
                ListingPage page = ListingPage.of(selection, listing, owners);
                if (unchanged) {
                    pages.put(selection, page);
                }
                return page;
            });
        }

        /**
         * Prefetches {@code count} listing pages from {@code first} on, except those that are cached or in flight.
         *
         * @param before the bucket index revisions of the preceding page. A cached page that shares none of them is
         *     probably stale, and is read again.
         */
        private void readAhead(PageKey first, int count, Set<TableRevision> before) {
            if (count == 0) {
                return;
            }
            PendingPrefetch running = reading.get(first);
            ListingPage known = pages.get(first);
            if (running != null) {
                running.further = Math.max(running.further, count - 1);
            } else if (known != null && known.revisions().stream().anyMatch(before::contains)) {
                if (known.truncated()) {
                    readAhead(first.behind(known.last()), count - 1, known.revisions());
                }
            } else if (reading.size() < MAX_READING) {
                PendingPrefetch started = new PendingPrefetch();
                started.further = count - 1;
                pages.remove(first);
                reading.put(first, started);
                objects.background()
                        .start(
                                "read a listing ahead",
                                () -> objects.list(first.range())
                                        .thenCompose(listing -> prepare(first, listing, started.further)),
                                () -> {
                                    reading.remove(first);
                                    started.ended.complete(true);
                                });
            }
        }
    }

    /** Records the bucket index revisions of a page, and returns whether an earlier page had one of them. */
    private boolean see(Set<TableRevision> revisions) {
        if (revisions.contains(TableRevision.UNKNOWN)) {
            return false;
        }
        boolean known = revisions.stream().anyMatch(seen::contains);
        seen.addAll(revisions);
        return known;
    }

    private static long bytes(PageKey selection, ListingPage page) {
        ObjectListing.Query range = selection.range();
        int texts = range.prefix().size()
                + range.delimiter().size()
                + range.after().size()
                + page.last().size();
        return (long) PAGE_OVERHEAD_BYTES + texts + page.xml().backingArray().length;
    }
}
