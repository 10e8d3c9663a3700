package io.spirula.mds.rank;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.types.Errno;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of the command {@code quiesce db}. Times are in nanoseconds, and missing numbers are {@link #NONE}.
 * Source: MDSRank::command_quiesce_db, QuiesceDbRequest.
 *
 * @param roots normalized absolute paths
 * @param all whether a listing includes the terminated sets
 * @param owner the cephx key on whose behalf the request runs
 * @param ownOnly whether that key may use only the sets that it owns
 */
record QuiesceRequest(
        Action action,
        @Nullable String setId,
        SortedSet<String> roots,
        long timeoutNanos,
        long expirationNanos,
        long awaitNanos,
        long ifVersion,
        boolean all,
        String owner,
        boolean ownOnly) {
    static final long NONE = -1;

    /** The longest time that {@code --await} waits. The command then fails with EINPROGRESS, and can be repeated. */
    static final long MAX_AWAIT_NANOS = 3_600_000_000_000L;

    /** The upper bound of timeouts and expirations, about 30 years, so that sums of times do not overflow. */
    private static final long MAX_NANOS = 1_000_000_000_000_000_000L;

    private static final int MAX_ID_CHARS = 1024;

    enum Action {
        INCLUDE,
        EXCLUDE,
        RESET,
        RELEASE,
        CANCEL,
        QUERY
    }

    /**
     * Parses the arguments of {@code quiesce db}.
     *
     * @throws CommandException with EINVAL if the arguments do not fit together
     */
    static QuiesceRequest of(CommandInvocation call) {
        SortedSet<String> roots = new TreeSet<>();
        call.strings("roots").forEach(root -> roots.add(path(root)));
        String setId = call.find("set_id");
        long await = nanos(call, "await_for");
        require(call.integer("if_version", 0) >= 0, "`if_version` must not be negative");
        require(setId == null || setId.length() <= MAX_ID_CHARS, "The set id is too long");
        var request = new QuiesceRequest(
                action(call, !roots.isEmpty()),
                setId,
                roots,
                nanos(call, "timeout"),
                nanos(call, "expiration"),
                await == NONE && call.flag("await") ? MAX_AWAIT_NANOS : Math.min(await, MAX_AWAIT_NANOS),
                call.integer("if_version", NONE),
                call.flag("all"),
                call.string("owner", call.sender().entity()),
                call.flag("own_only"));
        if (setId == null) {
            request.checkWithoutId();
        }
        return request;
    }

    private static Action action(CommandInvocation call, boolean hasRoots) {
        List<Action> named = Stream.of("include", "exclude", "reset", "release", "cancel", "query")
                .filter(call::flag)
                .map(name -> Action.valueOf(name.toUpperCase(Locale.ROOT)))
                .toList();
        require(
                named.size() <= 1,
                "Operations [include, exclude, reset, release, cancel, query] are mutually exclusive");
        Action action = named.isEmpty() ? Action.INCLUDE : named.getFirst();
        require(
                !hasRoots || action != Action.RELEASE && action != Action.CANCEL,
                "Operations [release, cancel] don't take roots");
        require(action != Action.RESET || call.has("set_id"), "Operation `reset` requires a `--set-id`");
        require(action != Action.RESET || hasRoots, "Operation `reset` expects at least one root");
        require(action != Action.QUERY || !hasRoots, "Operation `query` doesn't take any roots");
        return switch (action) {
            case INCLUDE -> hasRoots ? action : Action.QUERY;
            case EXCLUDE -> hasRoots ? action : Action.CANCEL;
            default -> action;
        };
    }

    private void checkWithoutId() {
        require(
                action != Action.CANCEL || all,
                "Operation `cancel` requires a `--set-id` or `--all` to cancel all active sets");
        require(action != Action.EXCLUDE && action != Action.RELEASE, "This operation requires a `--set-id`");
        if (action == Action.INCLUDE) {
            require(ifVersion <= 0, "A new set has the version 0");
        } else {
            require(
                    !setsTimes() && awaitNanos == NONE && ifVersion == NONE,
                    "Times, `await` and `if_version` require a `--set-id` or members");
        }
    }

    private static String path(String root) {
        String path = root.replaceFirst("^file:", "");
        List<String> names =
                Stream.of(path.split("/")).filter(name -> !name.isEmpty()).toList();
        require(
                !path.matches("(?s)[a-z]+:.*") && !names.contains(".") && !names.contains(".."),
                "'" + CommandInvocation.shown(root) + "' is not a plain path");
        return "/" + String.join("/", names);
    }

    private static long nanos(CommandInvocation call, String name) {
        double seconds = call.real(name, 0);
        require(seconds >= 0, "`" + name + "` must not be negative");
        return call.has(name) ? Math.min(Math.round(seconds * 1e9), MAX_NANOS) : NONE;
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new CommandException(Errno.EINVAL, otherwise);
        }
    }

    boolean setsTimes() {
        return timeoutNanos != NONE || expirationNanos != NONE;
    }

    boolean addsRoots() {
        return action == Action.INCLUDE || action == Action.RESET;
    }

    boolean isChange() {
        return action != Action.QUERY || setsTimes();
    }

    boolean excludes(String root) {
        return switch (action) {
            case CANCEL -> true;
            case EXCLUDE -> roots.contains(root);
            case RESET -> !roots.contains(root);
            case INCLUDE, RELEASE, QUERY -> false;
        };
    }

    boolean mayUse(QuiesceSet set) {
        return !ownOnly || set.owner.equals(owner);
    }
}
