package io.spirula.rgw.console;

import io.spirula.common.admin.http.HttpServerRequest;
import io.spirula.common.aws.AwsCredentials;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.client.HttpOidcTransport;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.common.oidc.AuthorizationCodeFlow;
import io.spirula.common.oidc.OidcClientSettings;
import io.spirula.common.oidc.OidcException;
import io.spirula.common.oidc.OidcTransport;
import io.spirula.console.OidcLogin;
import io.spirula.rgw.xml.XmlElement;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Opens a console's sessions after single sign-on, with credentials from AssumeRoleWithWebIdentity. */
public final class WebIdentitySessions implements OidcLogin.Sessions {
    private static final String ACTION = "AssumeRoleWithWebIdentity";

    private final GatewayConsole console;
    private final ConsoleSettings settings;
    private final OidcTransport toGateway = new HttpOidcTransport();

    public WebIdentitySessions(GatewayConsole console, ConsoleSettings settings) {
        this.console = console;
        this.settings = settings;
    }

    @Override
    public @Nullable OidcClientSettings provider() {
        return settings.service().webIdentity().operator();
    }

    @Override
    public boolean isSecure(HttpServerRequest request) {
        return settings.original(request).secure();
    }

    @Override
    public String open(HttpServerRequest request, OidcClientSettings provider, AuthorizationCodeFlow.Login login) {
        Map<String, String> headers = Map.of(
                ConsoleEntrance.SECRET_HEADER,
                settings.entranceSecret(),
                "x-forwarded-for",
                settings.original(request).peer());
        String form = "Action=%s&DurationSeconds=%s&WebIdentityToken=%s"
                .formatted(ACTION, ConsoleSessions.LIFETIME.toSeconds(), UriEncoding.encode(login.idToken()));
        OidcTransport.Reply reply =
                toGateway.send(settings.entrance(), headers, form).join();
        if (reply.status() != 200) {
            String reason = reply.body().contains("<ErrorResponse>")
                    ? XmlElement.parse(Bytes.of(reply.body()), "ErrorResponse")
                            .path("Error")
                            .required("Message")
                    : "Its status is " + reply.status() + ".";
            throw OidcException.invalid("STS refuses " + login.claims().displayName() + ". " + reason);
        }
        XmlElement result =
                XmlElement.parse(Bytes.of(reply.body()), ACTION + "Response").path(ACTION + "Result");
        XmlElement keys = result.path("Credentials");
        return console.openSession(
                request,
                result.path("AssumedRoleUser").required("AssumedRoleId"),
                null,
                new AwsCredentials(
                        keys.required("AccessKeyId"), keys.required("SecretAccessKey"), keys.required("SessionToken")),
                Instant.parse(keys.required("Expiration")));
    }
}
