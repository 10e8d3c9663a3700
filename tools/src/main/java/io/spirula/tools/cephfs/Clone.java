package io.spirula.tools.cephfs;

import io.spirula.common.command.Json;
import io.spirula.common.command.Refusal;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.types.Errno;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A subvolume that is a copy of a snapshot. Extended attributes name its source and its failure. The copy is made in a
 * hidden directory, which gets the name of a subvolume's data when it is complete. Until then, a symbolic link in
 * {@code /volumes/_index/clone} leads to it.
 *
 * @param facts the extended attributes, without their prefix
 */
record Clone(Directory base, SortedMap<String, String> facts) {
    static final String STAGING = ".clone-";

    private static final String PREFIX = "user.clone.";
    private static final String INDEX = "_index";
    private static final String CLONES = "clone";

    /** A snapshot of a subvolume. */
    record Source(String group, String subvolume, String snapshot) {}

    /** Returns null if a subvolume is not a clone. */
    static @Nullable Clone of(Directory base) {
        SortedMap<String, String> facts = base.attributes(PREFIX);
        return facts.containsKey("snapshot") ? new Clone(base, facts) : null;
    }

    /**
     * Turns a subvolume without data into a clone. The attribute that {@link #of} looks for comes last.
     *
     * @param pool the data pool of the copy; empty for that of the source
     */
    static void begin(Directory volumes, Directory base, Source source, String pool) {
        base.removeAttributes(PREFIX);
        volumes.make(INDEX, VolumeTree.MODE)
                .make(CLONES, VolumeTree.MODE)
                .symlink(UUID.randomUUID().toString(), base.path());
        base.setAttribute(PREFIX + "pool", pool);
        base.setAttribute(PREFIX + "group", source.group);
        base.setAttribute(PREFIX + "subvolume", source.subvolume);
        base.setAttribute(PREFIX + "snapshot", source.snapshot);
    }

    /** Returns the oldest clones that are pending or in progress. Unlinks finished ones from the index. */
    static List<Clone> waiting(Directory volumes, int most) {
        Directory index = volumes.findBelow(INDEX, CLONES);
        if (index == null) {
            return List.of();
        }
        List<Map.Entry<Bytes, InodeStat>> links =
                new ArrayList<>(index.entries(Integer.MAX_VALUE).entrySet());
        links.sort(Comparator.comparing(link -> link.getValue().times().ctime()));
        Map<String, Clone> found = new LinkedHashMap<>();
        for (int i = 0; i < links.size() && found.size() < most; i++) {
            String[] names = links.get(i).getValue().symlink().utf8().split("/", -1);
            Directory base = names.length == 4 ? volumes.findBelow(names[2], names[3]) : null;
            Clone clone = base == null ? null : of(base);
            if (clone != null && clone.isWaiting()) {
                found.put(clone.base.path(), clone);
            } else {
                index.unlink(List.of(links.get(i).getKey()));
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

    /** Returns the names of the unfinished copies. */
    List<String> copies() {
        return base.directories().stream()
                .filter(name -> name.startsWith(STAGING))
                .toList();
    }

    void discardCopies(Directory volumes) {
        copies().forEach(name -> new Trash(volumes).addInside(base, name));
    }

    /** Makes the subvolume an ordinary one. */
    void forget(Directory volumes) {
        discardCopies(volumes);
        base.removeAttribute(PREFIX + "snapshot");
    }

    void fail(Refusal why) {
        base.setAttribute(PREFIX + "error", why.text());
        base.setAttribute(PREFIX + "errno", Integer.toString(why.errno()));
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
