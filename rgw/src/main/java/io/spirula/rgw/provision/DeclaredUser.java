package io.spirula.rgw.provision;

import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.iam.IdentityPolicies;
import io.spirula.rgw.iam.SessionEpochs;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserRegistry;
import io.spirula.rgw.storage.UserSettingNames;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A user of the default tenant. The user keeps the keys, policies and capabilities that come from elsewhere, and
 * neither a suspension nor the deactivation of a key is ever undone.
 *
 * @param settings the changes of plain values, such as the quota
 */
public record DeclaredUser(Origin origin, String id, List<Key> keys, List<Attachment> policies, List<Setting> settings)
        implements Grantee {
    static final String SUBJECT = "user ";

    /** An access key. An existing key gets the secret, and is deactivated if the declared key is not active. */
    public record Key(Origin origin, User.AccessKey key) {}

    /** The name of a declared, stored or built-in policy that is attached to the user. */
    public record Attachment(Origin origin, String policy) {}

    /**
     * An idempotent change of a user.
     *
     * @param description the line of the report, such as {@code set the quota to 10 objects}
     */
    public record Setting(Origin origin, String description, UnaryOperator<User> edit) {}

    /** Fails with a {@link io.spirula.common.config.ConfigException} if a user must not have this ID. */
    public DeclaredUser {
        if (id.equals(User.FIRST) || id.equals("anonymous")) {
            throw origin.mistake("the user " + id + " belongs to the gateway, and cannot be declared");
        }
        if (!id.matches("[^\\p{Cntrl}$:/]{1,255}")) {
            throw origin.mistake("a user's name has 1 to 255 characters, and none of $ : /");
        }
    }

    @Override
    public String subject() {
        return SUBJECT + id;
    }

    @Override
    public List<String> uniqueNames() {
        String email = withSettings(new User(id, id), new PlanReport("")).email();
        return Stream.of(
                        Stream.of("the user " + id),
                        keys.stream().map(declared -> "the access key " + declared.key.accessKey()),
                        Stream.of("the e-mail address " + email).filter(unused -> !email.isEmpty()))
                .flatMap(names -> names)
                .toList();
    }

    @Override
    public Set<Grant> grants() {
        return Stream.of(
                        keys.stream().map(declared -> new Grant(Grant.Kind.KEY, declared.key.accessKey())),
                        policies.stream().map(each -> new Grant(Grant.Kind.ATTACHED_POLICY, each.policy)),
                        capabilities().stream().map(type -> new Grant(Grant.Kind.CAPABILITY, type)))
                .flatMap(grants -> grants)
                .collect(Collectors.toSet());
    }

    private Set<String> capabilities() {
        return withSettings(new User(id, id), new PlanReport(""))
                .settingsUnder(UserSettingNames.CAPABILITY)
                .keySet();
    }

    @Override
    public CompletableFuture<Commit> plan(PlanContext context, PlanReport report, Withdrawal withdrawal) {
        return context.metadata().users().find(id).thenCompose(stored -> {
            if (stored == null) {
                report.change("create");
            } else if (stored.isAccount() || stored.account() != null) {
                throw origin.mistake(id + " is an IAM account or one of its users");
            }
            User before = stored != null
                    ? withdrawal.from(stored, report)
                    : context.defaults()
                            .newUser(id, id)
                            .withSetting(
                                    UserSettingNames.INCARNATION, context.ids().unique());
            User edited = withKeys(withSettings(before, report), report);
            noteOtherCapabilities(before, report);
            if (before.suspended()
                    && !withSettings(before.withSuspended(false), new PlanReport(""))
                            .suspended()) {
                report.note("stays suspended");
            }
            return requireFreeNames(context, edited)
                    .thenApply(unused -> new SessionEpochs(context.ids()).afterEdit(before, edited))
                    .thenCompose(after -> withPolicies(context, after, report))
                    .thenApply(complete -> () -> context.metadata().users().replace(stored, complete));
        });
    }

    private User withSettings(User user, PlanReport report) {
        User changed = user;
        for (Setting setting : settings) {
            User before = changed;
            changed =
                    report.change(before, setting.origin.check(() -> setting.edit.apply(before)), setting.description);
        }
        return changed;
    }

    private void noteOtherCapabilities(User user, PlanReport report) {
        Set<String> declared = capabilities();
        user.settingsUnder(UserSettingNames.CAPABILITY).keySet().stream()
                .filter(type -> !declared.contains(type))
                .forEach(type -> report.note("the capability " + type + " is not declared, and stays"));
    }

    private User withKeys(User user, PlanReport report) {
        User changed = user;
        for (Key declared : keys) {
            User.AccessKey wanted = declared.key;
            String name = wanted.accessKey();
            User.AccessKey old = user.key(name);
            if (old == null) {
                report.change("add the key " + name);
                changed = changed.withKey(wanted);
                continue;
            }
            report.change(old.secretKey(), wanted.secretKey(), "change the secret of the key " + name);
            report.change(old.active(), old.active() && wanted.active(), "deactivate the key " + name);
            if (wanted.active() && !old.active()) {
                report.note("the key " + name + " stays inactive");
            }
            var merged = new User.AccessKey(name, wanted.secretKey(), old.subuser(), old.active() && wanted.active());
            changed = merged.equals(old) ? changed : changed.withKey(merged);
        }
        noteOtherKeys(user, keys.stream().map(each -> each.key.accessKey()).collect(Collectors.toSet()), report);
        return changed;
    }

    static void noteOtherKeys(User user, Set<String> declared, PlanReport report) {
        user.keys().stream()
                .filter(key -> key.active() && !declared.contains(key.accessKey()))
                .forEach(key -> report.note("the key " + key.accessKey() + " is not declared, and stays valid"));
    }

    private CompletableFuture<Void> requireFreeNames(PlanContext context, User user) {
        UserRegistry registry = context.metadata().users();
        User root = context.root();
        return AsyncLoop.each(keys, declared -> {
                    String name = declared.key.accessKey();
                    CompletableFuture<@Nullable User> holder = root != null && root.key(name) != null
                            ? CompletableFuture.completedFuture(root)
                            : registry.findByKey(name);
                    return holder.thenAccept(other -> requireOwn(other, declared.origin, "the access key " + name));
                })
                .thenCompose(unused -> user.email().isEmpty()
                        ? CompletableFuture.allOf()
                        : registry.findByEmail(user.email())
                                .thenAccept(other -> requireOwn(other, origin, "the e-mail address " + user.email())));
    }

    private void requireOwn(@Nullable User holder, Origin place, String name) {
        if (holder != null && !holder.id().equals(id)) {
            throw place.mistake(name + " belongs to the user " + holder.id());
        }
    }

    private CompletableFuture<User> withPolicies(PlanContext context, User user, PlanReport report) {
        return AsyncLoop.map(policies, each -> each.origin.checkAsync(() -> context.policyArn(each.policy)))
                .thenApply(arns -> {
                    IdentityPolicies stored = IdentityPolicies.of(user);
                    IdentityPolicies changed = stored;
                    for (int i = 0; i < arns.size(); i++) {
                        IdentityPolicies before = changed;
                        String arn = arns.get(i);
                        changed = report.change(
                                before,
                                policies.get(i).origin.check(() -> before.withManaged(arn, true)),
                                "attach the policy " + policies.get(i).policy);
                    }
                    stored.attached().stream()
                            .filter(arn -> !arns.contains(arn))
                            .forEach(arn -> report.note("the policy " + arn + " is not declared, and stays attached"));
                    return changed.equals(stored) ? user : changed.storedIn(user);
                });
    }
}
