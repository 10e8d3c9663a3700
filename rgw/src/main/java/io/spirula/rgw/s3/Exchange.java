package io.spirula.rgw.s3;

import static java.util.Objects.requireNonNull;

import io.spirula.rgw.auth.AuthenticatedRequest;
import io.spirula.rgw.iam.Caller;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.RequestTarget;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.store.CachedTable;
import org.jspecify.annotations.Nullable;

/** One request on its way through a {@link Pipeline}. Each stage adds its result, which only later stages can read. */
final class Exchange {
    final Request request;
    final RequestUsageMeter meter;

    /** The user who has signed the request; null if it is anonymous. */
    @Nullable
    User signer;

    /** The revision of the gateway's metadata from before {@link #signer} was read. */
    long signerRevision = CachedTable.UNKNOWN_REVISION;

    private @Nullable RequestTarget target;
    private @Nullable AuthenticatedRequest sender;
    private AdmissionControl.@Nullable AdmittedRequest ticket;
    private @Nullable Caller caller;
    private @Nullable Route route;
    private @Nullable RequestContext call;

    Exchange(Request request, RequestUsageMeter meter) {
        this.request = request;
        this.meter = meter;
    }

    RequestTarget target() {
        return requireNonNull(target);
    }

    AuthenticatedRequest sender() {
        return requireNonNull(sender);
    }

    AdmissionControl.AdmittedRequest ticket() {
        return requireNonNull(ticket);
    }

    Caller caller() {
        return requireNonNull(caller);
    }

    Route route() {
        return requireNonNull(route);
    }

    RequestContext call() {
        return requireNonNull(call);
    }

    Exchange with(RequestTarget result) {
        target = result;
        return this;
    }

    Exchange with(AuthenticatedRequest result) {
        sender = result;
        return this;
    }

    Exchange with(AdmissionControl.AdmittedRequest result) {
        ticket = result;
        return this;
    }

    Exchange with(Caller result) {
        caller = result;
        return this;
    }

    Exchange with(Route result) {
        route = result;
        return this;
    }

    Exchange with(RequestContext result) {
        call = result;
        return this;
    }
}
