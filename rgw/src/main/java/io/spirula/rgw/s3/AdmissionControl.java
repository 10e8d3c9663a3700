package io.spirula.rgw.s3;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.common.http.message.Response;
import io.spirula.common.store.LruMap;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.ByteSource;
import io.spirula.common.tenant.SharedBudget;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.rgw.auth.AuthenticatedRequest;
import io.spirula.rgw.iam.Caller;
import io.spirula.rgw.message.BufferedBody;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.notification.NotificationRule;
import io.spirula.rgw.operation.RequestTarget;
import io.spirula.rgw.policy.PolicyDocument;
import io.spirula.rgw.ratelimit.TransferQueue;
import io.spirula.rgw.ratelimit.UserLane;
import io.spirula.rgw.s3.bucket.DeleteObjects;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.MultipartUploads;
import io.spirula.rgw.storage.User;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Admits a request once its user's memory budget covers it and the user's {@link UserLane} runs it. All members of an
 * IAM account count as one user, and so do all anonymous requests from one address. Object data has a separate budget,
 * and waits in the user's {@link TransferQueue}.
 */
final class AdmissionControl {
    /** The maximum time that a request waits for memory. Shorter than the response timeout of the AWS SDKs. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(20);

    private static final int HEAP_PER_TRANSFERS = 16;

    /**
     * The most bytes of one user's running uploads, and of its downloads, however large the heap is. They keep a
     * reactor busy while the store takes tens of milliseconds. More would only wait in the store, with their buffers.
     */
    private static final long TRANSFERS_BYTES_MAX = 32 << 20;
    /**
     * The bytes of one user's running downloads from a local store. More would gain nothing, but exhaust the buffer
     * pool. A cluster needs more in flight to hide its latency.
     */
    private static final long LOCAL_DOWNLOADS_BYTES = 16 << 20;

    /**
     * The number of one user's running small uploads, which fill one write of an index shard. Further ones would only
     * conflict with each other, and be copied by each garbage collection.
     */
    private static final int SMALL_UPLOADS = 128;

    private static final int MAX_USERS = 10_000;
    private static final int REQUEST_BYTES = 56 << 10;
    private static final int SHORT_ANSWER_BYTES = 16 << 10;
    private static final int EVENT_BYTES = 16 << 10;
    private static final int COPY_BYTES = 2 << 20;
    private static final int DOCUMENT_BYTES = 4 << 20;
    private static final int LIST_ENTRY_BYTES = 8 << 10;
    private static final int LIST_ENTRIES = 1000;
    private static final int BYTES_PER_POLICY_CHAR = 40;
    private static final int BYTES_PER_PART = 512;
    private static final int SMALLEST_PART_BYTES = 5 << 20;

    /** The lane and the memory accounts of one user. */
    record UserQueueAndBudgets(
            UserLane lane,
            SharedBudget.Account running,
            SharedBudget.Account waiting,
            SharedBudget.Account spare,
            SharedBudget.Account documents,
            TransferQueue uploads,
            TransferQueue smallUploads,
            TransferQueue downloads) {}

    /**
     * The memory budgets for either authenticated or anonymous requests.
     *
     * @param spare a reserve for plain object requests, used when listings and XML documents have exhausted
     *     {@code running}
     */
    private record MemoryBudgets(SharedBudget running, SharedBudget waiting, SharedBudget spare) {
        MemoryBudgets(ThrottleLedger ledger, long runningBytes, long spareBytes) {
            this(
                    new SharedBudget("request memory", runningBytes, SharedBudget.Rule.PROPORTIONAL, ledger),
                    new SharedBudget("request memory", runningBytes / 2, SharedBudget.Rule.PROPORTIONAL, ledger),
                    new SharedBudget("request memory", spareBytes, SharedBudget.Rule.PROPORTIONAL, ledger));
        }
    }

