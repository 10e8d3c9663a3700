package io.spirula.rgw.iam;

import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.storage.NamedDocumentStore;
import io.spirula.rgw.storage.NamedDocumentStore.Edit;
import io.spirula.rgw.store.ThrottledTable;
import io.spirula.rgw.stream.UserThrottle;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores the IAM entities of one type (such as groups or roles) for all accounts. Finds an entity by its ID, or by its
 * account and name.
 */
public record IamEntityRegistry<T extends IamEntityRegistry.IamEntity>(
        NamedDocumentStore settings, String kind, Class<T> type) {
    /** An IAM group, role, policy or OIDC provider. It is stored under its ID, which never changes. */
    public interface IamEntity {
        String id();

        /** Returns the unique lookup key: the owning account or tenant, a slash, and the case-insensitive name. */
        String key();
    }

    private static final int PAGE = 32;
    private static final String ID = "id/";
    private static final String KEY = "key/";

    public static IamEntityRegistry<IamGroup> groups(NamedDocumentStore settings) {
        return new IamEntityRegistry<>(settings, "group", IamGroup.class);
    }

    public static IamEntityRegistry<Role> roles(NamedDocumentStore settings) {
        return new IamEntityRegistry<>(settings, "role", Role.class);
    }

    public static IamEntityRegistry<CustomerPolicy> policies(NamedDocumentStore settings) {
        return new IamEntityRegistry<>(settings, "policy", CustomerPolicy.class);
    }

    public static IamEntityRegistry<OidcProvider> providers(NamedDocumentStore settings) {
        return new IamEntityRegistry<>(settings, "oidc-provider", OidcProvider.class);
    }

    /** Returns the registry for a kind of stored document, such as group or role, or null for any other kind. */
    public static @Nullable IamEntityRegistry<?> ofKind(NamedDocumentStore settings, String kind) {
        return Stream.of(groups(settings), roles(settings), policies(settings), providers(settings))
                .filter(records -> records.kind.equals(kind))
                .findFirst()
                .orElse(null);
    }

    /** Returns a view of this registry whose store accesses are throttled by a user's {@code pace}. */
    public IamEntityRegistry<T> paced(UserThrottle pace) {
        return in(new NamedDocumentStore(new ThrottledTable(settings.table(), pace)));
    }

    /** Returns this registry on another view of the gateway's settings. */
    public IamEntityRegistry<T> in(NamedDocumentStore view) {
        return new IamEntityRegistry<>(view, kind, type);
    }

    /** Returns an entity, or null if it does not exist. */
    public CompletableFuture<@Nullable T> find(String id) {
        return settings.find(kind, ID + id).thenApply(text -> text == null ? null : IamJson.parse(text, type));
    }

    public CompletableFuture<@Nullable T> findByKey(String key) {
        return settings.find(kind, KEY + key)
                .thenCompose(id -> id == null ? CompletableFuture.completedFuture(null) : find(id));
    }

    /** Returns the entities with these ids, and skips missing entities. */
    public CompletableFuture<List<T>> findAll(List<String> ids) {
        return ids.isEmpty() // as the groups of most users, which each request needs
                ? CompletableFuture.completedFuture(List.of())
                : settings.findAll(kind, ids.stream().map(id -> ID + id).toList())
                        .thenApply(texts -> texts.stream()
                                .map(text -> IamJson.parse(text, type))
                                .toList());
    }

    /** Returns all entities of an account or a tenant, in the order of their keys. */
    public CompletableFuture<List<T>> list(String owner) {
        return list(owner, entity -> entity);
    }

    /** Lists entities like {@link #list(String)}, and keeps only a summary of each in memory. */
    public <S> CompletableFuture<List<S>> list(String owner, Function<T, S> summary) {
        String prefix = KEY + owner + "/";
        List<S> found = new ArrayList<>();
        return settings.eachPage(kind, prefix, PAGE, page -> {
                    List<String> ids = page.entrySet().stream()
                            .filter(e -> e.getKey().startsWith(prefix))
                            .map(e -> e.getValue())
                            .toList();
                    return findAll(ids).thenApply(some -> {
                        some.stream().map(summary).forEach(found::add);
                        return !ids.isEmpty();
                    });
                })
                .thenApply(x -> found);
    }

    /** Restores an IAM entity from a backup entry, unless its ID or key is taken. Returns whether it was stored. */
    public CompletableFuture<Boolean> restore(String name, String text, SessionEpochs epochs) {
        if (!name.startsWith(ID)) {
            return CompletableFuture.completedFuture(false);
        }
        IamEntity entity = IamJson.parse(text, type);
        return add(entity instanceof Role role ? epochs.renewed(role) : entity);
    }

    /** Stores a new entity. Returns false if its key is taken. */
    public CompletableFuture<Boolean> add(IamEntity entity) {
        Edit byId = new Edit(ID + entity.id(), null, IamJson.text(entity));
        Edit byKey = new Edit(KEY + entity.key(), null, entity.id());
        return settings.replace(kind, List.of(byId, byKey));
    }

    /** Stores a new entity. Fails with EntityAlreadyExists if its key is taken. */
    public CompletableFuture<T> create(T entity) {
        return add(entity).thenApply(created -> {
            S3Error.ENTITY_ALREADY_EXISTS.throwUnless(created);
            return entity;
        });
    }

    /**
     * Changes an entity. Fails with NoSuchEntity if it does not exist any more, and with EntityAlreadyExists if its new
     * key is taken.
     */
    public CompletableFuture<T> update(String id, UnaryOperator<T> edit) {
        return update(id, edit, "");
    }

    private CompletableFuture<T> update(String id, UnaryOperator<T> edit, String refused) {
        return settings.find(kind, ID + id).thenCompose(found -> {
            String text = S3Error.NO_SUCH_ENTITY.throwIfNull(found);
            if (text.equals(refused)) { // It did not change, so the new key must be taken.
                throw S3Error.ENTITY_ALREADY_EXISTS.exception();
            }
            T before = IamJson.parse(text, type);
            T after = edit.apply(before);
            List<Edit> edits = new ArrayList<>(List.of(new Edit(ID + id, text, IamJson.text(after))));
            if (!after.key().equals(before.key())) {
                edits.add(new Edit(KEY + before.key(), id, null));
                edits.add(new Edit(KEY + after.key(), null, id));
            }
            return settings.replace(kind, edits)
                    .thenCompose(done -> done ? CompletableFuture.completedFuture(after) : update(id, edit, text));
        });
    }

    /** Removes an entity as it was read. Fails with OperationAborted if it has changed since. */
    public CompletableFuture<Void> remove(T entity) {
        Edit byId = new Edit(ID + entity.id(), IamJson.text(entity), null);
        Edit byKey = new Edit(KEY + entity.key(), entity.id(), null);
        return settings.replace(kind, List.of(byId, byKey)).thenAccept(S3Error.OPERATION_ABORTED::throwUnless);
    }
}
