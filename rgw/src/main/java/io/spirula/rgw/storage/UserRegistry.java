package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.DecodedValues;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Stores the gateway's users, and finds them by id, access key or e-mail address. The users and these indexes are in
 * one row of a {@link Table}, so they are updated atomically.
 */
public record UserRegistry(Table table) {
    private static final Bytes ROW = Bytes.of("users");

    private static final int PAGE = 32;
    private static final DecodedValues<User> DECODED = new DecodedValues<>(User.CODEC);

    /** Returns a user, or null if there is none with this id. */
    public CompletableFuture<@Nullable User> find(String id) {
        return table.find(ROW, cell(id), DECODED);
    }

    public CompletableFuture<@Nullable User> findByKey(String accessKey) {
        return findByAlias("key/" + accessKey);
    }

    public CompletableFuture<@Nullable User> findByEmail(String email) {
        return findByAlias("email/" + email.toLowerCase(Locale.ROOT));
    }

    /** Returns the user of an IAM account with a name, which is compared without case. */
    public CompletableFuture<@Nullable User> findMember(String account, String name) {
        return findByAlias(memberAlias(account, name));
    }

    /** Returns the IAM account with a name, which is compared without case. */
    public CompletableFuture<@Nullable User> findAccount(String tenant, String name) {
        return findByAlias(accountAlias(tenant, name));
    }

    /** Returns all users of an IAM account in the order of their names. */
    public CompletableFuture<List<User>> members(String account) {
        return members(account, user -> user);
    }

    /** Lists users like {@link #members(String)}, and keeps only a summary of each in memory. */
    public CompletableFuture<List<User>> members(String account, UnaryOperator<User> summary) {
        Bytes prefix = Bytes.of(memberAlias(account, ""));
        List<User> members = new ArrayList<>();
        return new ScanPosition(TableSection.USER_ALIAS, ROW, prefix)
                .eachPageWhile(table, PAGE, e -> e.column().startsWith(prefix), page -> {
                    List<CellAddress> ids =
                            page.stream().map(e -> cell(e.value().utf8())).toList();
                    return ids.isEmpty()
                            ? CompletableFuture.allOf()
                            : table.readAll(ROW, ids, value -> summary.apply(User.CODEC.fromBytes(value)))
                                    .thenAccept(members::addAll);
                })
                .thenApply(x -> members);
    }

    /**
     * Changes a user. Fails with NoSuchEntity if there is none, and with EntityAlreadyExists if another user has the
     * new name, e-mail address or key.
     */
    public CompletableFuture<User> update(String id, UnaryOperator<User> edit) {
        return update(id, edit, null);
    }

    private CompletableFuture<User> update(String id, UnaryOperator<User> edit, @Nullable User refused) {
        return find(id).thenCompose(found -> {
            User before = S3Error.NO_SUCH_ENTITY.throwIfNull(found);
            if (before.equals(refused)) { // It did not change, so an alias must be taken.
                throw S3Error.ENTITY_ALREADY_EXISTS.exception();
            }
            User after = edit.apply(before);
            return replace(before, after)
                    .thenCompose(done -> done ? CompletableFuture.completedFuture(after) : update(id, edit, before));
        });
    }

    private CompletableFuture<@Nullable User> findByAlias(String name) {
        CellAddress cell = alias(name);
        return table.read(ROW, List.of(cell)).thenCompose(cells -> {
            Bytes id = cells.get(cell);
            return id == null ? CompletableFuture.completedFuture(null) : find(id.utf8());
        });
    }

    /**
     * Replaces a user.
     *
     * @param before the user as it was read; null to create one
     * @param after the new state with the same id; null to remove the user
     * @return false if the user has changed since, or if a key or the e-mail address belongs to another user
     */
    public CompletableFuture<Boolean> replace(@Nullable User before, @Nullable User after) {
        User any = after == null ? before : after;
        if (any == null) {
            return CompletableFuture.completedFuture(true);
        }
        RowCompareAndSet change = new RowCompareAndSet(ROW);
        change.expect(cell(any.id()), before == null ? null : User.CODEC.toBytes(before));
        Set<CellAddress> old = new HashSet<>(aliases(before));
        for (CellAddress alias : aliases(after)) {
            if (!old.remove(alias)) {
                change.replace(alias, null, Bytes.of(any.id()));
            }
        }
        old.forEach(change::remove);
        return table.commit(change.set(cell(any.id()), after == null ? null : User.CODEC.toBytes(after)));
    }

    /** Returns up to {@code max} users whose ids are above {@code after}, in the order of their ids. */
    public CompletableFuture<List<User>> list(String after, int max) {
        Bytes from = after.isEmpty() ? Bytes.EMPTY : Bytes.of(after + "\0");
        return table.scan(TableSection.USER, ROW, from, max).thenApply(page -> page.values(User.CODEC));
    }

    private static CellAddress cell(String id) {
        return new CellAddress(TableSection.USER, Bytes.of(id));
    }

    private static CellAddress alias(String name) {
        return new CellAddress(TableSection.USER_ALIAS, Bytes.of(name));
    }

    private static List<CellAddress> aliases(@Nullable User user) {
        List<CellAddress> cells = new ArrayList<>();
        if (user != null) {
            user.keys().forEach(k -> cells.add(alias("key/" + k.accessKey())));
            if (!user.email().isEmpty()) {
                cells.add(alias("email/" + user.email().toLowerCase(Locale.ROOT)));
            }
            if (user.account() != null) {
                cells.add(alias(memberAlias(user.account(), user.displayName())));
            }
            if (user.isAccount()) {
                cells.add(alias(accountAlias(user.tenant(), user.displayName())));
            }
        }
        return cells;
    }

    private static String memberAlias(String account, String name) {
        return "member/" + account + "/" + name.toLowerCase(Locale.ROOT);
    }

    private static String accountAlias(String tenant, String name) {
        return "account/" + tenant + "/" + name.toLowerCase(Locale.ROOT);
    }
}