    /** An admitted request, with its user's share, its memory reservation, and its place among the transfers. */
    record AdmittedRequest(
            UserQueueAndBudgets share,
            SharedBudget.Reservation lease,
            TransferQueue.Transfer transfer,
            boolean isDownload) {
        /** Returns a view of the request's body whose pieces arrive in the user's time slices. */
        ByteSource receive(ByteSource body) {
            return body.through(piece -> {
                transfer.waitsForClient(true);
                return share.lane.resume(piece.whenComplete((unused, ignored) -> transfer.waitsForClient(false)));
            });
        }

        /** Returns a response when the download of its object may start, or fails with SlowDown. */
        CompletableFuture<Response> queue(Response response) {
            if (!isDownload || isShort(response)) {
                return CompletableFuture.completedFuture(response);
            }
            return transfer.start(response.length()).thenApply(done -> response).whenComplete((ended, error) -> {
                if (error != null) {
                    response.body().close();
                }
            });
        }

        private void release() {
            lease.release();
            transfer.end();
        }

        /** Charges the memory of the caller's parsed policies to the request. Fails with SlowDown. */
        void count(Caller caller) {
            long bytes = 0;
            for (PolicyDocument policy : caller.requester().policies()) {
                bytes += (long) BYTES_PER_POLICY_CHAR * policy.text().length();
            }
            grow(bytes);
        }

        /**
         * Charges the memory of the bucket's configuration and of notification events to the request. Fails with
         * SlowDown.
         */
        void count(Request request, @Nullable Bucket bucket) {
            long bytes = 0;
            if (bucket != null) {
                for (String document : bucket.documents().values()) {
                    bytes += document.length();
                }
                if (!request.isRead()) {
                    long changes = request.query().has("delete") ? DeleteObjects.PARALLEL_KEYS : 1;
                    bytes += changes * EVENT_BYTES * NotificationRule.of(bucket).size();
                }
            }
            grow(bytes);
        }

        /** Charges the memory of the largest possible multipart part list to a download. Fails with SlowDown. */
        private Response count(Response response) {
            if (response.body() != ByteSource.EMPTY) {
                try {
                    grow(BYTES_PER_PART
                            * Math.min(MultipartUploads.MAX_PARTS, response.length() / SMALLEST_PART_BYTES));
                } catch (S3Exception refusal) {
                    response.body().close();
                    throw refusal;
                }
            }
            return response;
        }

        private void grow(long bytes) {
            if (bytes > SHORT_ANSWER_BYTES) {
                boolean isOnlyRequest = lease.account().used() == lease.amount();
                // Waiting requests fill the account to its limit, so those that run may exceed it a little.
                long overdraft = lease.account().budget().limit() / 4;
                if (!isOnlyRequest && !lease.account().admits(bytes - overdraft)) {
                    throw tooManyRequests();
                }
                lease.resize(lease.amount() + bytes);
            }
        }
    }

    private final Reactor reactor;
    private final Function<String, UserLane> lanes;
    private final SharedBudget uploads;
    private final SharedBudget smallUploads;
    private final SharedBudget downloads;
    private final SharedBudget documents;
    private final SharedBudget.Account anonymousDocuments;
    private final MemoryBudgets ofUsers;
    /** The budgets of anonymous requests. Separate, because one client can use any number of addresses. */
    private final MemoryBudgets ofAnonymous;

    private final Map<String, UserQueueAndBudgets> shares = new LruMap<>(MAX_USERS);

