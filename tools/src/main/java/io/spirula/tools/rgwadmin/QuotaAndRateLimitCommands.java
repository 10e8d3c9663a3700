package io.spirula.tools.rgwadmin;

import io.spirula.common.env.Futures;
import io.spirula.common.format.Formatter;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.admin.UserDocument;
import io.spirula.rgw.ratelimit.RateLimit;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.Quota;
import io.spirula.rgw.storage.User;
import io.spirula.tools.CommandFailed;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The commands for quotas and rate limits of users, buckets and the whole gateway. */
final class QuotaAndRateLimitCommands {
    private static final String SAVED = "changes saved. They will take effect as the gateways are restarted.";
    private static final List<String> SCOPES = List.of("bucket", "user", "anonymous");

    private QuotaAndRateLimitCommands() {}

    static void addTo(AdminCommands commands) {
        commands.add("quota set --quota-scope=user --uid=anna --max-size=10G", "Set the quota of a user or a bucket.")
                .takes("--bucket --max-objects")
                .runs(s -> quota(s, q -> set(s, q)));
        commands.add("quota enable --quota-scope=user --uid=anna", "Enforce a quota.")
                .takes("--bucket --max-size --max-objects")
                .runs(s -> quota(s, q -> set(s, q).withEnabled(true)));
        commands.add("quota disable --quota-scope=user --uid=anna", "Stop enforcing a quota.")
                .takes("--bucket")
                .runs(s -> quota(s, q -> q.withEnabled(false)));
        commands.add("global quota get", "Show the default quotas.")
                .takes("--quota-scope")
                .runs(QuotaAndRateLimitCommands::showGlobalQuotas);
        commands.add("global quota set --quota-scope=user --max-size=10G", "Set a default quota.")
                .takes("--max-objects")
                .runs(s -> globalQuota(s, q -> set(s, q)));
        commands.add("global quota enable --quota-scope=user", "Enforce a default quota.")
                .takes("--max-size --max-objects")
                .runs(s -> globalQuota(s, q -> set(s, q).withEnabled(true)));
        commands.add("global quota disable --quota-scope=user", "Stop enforcing a default quota.")
                .runs(s -> globalQuota(s, q -> q.withEnabled(false)));
        commands.add("ratelimit get --ratelimit-scope=user --uid=anna", "Show the rate limit of a user or a bucket.")
                .takes("--bucket")
                .runs(QuotaAndRateLimitCommands::showRateLimit);
        commands.add(
                        "ratelimit set --ratelimit-scope=user --uid=anna --max-read-ops=600",
                        "Set the rate limit of a user or a bucket.")
                .takes("--bucket --max-write-ops --max-read-bytes --max-write-bytes")
                .runs(s -> rateLimit(s, l -> set(s, l)));
        commands.add("ratelimit enable --ratelimit-scope=user --uid=anna", "Enforce a rate limit.")
                .takes("--bucket --max-read-ops --max-write-ops --max-read-bytes --max-write-bytes")
                .runs(s -> rateLimit(s, l -> set(s, l).withEnabled(true)));
        commands.add("ratelimit disable --ratelimit-scope=user --uid=anna", "Stop enforcing a rate limit.")
                .takes("--bucket")
                .runs(s -> rateLimit(s, l -> l.withEnabled(false)));
        commands.add("global ratelimit get", "Show the default rate limits.")
                .takes("--ratelimit-scope")
                .runs(s -> showGlobalRateLimits(s, s.has("ratelimit-scope") ? List.of(globalScope(s)) : SCOPES));
        commands.add("global ratelimit set --ratelimit-scope=anonymous --max-read-ops=600", "Set a default rate limit.")
                .takes("--max-write-ops --max-read-bytes --max-write-bytes")
                .runs(s -> globalRateLimit(s, l -> set(s, l)));
        commands.add("global ratelimit enable --ratelimit-scope=anonymous", "Enforce a default rate limit.")
                .takes("--max-read-ops --max-write-ops --max-read-bytes --max-write-bytes")
                .runs(s -> globalRateLimit(s, l -> set(s, l).withEnabled(true)));
        commands.add("global ratelimit disable --ratelimit-scope=anonymous", "Stop enforcing a default rate limit.")
                .runs(s -> globalRateLimit(s, l -> l.withEnabled(false)));
    }

    private static Quota set(AdminInvocation session, Quota quota) {
        AdminParameters parameters = session.parameters();
        return new Quota(
                quota.enabled(),
                parameters.size("max-size", quota.maxSize()),
                session.number("max-objects", quota.maxObjects()));
    }

    /**
     * Returns the name of the default quota setting that {@code --quota-scope} selects: the one for users or the one
     * for buckets.
     */
    private static String quotaSetting(AdminInvocation session) {
        return switch (session.text("quota-scope")) {
            case "user" -> Quota.OF_USER;
            case "bucket" -> Quota.OF_BUCKET;
            default ->
                throw CommandFailed.invalid(
                        "ERROR: invalid quota scope specification. Please specify either --quota-scope=bucket,"
                                + " or --quota-scope=user");
        };
    }

    private static void quota(AdminInvocation session, UnaryOperator<Quota> change) {
        AdminParameters parameters = session.parameters();
        if (!parameters.text("bucket").isEmpty()) {
            if (session.has("quota-scope") && !quotaSetting(session).equals(Quota.OF_BUCKET)) {
                throw CommandFailed.invalid("ERROR: the quota of one bucket has --quota-scope=bucket");
            }
            session.requireOwner();
            session.await("", () -> session.buckets().changeQuota(parameters, change));
            return;
        }
        if (parameters.user().isEmpty()) {
            throw CommandFailed.invalid("ERROR: bucket name or uid is required for quota operation");
        }
        String setting = quotaSetting(session);
        Quota _ =
                change.apply(Quota.of(null)); // Refuses a malformed size, which the text below would blame on the user.
        session.await(
                "ERROR: failed updating user info: (2) No such file or directory: ",
                () -> session.users().changeQuota(parameters.user(), setting, change));
    }

