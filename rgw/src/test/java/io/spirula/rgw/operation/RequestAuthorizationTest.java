package io.spirula.rgw.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.stream.ByteSource;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.rgw.auth.AuthType;
import io.spirula.rgw.auth.AuthenticatedRequest;
import io.spirula.rgw.iam.CallerResolver;
import io.spirula.rgw.message.BufferedBody;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.policy.EvaluationBudget;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.s3.object.PutObject;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.stream.UserThrottle;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Plays an operation that forgets to ask for its rights, on behalf of a caller who would get them. */
class RequestAuthorizationTest {
    private final S3Fixture s3 = new S3Fixture();

    private RequestContext upload() {
        s3.send("PUT", "/bucket");
        Request request = new Request("PUT", "/bucket/a", "", new Headers(), ByteSource.EMPTY, "192.0.2.1", false);
        AuthenticatedRequest sender =
                new AuthenticatedRequest("alice", "alice", null, AuthType.HEADER_V4, request, 0, new Headers());
        CallerResolver callers = new CallerResolver(s3.gateway.metadata(), s3.gateway.ids(), null);
        RequestAuthorization authorization = new RequestAuthorization(
                new Authorizer(), callers, s3.gateway.metadata().revision(), null);
        authorization.declare(DeclaredRights.afterLookup(Action.PUT_OBJECT, Action.GET_OBJECT));
        return new RequestContext(
                s3.gateway.metadata(),
                s3.gateway.storage(),
                s3.gateway.ids(),
                authorization,
                sender,
                callers.find(sender, callers.user("alice").join(), UserThrottle.NONE)
                        .join(),
                new BufferedBody(BufferedBody.newBudget(1 << 20, new ThrottleLedger(NettyReactor.SYSTEM_CLOCK))
                        .newAccount("")),
                new ResponseKeepAlive(s3.reactor),
                EvaluationBudget.ofRequest(),
                UserThrottle.NONE,
                new RequestTarget("", "bucket", Bytes.of("a"), null),
                s3.gateway.buckets().find("", "bucket").join(),
                null,
                new ArrayList<>());
    }

    private List<CompletableFuture<?>> effects(RequestContext call) {
        return List.of(
                new PutObject(s3.gateway.keys()).run(call),
                call.updateBucket(bucket -> bucket.withDocument("tagging", "")),
                call.users().replace(null, new User("carol", "Carol")),
                call.settings().replace("role", "r", null, "{}"),
                call.authorization().release(CompletableFuture.completedFuture(Response.of(200))));
    }

    @Test
    void anOperationNeitherCommitsNorAnswersUntilItsMainActionIsAllowed() {
        RequestContext call = upload();
        call.require(new Right.OnTarget(Action.GET_OBJECT));
        call.require(new Right.NotDenied(Action.PUT_OBJECT));

        assertThat(effects(call))
                .allSatisfy(effect -> assertThatThrownBy(effect::join).hasRootCauseMessage("Access denied."));

        call.require(new Right.OnTarget(Action.PUT_OBJECT));
        assertThat(effects(call)).allSatisfy(effect -> assertThat(effect).isCompleted());
    }

    @Test
    void anUndeclaredActionIsNeverGranted() {
        RequestContext call = upload();

        assertThatThrownBy(() -> call.require(new Right.OnTarget(Action.DELETE_OBJECT)))
                .hasMessage("s3:PutObject has not declared s3:DeleteObject");
    }
}