    AdmissionControl(Reactor reactor, ThrottleLedger ledger, long heapBytes, boolean hasLocalStore) {
        this.reactor = reactor;
        long transfersBytes = Math.min(heapBytes / HEAP_PER_TRANSFERS, TRANSFERS_BYTES_MAX);
        long downloadsBytes = hasLocalStore ? Math.min(transfersBytes, LOCAL_DOWNLOADS_BYTES) : transfersBytes;
        lanes = UserLane.factory(reactor, ledger);
        uploads = new SharedBudget("uploads", transfersBytes, SharedBudget.Rule.SEPARATE, ledger);
        smallUploads = new SharedBudget(
                "uploads", SMALL_UPLOADS * (long) SHORT_ANSWER_BYTES, SharedBudget.Rule.SEPARATE, ledger);
        downloads = new SharedBudget("downloads", downloadsBytes, SharedBudget.Rule.SEPARATE, ledger);
        documents = BufferedBody.newBudget(heapBytes, ledger);
        anonymousDocuments = documents.newAccount("anonymous");
        ofUsers = new MemoryBudgets(ledger, heapBytes / 4, 0);
        ofAnonymous = new MemoryBudgets(ledger, heapBytes / 8, heapBytes / 64);
    }

    /**
     * Runs a request once it is admitted, or fails with SlowDown. Its memory stays reserved until the response body has
     * been read or closed.
     *
     * @param signer the request's own copy of its user, which it holds also while it waits
     */
    CompletableFuture<Response> run(
            String user,
            @Nullable User signer,
            AuthenticatedRequest sender,
            RequestTarget target,
            Function<AdmittedRequest, CompletableFuture<Response>> work) {
        MemoryBudgets pool = sender.user() == null ? ofAnonymous : ofUsers;
        UserQueueAndBudgets share = shares.computeIfAbsent(
                user,
                x -> new UserQueueAndBudgets(
                        lanes.apply(user),
                        pool.running.newAccount(user),
                        pool.waiting.newAccount(user),
                        pool.spare.newAccount(user),
                        sender.user() == null ? anonymousDocuments : documents.newAccount(user),
                        new TransferQueue(reactor, uploads.newAccount(user)),
                        new TransferQueue(reactor, smallUploads.newAccount(user)),
                        new TransferQueue(reactor, downloads.newAccount(user))));
        if (sender.user() != null || !target.isService()) { // A proxy's health checks are not contention.
            share.lane.compete();
        }
        long workBytes = estimate(sender, target);
        return reserve(share, sender.request().headBytes() + bytes(signer), workBytes)
                .thenCompose(lease -> runReserved(share, lease, sender, workBytes > 0, work));
    }

    /** Runs a request whose memory is reserved. An upload first waits for its turn among the user's uploads. */
    private CompletableFuture<Response> runReserved(
            UserQueueAndBudgets share,
            SharedBudget.Reservation lease,
            AuthenticatedRequest sender,
            boolean isDocument,
            Function<AdmittedRequest, CompletableFuture<Response>> work) {
        boolean isRead = sender.request().isRead();
        boolean isLong = isLongUpload(sender);
        TransferQueue.Transfer transfer =
                (isRead ? share.downloads : isLong ? share.uploads : share.smallUploads).newTransfer();
        AdmittedRequest ticket = new AdmittedRequest(share, lease, transfer, isRead && !isDocument);
        Supplier<CompletableFuture<Response>> execute =
                () -> share.lane.run(() -> work.apply(ticket).thenApply(ticket::count));
        CompletableFuture<Response> answer = !isDocument
                        && (isLong || sender.request().method().equals("PUT"))
                ? transfer.start(isLong ? sender.length() : SHORT_ANSWER_BYTES).thenCompose(unused -> execute.get())
                : execute.get();
        return answer.exceptionallyCompose(error -> {
                    transfer.end();
                    return delay(share, error);
                })
                .whenComplete((ignored, error) -> {
                    if (error != null) {
                        ticket.release();
                    }
                })
                .thenApply(response -> hold(response, ticket, isDocument));
    }

    private static boolean isLongUpload(AuthenticatedRequest sender) {
        return sender.length() < 0
                ? sender.request().method().equals("PUT")
                : sender.length() > SHORT_ANSWER_BYTES && !sender.request().isRead();
    }

    private static boolean isShort(Response response) {
        return response.body() == ByteSource.EMPTY || response.length() >= 0 && response.length() <= SHORT_ANSWER_BYTES;
    }

