package io.spirula.rgw.operation;

import io.spirula.common.http.message.Response;
import io.spirula.rgw.iam.Caller;
import io.spirula.rgw.iam.CallerResolver;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.store.CachedTable;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The authorization of one request. It passes each right to {@link Authorizer#judge}, records the decision for the ops
 * log, and has the granted rights judged again before a commit, because a client can delay its body for a long time.
 */
public final class RequestAuthorization {
    /** A granted right, with the caller, the bucket and the version that it was judged on. */
    public record GrantedRight(RequestContext call, Right right) {}

    private final Authorizer authorizer;
    private final CallerResolver callers;
    private final @Nullable AuditTrail audit;
    private DeclaredRights declared = DeclaredRights.NONE;
    private boolean isAuthorized;

    /** The caller as it was last loaded again; null if that has not been necessary. */
    private @Nullable Caller reloaded;

    private long callerRevision;

    /**
     * Creates the authorization of a request that has no rights yet.
     *
     * @param callerRevision the {@link GatewayMetadata#revision} from before the caller was loaded
     * @param audit null if there is no ops log
     */
    public RequestAuthorization(
            Authorizer authorizer, CallerResolver callers, long callerRevision, @Nullable AuditTrail audit) {
        this.authorizer = authorizer;
        this.callers = callers;
        this.callerRevision = callerRevision;
        this.audit = audit;
    }

    Authorizer authorizer() {
        return authorizer;
    }

    /** Sets the actions of the request's operation, once a routing table has found it. */
    public void declare(DeclaredRights rights) {
        declared = rights;
        isAuthorized = false;
        if (audit != null) {
            audit.declared(rights);
        }
    }

    public DeclaredRights declared() {
        return declared;
    }

    /** Adds a value to the request's line in the ops log, unless it is empty. It must not be a secret. */
    public void logDetail(String name, String value) {
        if (audit != null && !value.isEmpty()) {
            audit.detail(name, value);
        }
    }

    /** Judges a right, and remembers it for the commit if it is granted. Returns the denial, or null. */
    @Nullable
    S3Exception request(RequestContext call, Right right) {
        S3Exception denial = judgeAndLog(call, right);
        if (denial == null) {
            isAuthorized |= declared.isSatisfiedBy(right);
            if (!call.request().isRead()) {
                // A topic is read just before the commit, and a request can name too many to keep them in memory.
                Right kept =
                        right instanceof Right.OnTopic on ? new Right.OnTopic(on.action(), on.resource(), null) : right;
                call.granted().add(new GrantedRight(call, kept));
            }
        }
        return denial;
    }

    private @Nullable S3Exception judgeAndLog(RequestContext call, Right right) {
        S3Exception denial = authorizer.judge(call, right);
        if (audit != null) {
            audit.decided(call, right, denial == null);
        }
        return denial;
    }

    /** Returns an operation's response, or fails with AccessDenied if its main action has never been allowed. */
    public CompletableFuture<Response> release(CompletableFuture<Response> result) {
        return isAuthorized
                ? result
                : result.thenApply(response -> {
                    if (!isAuthorized) {
                        response.body().close();
                        throw neverAuthorized();
                    }
                    return response;
                });
    }

    private static S3Exception neverAuthorized() {
        return S3Exception.denied("The operation has not asked for its declared action.");
    }

    /** Passes the caller with its present keys and policies to a step. Fails if its credentials have been revoked. */
    <T> CompletableFuture<T> withCurrentCaller(RequestContext call, Function<Caller, CompletableFuture<T>> step) {
        Caller known = reloaded == null ? call.caller() : reloaded;
        long revision = call.metadata().revision();
        if (revision == callerRevision && revision != CachedTable.UNKNOWN_REVISION) {
            return step.apply(known);
        }
        return callers.findAgain(call.sender(), known, call.pace()).thenCompose(caller -> {
            reloaded = caller;
            callerRevision = revision;
            return step.apply(caller);
        });
    }

    /** Judges the rights on the source of a copy again, if that is in another bucket, and then runs a step. */
    <T> CompletableFuture<T> confirmSource(RequestContext call, Caller caller, Supplier<CompletableFuture<T>> step) {
        for (GrantedRight granted : call.granted()) {
            Bucket source = granted.call.found();
            if (source != null && !isSame(source, call.found())) {
                return call.metadata().buckets().findAgain(source).thenCompose(now -> {
                    judgeAgain(call, caller, now == null ? source : now, null);
                    return step.get();
                });
            }
        }
        return step.get();
    }

    /**
     * Checks that a commit may proceed: the main action has been granted, and all granted rights still hold.
     *
     * @param bucket the present state of the request's bucket; null if it has none
     * @param edited the present state of the version whose metadata the request changes; otherwise null
     * @throws S3Exception with the denial, or with SlowDown if the owner of the change would be another one
     */
    void confirm(RequestContext call, Caller caller, @Nullable Bucket bucket, @Nullable ObjectVersion edited) {
        boolean hasMainAction = false;
        for (GrantedRight granted : call.granted()) {
            hasMainAction |= declared.isSatisfiedBy(granted.right);
        }
        if (!hasMainAction) {
            throw neverAuthorized();
        }
        judgeAgain(call, caller, bucket, edited);
        S3Error.SLOW_DOWN.throwUnless(
                bucket == null || bucket.owner().equals(call.bucket().owner()),
                "The bucket's owner has changed during the request.");
        S3Error.SLOW_DOWN.throwUnless(
                Objects.equals(
                        caller.identity().account(), call.caller().identity().account()),
                "The user's account has changed during the request.");
    }

    /** Judges the rights in one bucket, or outside of buckets, again if their inputs have changed. */
    private void judgeAgain(
            RequestContext call, Caller caller, @Nullable Bucket bucket, @Nullable ObjectVersion edited) {
        for (GrantedRight granted : call.granted()) {
            RequestContext then = granted.call;
            ObjectVersion version = edited == null ? then.version() : edited;
            boolean isUnchanged = Objects.equals(caller, then.caller())
                    && Objects.equals(bucket, then.found())
                    && Objects.equals(version, then.version());
            if (!isUnchanged && isSame(bucket, then.found())) {
                S3Exception denial = judgeAndLog(then.with(caller, bucket, version), granted.right);
                if (denial != null) {
                    throw denial;
                }
            }
        }
    }

    private static boolean isSame(@Nullable Bucket one, @Nullable Bucket other) {
        return one == null ? other == null : other != null && one.id().equals(other.id());
    }
}
