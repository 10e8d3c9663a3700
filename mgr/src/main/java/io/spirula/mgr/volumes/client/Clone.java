package io.spirula.mgr.volumes.client;

import io.spirula.common.command.Json;
import io.spirula.common.command.Refusal;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.Listing;
import io.spirula.common.types.Errno;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A subvolume that is cloned from a snapshot. Extended attributes record its source and any failure. The data is copied
 * into a hidden staging directory, which is renamed to the subvolume's data directory when it is complete. Until then,
 * a symbolic link in {@code /volumes/_index/clone} points to the clone. The link repeats the source and the pool,
 * because a client with caps for the subvolume group can change the attributes.
 *
 * @param facts the extended attributes, without their prefix
 */
record Clone(Directory base, SortedMap<String, String> facts) {
    static final String STAGING = ".clone-";

    private static final String PREFIX = "user.clone.";
    private static final String INDEX = "_index";
    private static final String CLONES = "clone";
    private static final int LINKS_MAX = 10_000;
    private static final int COPIES_MAX = 1_000;

    /** The subvolume snapshot from which a clone is copied. */
    record Source(String group, String subvolume, String snapshot) {}

    /**
     * A symbolic link in the index of pending clones. Its target is
     * {@code /volumes/GROUP/NAME/SOURCE_GROUP/SOURCE_NAME/SNAPSHOT/POOL}.
     */
    private record Link(Bytes name, Instant created, List<String> parts) {
        private static final int PARTS = 8;

        static Link of(Listing.Entry entry) {
            InodeStat link = entry.inode();
            return new Link(
                    entry.name(),
                    link.times().ctime(),
                    List.of(link.symlink().utf8().split("/", PARTS)));
        }

        static String target(Directory base, Source source, String pool) {
            return String.join("/", base.path(), source.group, source.subvolume, source.snapshot, pool);
        }

        Source source() {
            return new Source(parts.get(4), parts.get(5), parts.get(6));
        }

        /**
         * Returns the clone that this index link points to, or null if it is gone or its source or pool differ from the
         * link's.
         */
        @Nullable
        Clone find(Directory volumes) {
            Directory base = volumes.findBelow(parts.get(2), parts.get(3));
            Clone clone = base == null ? null : Clone.of(base);
            return clone != null
                            && clone.source().equals(source())
                            && clone.pool().equals(parts.getLast())
                    ? clone
                    : null;
        }
    }

    /** Reads the clone state from a subvolume's extended attributes. Returns null if the subvolume is not a clone. */
    static @Nullable Clone of(Directory base) {
        SortedMap<String, String> facts = base.attributes(PREFIX);
        return facts.containsKey("snapshot") ? new Clone(base, facts) : null;
    }

    /**
     * Marks an empty subvolume as a pending clone and adds it to the clone index. The extended attribute that
     * {@link #of} tests is written last.
     *
     * @param pool the data pool of the copy; empty for that of the source
     */
    static void begin(Directory volumes, Directory base, Source source, String pool) {
        base.removeAttributes(PREFIX);
        volumes.make(INDEX, VolumeTree.MODE)
                .make(CLONES, VolumeTree.MODE)
                .symlink(UUID.randomUUID().toString(), Link.target(base, source, pool));
        base.setAttribute(PREFIX + "pool", pool);
        base.setAttribute(PREFIX + "group", source.group);
        base.setAttribute(PREFIX + "subvolume", source.subvolume);
        base.setAttribute(PREFIX + "snapshot", source.snapshot);
    }

    /**
     * Returns up to {@code most} pending or in-progress clones whose source matches, oldest first. Removes the index
     * links of finished clones that it encounters.
     */
    static List<Clone> waiting(Directory volumes, Predicate<Source> sources, int most) {
        Directory index = volumes.findBelow(INDEX, CLONES);
        if (index == null) {
            return List.of();
        }
        List<Link> links = index.entries()
                .map(Link::of)
                .filter(link -> link.parts.size() == Link.PARTS && sources.test(link.source()))
                .limit(LINKS_MAX)
                .sorted(Comparator.comparing(Link::created))
                .toList();
        Map<String, Clone> found = new LinkedHashMap<>();
        for (int i = 0; i < links.size() && found.size() < most; i++) {
            Clone clone = links.get(i).find(volumes);
            if (clone != null && clone.isWaiting()) {
                found.put(clone.base.path(), clone);
            } else {
                index.unlink(List.of(links.get(i).name));
            }
        }
        return List.copyOf(found.values());
    }

    String name() {
        return base.path().substring(base.path().lastIndexOf('/') + 1);
    }

    String group() {
        return base.path().split("/", -1)[2];
    }

    Source source() {
        return new Source(fact("group"), fact("subvolume"), fact("snapshot"));
    }

    String pool() {
        return fact("pool");
    }

    private String fact(String name) {
        return facts.getOrDefault(name, "");
    }

    boolean isComplete() {
        return SubvolumeCommand.dataName(base) != null;
    }

    boolean isWaiting() {
        return !facts.containsKey("errno") && !isComplete();
    }

    /** Returns the names of the clone's staging directories, which hold incomplete copies. */
    List<String> copies() {
        return base.directoryNames()
                .filter(name -> name.startsWith(STAGING))
                .limit(COPIES_MAX)
                .toList();
    }

    void discardCopies(Directory volumes) {
        copies().forEach(name -> new Trash(volumes).addInside(base, name));
    }

    /**
     * Turns the clone into an ordinary subvolume: moves its staging directories to the trash and removes the attribute
     * that marks it.
     */
    void forget(Directory volumes) {
        discardCopies(volumes);
        base.removeAttribute(PREFIX + "snapshot");
    }

    void fail(Refusal why) {
        base.setAttribute(PREFIX + "error", why.text());
        base.setAttribute(PREFIX + "errno", Integer.toString(why.errno()));
    }

    /** Removes the clone from the index, so that no manager works on it any more. */
    void unlinkFromIndex(Directory volumes) {
        Directory index = volumes.existing(INDEX).existing(CLONES);
        Bytes target = Bytes.of(Link.target(base, source(), pool()));
        index.unlink(index.entries()
                .filter(entry -> entry.inode().symlink().equals(target))
                .map(Listing.Entry::name)
                .toList());
    }

    void cancel() {
        if (!isWaiting()) {
            throw new Refusal(Errno.EINVAL, "cannot cancel -- clone finished (check clone status)");
        }
        fail(new Refusal(Errno.EINTR, "user interrupted clone operation"));
    }

    Json status(String volume) {
        if (isComplete()) {
            return Json.object().put("state", "complete");
        }
        Source source = source();
        Json from = Json.object()
                .put("volume", volume)
                .put("subvolume", source.subvolume)
                .put("snapshot", source.snapshot);
        if (!source.group.equals(VolumeTree.NO_GROUP)) {
            from.put("group", source.group);
        }
        String errno = fact("errno");
        if (errno.isEmpty()) {
            return Json.object()
                    .put("state", copies().isEmpty() ? "pending" : "in-progress")
                    .put("source", from);
        }
        return Json.object()
                .put("state", errno.equals(Integer.toString(Errno.EINTR)) ? "canceled" : "failed")
                .put("source", from)
                .put("failure", Json.object().put("errno", errno).put("error_msg", fact("error")));
    }
}