    private static long bytes(@Nullable User user) {
        long chars = 0;
        if (user != null) {
            for (String setting : user.settings().values()) {
                chars += setting.length();
            }
        }
        return Character.BYTES * chars;
    }

    private CompletableFuture<SharedBudget.Reservation> reserve(
            UserQueueAndBudgets share, long headBytes, long workBytes) {
        long bytes = REQUEST_BYTES + headBytes + workBytes;
        if (share.running.fits(bytes)) {
            return CompletableFuture.completedFuture(share.running.reserve(bytes));
        }
        if (workBytes == 0 && share.spare.fits(bytes)) {
            return CompletableFuture.completedFuture(share.spare.reserve(bytes));
        }
        if (!share.waiting.admits(headBytes)) {
            throw tooManyRequests();
        }
        SharedBudget.Reservation head = share.waiting.reserve(headBytes);
        return share.running.await(bytes, reactor, MAX_WAIT).thenApply(granted -> {
            head.release();
            return granted.orElseThrow(AdmissionControl::tooManyRequests);
        });
    }

    private static S3Exception tooManyRequests() {
        return S3Error.SLOW_DOWN.exception("Too many of your requests are in progress.");
    }

    /** Delays a SlowDown error by one second while users compete, because a client may retry immediately. */
    private CompletableFuture<Response> delay(UserQueueAndBudgets share, Throwable error) {
        return share.lane.isContended()
                        && Futures.cause(error) instanceof S3Exception refusal
                        && refusal.error() == S3Error.SLOW_DOWN
                ? share.lane
                        .resume(AsyncLoop.pause(reactor, Duration.ofSeconds(1)))
                        .thenCompose(x -> CompletableFuture.failedFuture(error))
                : CompletableFuture.failedFuture(error);
    }

    /**
     * Estimates the bytes of memory that a request needs for XML documents, listings or a copy. Returns 0 for a plain
     * read or upload of an object.
     */
    private static long estimate(AuthenticatedRequest sender, RequestTarget target) {
        Request request = sender.request();
        String subresource = Routes.subresource(request.query());
        if (!target.key().isEmpty()
                && (subresource.isEmpty()
                        || subresource.equals("uploadId") && request.method().equals("PUT"))) {
            return !request.isRead() && request.headers().has("x-amz-copy-source") ? COPY_BYTES : 0;
        }
        if (request.isRead()) {
            String max =
                    target.isBucket() && subresource.isEmpty() ? request.query().get("max-keys", "") : "";
            return (long) LIST_ENTRY_BYTES * (max.matches("[0-9]{1,3}") ? Integer.parseInt(max) + 1 : LIST_ENTRIES);
        }
        return DOCUMENT_BYTES + 3L * Math.clamp(sender.length(), 0, DOCUMENT_BYTES);
    }

    private static Response hold(Response response, AdmittedRequest ticket, boolean isDocument) {
        ByteSource body = response.body();
        if (isShort(response)) {
            ticket.release();
            return response;
        }
        if (isDocument && response.length() > 0) {
            ticket.lease.resize(REQUEST_BYTES + 2 * response.length()); // Its array has grown by doubling.
        }
        ByteSource held = new ByteSource() {
            @Override
            public CompletableFuture<Bytes> next() {
                ticket.transfer.waitsForClient(false);
                return body.next().whenComplete((piece, error) -> {
                    ticket.transfer.waitsForClient(true);
                    if (error != null || piece.isEmpty()) {
                        ticket.release();
                    }
                });
            }

            @Override
            public void close() {
                if (response.length() < 0) { // A keep-alive response: its operation continues until the body ends.
                    Futures.whenDone(
                            AsyncLoop.whileTrue(() -> next().thenApply(piece -> !piece.isEmpty())),
                            (x, error) -> body.close());
                } else {
                    ticket.release();
                    body.close();
                }
            }
        };
        return new Response(response.status(), response.headers(), held, response.length());
    }
}
