package io.spirula.rgw.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.rgw.notification.EndpointCheck;
import io.spirula.rgw.operation.Authorizer;
import io.spirula.rgw.operation.GatewayApi;
import io.spirula.rgw.s3.logging.AccessLog;
import io.spirula.rgw.s3.logging.LogObjectWriter;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import io.spirula.rgw.xml.XmlElement;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Sends the request of every route with limited keys. A new route is closed to them unless it is listed here. */
class RouteAccessTest {
    private static final Set<String> WRITES = Set.of(
            "bucket PUT",
            "object PUT",
            "object PUT tagging",
            "object PUT retention",
            "object PUT legal-hold",
            "object POST restore",
            "object POST uploads",
            "object PUT uploadId",
            "object POST uploadId");
    private static final Set<String> DELETIONS = Set.of(
            "bucket DELETE", "bucket POST delete", "object DELETE", "object DELETE tagging", "object DELETE uploadId");

    /** The documents that are read before the sender's rights are checked. */
    private static final Map<String, String> BODIES = Map.of(
            "object PUT tagging",
            "<Tagging><TagSet/></Tagging>",
            "object PUT retention",
            "<Retention/>",
            "object PUT legal-hold",
            "<LegalHold><Status>ON</Status></LegalHold>");

    static Set<String> routes() {
        GatewayStorageLayer gateway = new S3Fixture().gateway;
        var log = new AccessLog(new LogObjectWriter(
                gateway.metadata(),
                gateway.storage(),
                gateway.keys(),
                gateway.ids(),
                gateway.background(),
                new Authorizer()));
        return new Routes(gateway, Runnable::run, GatewayApi.ALL, S3Fixture.WEB_IDENTITY, EndpointCheck.NONE, log)
                .all()
                .keySet();
    }

    /** Returns a gateway in which alice has a subuser with the key sub. */
    private static S3Fixture gateway(String access) {
        S3Fixture s3 = new S3Fixture();
        s3.gateway
                .users()
                .update("alice", user -> user.withKey(new User.AccessKey("sub", "secret-of-sub", "s", true)))
                .join();
        set(s3, UserSettingNames.SUBUSER + "s", access);
        return s3;
    }

    private static void set(S3Fixture s3, String name, String value) {
        s3.gateway
                .users()
                .update("alice", user -> user.withSetting(name, value))
                .join();
    }

    private static boolean allows(String route, String key, String access, String mask) {
        S3Fixture s3 = gateway(access);
        s3.send("PUT", "/bucket");
        s3.send("PUT", "/bucket/a");
        String upload = s3.send("POST", "/bucket/a?uploads")
                .xml("InitiateMultipartUploadResult")
                .required("UploadId");
        set(s3, UserSettingNames.OPERATIONS, mask);
        String[] words = (route + " ").split(" ", -1);
        String path = words[0].equals("service") ? "/" : words[0].equals("bucket") ? "/bucket" : "/bucket/a";
        String query = words[2].replaceAll("[+]?copy", "").replace("uploadId", "partNumber=1&uploadId=" + upload);
        String[] headers = route.endsWith("copy") ? new String[] {"x-amz-copy-source", "bucket/a"} : new String[0];
        return s3.sendAs(key, words[1], path + "?" + query, BODIES.getOrDefault(route, ""), headers)
                        .status()
                != 403;
    }

    @ParameterizedTest
    @MethodSource("routes")
    void aKeyNeedsTheRightsForAllThatARouteDoes(String route) {
        boolean reads = route.contains("GET") || route.contains("HEAD");
        boolean copies = route.endsWith("copy");
        boolean deletes = DELETIONS.contains(route);
        boolean changes = WRITES.contains(route) || deletes;
        assertThat(allows(route, "", "", "*")).isEqualTo(route.matches("service (GET|HEAD)"));
        assertThat(allows(route, "bob", "", "*")).isEqualTo(route.startsWith("service") || route.equals("bucket PUT"));
        assertThat(allows(route, "sub", "", "*")).isFalse();
        assertThat(allows(route, "sub", "read", "*")).isEqualTo(reads);
        assertThat(allows(route, "sub", "write", "*")).isEqualTo(changes);
        assertThat(allows(route, "sub", "read-write", "*")).isEqualTo(reads || changes || copies);
        assertThat(allows(route, "sub", "full-control", "*")).isTrue();
        assertThat(allows(route, "alice", "", "read")).isEqualTo(reads);
        assertThat(allows(route, "alice", "", "delete")).isEqualTo(deletes);
        assertThat(allows(route, "alice", "", "write")).isEqualTo(!reads && !deletes && !copies);
    }

    @ParameterizedTest
    @CsvSource({"read, 403", "read-write, 403", "full-control, 200"})
    void theAdministrationNeedsFullControl(String access, int status) {
        S3Fixture s3 = gateway(access);
        set(s3, UserSettingNames.CAPABILITY + "users", "*");
        assertThat(s3.sendAs("sub", "GET", "/admin/user?uid=bob", "").status()).isEqualTo(status);
    }

    @Test
    void aSessionHasThePresentAccessOfItsSubuser() {
        S3Fixture s3 = gateway("full-control");
        XmlElement keys = s3.sendAs("sub", "POST", "/", "Action=GetSessionToken")
                .xml("GetSessionTokenResponse")
                .path("GetSessionTokenResult")
                .path("Credentials");
        String key = keys.required("AccessKeyId");
        s3.secrets.put(key, keys.required("SecretAccessKey"));
        String[] token = {"x-amz-security-token", keys.required("SessionToken")};
        assertThat(s3.sendAs(key, "PUT", "/one", "", token).status()).isEqualTo(200);
        set(s3, UserSettingNames.SUBUSER + "s", "read");
        assertThat(s3.sendAs(key, "PUT", "/two", "", token).status()).isEqualTo(403);
    }
}
