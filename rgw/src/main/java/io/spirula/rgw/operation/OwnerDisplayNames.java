package io.spirula.rgw.operation;

import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.storage.UserRegistry;
import io.spirula.rgw.xml.XmlWriter;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** The display names of users who own buckets or objects. */
public final class OwnerDisplayNames {
    private final Map<String, String> names = new HashMap<>();

    private OwnerDisplayNames() {}

    /** Looks up users. A user who does not exist any more keeps the id as name. */
    public static CompletableFuture<OwnerDisplayNames> find(UserRegistry users, Collection<String> ids) {
        OwnerDisplayNames owners = new OwnerDisplayNames();
        return AsyncLoop.each(
                        new TreeSet<>(ids),
                        id -> users.find(id)
                                .thenAccept(user -> owners.names.put(id, user == null ? id : user.displayName())))
                .thenApply(x -> owners);
    }

    /** Returns whether the users still have the same names. */
    public CompletableFuture<Boolean> areCurrent(UserRegistry users) {
        return find(users, names.keySet()).thenApply(now -> now.names.equals(names));
    }

    /** Returns a user's display name. */
    public String name(String id) {
        return names.getOrDefault(id, id);
    }

    /** Writes a user's id and display name, in an element such as Owner. */
    public void write(XmlWriter xml, String element, String id) {
        xml.start(element).text("ID", id).text("DisplayName", name(id)).end(element);
    }
}