    private static @Nullable String global(AdminInvocation session, String name) {
        return Futures.await(session.metadata().settings().find(GatewayMetadata.GLOBAL, name));
    }

    static void changeGlobal(AdminInvocation session, String name, UnaryOperator<@Nullable String> change) {
        boolean done;
        do {
            String before = global(session, name);
            done = Futures.await(
                    session.metadata().settings().replace(GatewayMetadata.GLOBAL, name, before, change.apply(before)));
        } while (!done);
    }

    private static void globalQuota(AdminInvocation session, UnaryOperator<Quota> change) {
        String setting = quotaSetting(session);
        changeGlobal(session, setting, text -> change.apply(Quota.of(text)).text());
        session.out().println("Global quota " + SAVED);
        printGlobal(session, setting.replace('-', ' '));
    }

    private static void showGlobalQuotas(AdminInvocation session) {
        if (session.has("quota-scope")) {
            printGlobal(session, quotaSetting(session).replace('-', ' '));
        } else {
            printGlobal(session, "user quota", "bucket quota");
        }
    }

    private static void printGlobal(AdminInvocation session, String... names) {
        Formatter out = session.formatter().openObject("period_config");
        for (String name : names) {
            new UserDocument(out).quota(name, Quota.of(global(session, name.replace(' ', '-'))));
        }
        session.print(out.close());
    }

    private static RateLimit set(AdminInvocation session, RateLimit limit) {
        return new RateLimit(
                limit.enabled(),
                session.number("max-read-ops", limit.readRequests()),
                session.number("max-write-ops", limit.writeRequests()),
                session.parameters().size("max-read-bytes", limit.readBytes()),
                session.parameters().size("max-write-bytes", limit.writeBytes()));
    }

    /**
     * Returns whether the options address a bucket's rate limit rather than a user's. Fails if they do not fit
     * together.
     */
    private static boolean isOfBucket(AdminInvocation session) {
        AdminParameters parameters = session.parameters();
        String scope = parameters.text("ratelimit-scope");
        boolean bucket = !parameters.text("bucket").isEmpty();
        if (!bucket && parameters.user().isEmpty()) {
            throw CommandFailed.invalid("ERROR: bucket name or uid is required for ratelimit operation");
        }
        if (bucket && !scope.isEmpty() && !scope.equals("bucket")) {
            throw CommandFailed.invalid(
                    "ERROR: invalid ratelimit scope specification. (bucket scope is not bucket but bucket has been"
                            + " specified)");
        }
        if (!bucket && !scope.equals("user")) {
            throw CommandFailed.invalid(
                    "ERROR: invalid ratelimit scope specification. Please specify either --ratelimit-scope=bucket,"
                            + " or --ratelimit-scope=user");
        }
        session.requireOwner();
        return bucket;
    }

    private static void rateLimit(AdminInvocation session, UnaryOperator<RateLimit> change) {
        AdminParameters parameters = session.parameters();
        if (isOfBucket(session)) {
            session.await("", () -> session.buckets().changeRateLimit(parameters, change));
        } else {
            session.await(
                    "ERROR: failed updating user info: ",
                    () -> session.users().changeRateLimit(parameters.user(), change));
        }
    }

    private static void showRateLimit(AdminInvocation session) {
        AdminParameters parameters = session.parameters();
        Formatter out = session.formatter().openObject("ratelimit");
        if (isOfBucket(session)) {
            Bucket bucket = session.bucket("could not get bucket info for bucket=" + parameters.text("bucket") + ": "
                    + StagingPeriodLookup.NOT_FOUND);
            new UserDocument(out).rateLimit("bucket_ratelimit", RateLimit.of(bucket.document(RateLimit.SETTING)));
        } else {
            User user = session.await(
                    "could not fetch user info: ", () -> session.users().find(parameters));
            new UserDocument(out)
                    .rateLimit("user_ratelimit", RateLimit.of(user.settings().get(RateLimit.SETTING)));
        }
        session.print(out.close());
    }

    private static String globalScope(AdminInvocation session) {
        String scope = session.text("ratelimit-scope");
        if (!SCOPES.contains(scope)) {
            throw CommandFailed.invalid(
                    "ERROR: invalid ratelimit scope specification. Please specify either --ratelimit-scope=bucket,"
                            + " or --ratelimit-scope=user or --ratelimit-scope=anonymous");
        }
        return scope;
    }

    private static void globalRateLimit(AdminInvocation session, UnaryOperator<RateLimit> change) {
        changeGlobal(
                session,
                RateLimit.SETTING + "-" + globalScope(session),
                text -> change.apply(RateLimit.of(text)).text());
        session.out().println("Global ratelimit " + SAVED);
        showGlobalRateLimits(session, SCOPES);
    }

    private static void showGlobalRateLimits(AdminInvocation session, List<String> scopes) {
        Formatter out = session.formatter().openObject("period_config");
        for (String scope : scopes) {
            new UserDocument(out)
                    .rateLimit(scope + "_ratelimit", RateLimit.of(global(session, RateLimit.SETTING + "-" + scope)));
        }
        session.print(out.close());
    }
}
