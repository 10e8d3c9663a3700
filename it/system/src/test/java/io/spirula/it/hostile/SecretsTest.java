package io.spirula.it.hostile;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.spirula.common.admin.http.ServerCertificate;
import io.spirula.common.auth.CryptoKey;
import io.spirula.common.aws.Hmac;
import io.spirula.common.config.CephConf;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.it.interop.Await;
import io.spirula.it.interop.Shell;
import io.spirula.it.interop.VstartCluster;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.librados.Rados;
import io.spirula.testing.rados.FreePorts;
import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Gives marker secrets to real daemons at their highest debug levels, in accepted, denied and malformed requests and
 * starts. No log, report or output may contain one, and only the owner may read the files that do.
 */
@SystemTest
@Tag(Tier.CI)
class SecretsTest {
    /** The start of each secret that the test may choose freely. The rest says where it was planted. */
    private static final String MARKER = "s3cr3t";

    private static final List<String> DAEMONS = List.of("mon.a", "osd.0", "mds.a", "client.rgw");
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Random random = new Random(1);
    private final List<String> secrets = new ArrayList<>(List.of(MARKER));
    private final Map<String, String> outputs = new TreeMap<>();
    private final int s3Port = FreePorts.row(2);
    private final int dashboardPort = s3Port + 1;

    @TempDir
    Path scratch;

    @Test
    void secretsAreOnlyInPrivateFiles() throws Exception {
        String options =
                Stream.of("auth", "bluestore", "mds", "mgr", "mon", "monc", "ms", "objclass", "osd", "paxos", "rgw")
                                .map(subsystem -> " --debug_" + subsystem + "=30")
                                .collect(Collectors.joining())
                        + " --rgw_crypt_require_ssl=false --rgw_notification_allowed_networks=127.0.0.0/8"
                        + " --rgw_trust_forwarded_https=true"
                        + " --rgw_crypt_s3_kms_encryption_keys=master=" + aesKey("kms");
        try (VstartCluster cluster =
                        VstartCluster.startWith(options, "--osds", "1", "--mds", "1", "--rgw", "" + s3Port);
                Rados admin = Rados.builder().conf(cluster.conf()).connect();
                HttpClient http = HttpClient.newHttpClient()) {
            sendCommands(cluster, admin);
            useGateway(cluster, http);
            useDashboard(admin, http);
            failToStart(cluster);
            collectReports(cluster, admin);
            cluster.kill(DAEMONS.toArray(String[]::new));
            assertThat(leaks(cluster.directory())).isEmpty();
        }
    }

    private String secret(String value) {
        assertThat(value).hasSizeGreaterThan(15);
        secrets.add(value);
        return value;
    }

    private String cephxKey() {
        return secret(CryptoKey.generate(random, Instant.EPOCH).toBase64());
    }

    private String aesKey(String place) {
        return secret(Base64.getEncoder()
                .encodeToString(Bytes.of("%-32s".formatted(MARKER + place)).toArray()));
    }

    /** Expands the notation of this test: single quotes for double ones, and {@code @} for the marker. */
    private static String marked(String text) {
        return text.replace('\'', '"').replace("@", MARKER);
    }

    private static String set(String who, String name, Object value) {
        return marked("{'prefix':'config set','who':'%s','name':'%s','value':'%s'}".formatted(who, name, value));
    }

    private void sendCommands(VstartCluster cluster, Rados admin) {
        admin.monCommand(set("mon", "mon_op_history_size", 2000)).orThrow();
        admin.monCommand(set("mgr", "mgr/dashboard/server_addr", "127.0.0.1")).orThrow();
        admin.monCommand(set("mgr", "mgr/dashboard/server_port", dashboardPort)).orThrow();
        admin.monCommand(set("mgr", "mgr/dashboard/ssl", false)).orThrow();
        admin.monCommand(marked("{'prefix':'mgr module enable','module':'dashboard'}"))
                .orThrow();
        String key = cephxKey();
        admin.monCommand(
                        marked("{'prefix':'auth import'}"),
                        Bytes.of("[client.reader]\nkey = " + key + "\ncaps mon = allow r\n"))
                .orThrow();
        try (Rados reader = Rados.builder()
                .conf(cluster.conf())
                .name("client.reader")
                .key(key)
                .connect()) {
            for (String command : List.of(
                    marked("{'prefix':'config-key set','key':'a','val':'@value'}"),
                    marked("{'prefix':'config-key put','key':'rbd/mirror/peer/1/a','val':'" + cephxKey() + "'}"),
                    set("osd", "rgw_crypt_s3_kms_encryption_keys", "@option"))) {
                assertThat(reader.monCommand(command).code()).isNegative();
                admin.monCommand(command).orThrow();
            }
            sendOtherCommands(reader);
            sendOtherCommands(admin);
        }
    }

    private void sendOtherCommands(Rados client) {
        String commands = """
                {'prefix':'config-key set','key':'a','val':'@unfinished
                {'prefix':'config-key set','key':1,'val':['@type']}
                {'prefix':'config-key sett','key':'a','val':'@misspelled'}
                {'prefix':'config-key get','key':'a','val':'@undeclared'}
                {'prefix':'config-key set a @prefix'}
                {'prefix':'config set','who':'osd','name':'no_such_password','value':'@unknown'}
                {'prefix':'config set','var':'rgw_crypt_s3_kms_encryption_keys','val':['@daemon']}
                {'prefix':'injectargs','injected_args':['--rgw_crypt_s3_kms_encryption_keys=@injected']}
                {'prefix':'tell','target':'osd.0','args':['injectargs','--key=@told']}
                {'prefix':'influx config-set','key':'password','value':'@module'}
                {'prefix':'fs snapshot mirror peer_bootstrap import','fs_name':'a','token':'@bootstrap'}
                {'prefix':'dashboard ac-user-create','username':'a','password':'@argument'}
                """;
        marked(commands).lines().forEach(command -> {
            client.monCommand(command);
            client.mgrCommand(command, Bytes.EMPTY);
            client.osdCommand(0, command, Bytes.EMPTY);
        });
        for (String file :
                List.of("[client.a]\nkey = @invalid", "[client.a]\nkey @line", "[client.a]\nkey = '@quote")) {
            client.monCommand(marked("{'prefix':'auth import'}"), Bytes.of(marked(file)));
            client.monCommand(marked("{'prefix':'config assimilate-conf'}"), Bytes.of(marked(file)));
        }
        String keys = "{'cephx_secret':'%s','cephx_lockbox_secret':'%s','dmcrypt_key':'@dmcrypt'}"
                .formatted(cephxKey(), cephxKey());
        client.monCommand(
                marked("{'prefix':'osd new','uuid':'11111111-1111-1111-1111-111111111111'}"), Bytes.of(marked(keys)));
    }

    private void useDashboard(Rados admin, HttpClient http) throws Exception {
        admin.mgrCommand(
                        marked("{'prefix':'dashboard ac-user-create','username':'ann','rolename':'administrator'}"),
                        Bytes.of(marked("@-Of-Login")))
                .orThrow();
        Await.that(
                "the dashboard",
                () -> admin.monCommand(marked("{'prefix':'mgr services'}"))
                        .output()
                        .utf8(),
                services -> services.contains(":" + dashboardPort));
        String api = "http://127.0.0.1:" + dashboardPort + "/api/";
        String token =
                secret(JSON.readTree(post(http, api + "auth", "@token", "{'username':'ann','password':'@-Of-Login'}"))
                        .path("token")
                        .asText());
        post(http, api + "auth", "@token", "{'username':'@swapped','password':'@wrong'}");
        post(http, api + "auth", "@token", "{'username':'ann','password':@unquoted}");
        post(http, api + "user", "@token", "{'username':'bea','password':'@denied'}");
        post(http, api + "user", token, "{'username':'bea','password':'@-Of-Another','roles':['read-only']}");
        post(http, api + "auth/check?token=" + token, token, "{}");
        post(http, api + "auth/logout", token, "{}");
        String key = ServerCertificate.selfSigned("a", List.of(), Instant.EPOCH, BigInteger.ONE)
                .key();
        secret(key.lines().toList().get(2));
        admin.mgrCommand(marked("{'prefix':'dashboard set-ssl-certificate-key'}"), Bytes.of(key))
                .orThrow();
    }

    private static String post(HttpClient http, String url, String token, String json) throws Exception {
        return http.send(
                        HttpRequest.newBuilder(URI.create(url))
                                .timeout(Duration.ofMinutes(1))
                                .headers("Content-Type", "application/json", "Authorization", "Bearer " + marked(token))
                                .POST(HttpRequest.BodyPublishers.ofString(marked(json)))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private void useGateway(VstartCluster cluster, HttpClient http) throws Exception {
        CephConf conf = CephConf.load(cluster.conf());
        S3User user = new S3User(
                http,
                s3Port,
                requireNonNull(conf.raw("client.rgw", "vstart access key")),
                secret(requireNonNull(conf.raw("client.rgw", "vstart secret key"))),
                secrets);
        user.send(200, "PUT /bucket", "");
        String topic = element(
                "TopicArn",
                user.send(
                        200,
                        "POST /",
                        "Action=CreateTopic&Name=a&Attributes.entry.1.key=push-endpoint&Attributes.entry.1.value="
                                + UriEncoding.encode(
                                        "https://ann:" + MARKER + "endpoint@127.0.0.1:1/" + MARKER + "path")));
        user.send(
                200,
                "PUT /bucket?notification",
                "<NotificationConfiguration><TopicConfiguration><Id>a</Id><Topic>" + topic
                        + "</Topic><Event>s3:ObjectCreated:*</Event></TopicConfiguration></NotificationConfiguration>");
        String sse = "x-amz-server-side-encryption";
        String key = aesKey("customer");
        String md5 = Base64.getEncoder()
                .encodeToString(MessageDigest.getInstance("MD5")
                        .digest(Base64.getDecoder().decode(key)));
        String[] customer = {
            sse + "-customer-algorithm:AES256", sse + "-customer-key:" + key, sse + "-customer-key-md5:" + md5
        };
        user.send(200, "PUT /bucket/a", "data", customer);
        user.send(400, "GET /bucket/a", "", customer[0], sse + marked("-customer-key:@short"), customer[2]);
        user.send(200, "PUT /bucket/b", "data", sse + ":aws:kms", sse + "-aws-kms-key-id:master");
        String keys = user.send(200, "POST /", "Action=GetSessionToken");
        String token = "x-amz-security-token:" + secret(element("SessionToken", keys));
        S3User session = new S3User(
                http, s3Port, element("AccessKeyId", keys), secret(element("SecretAccessKey", keys)), secrets);
        session.send(200, "GET /bucket?location", "", token);
        session.send(400, "GET /bucket?location", "", marked("x-amz-security-token:@session"));
        new S3User(http, s3Port, session.id, "wrong", secrets).send(403, "GET /bucket?location", "", token);
        post(http, marked("http://127.0.0.1:" + s3Port + "/admin/user?uid=a&secret-key=@query"), "@header", "");
    }

    private static String element(String name, String xml) {
        return xml.split("</?" + name + ">", -1)[1];
    }

    /** Sends requests with presigned URLs, and adds their signatures to the secrets. */
    private record S3User(HttpClient http, int port, String id, String key, List<String> secrets) {
        String send(int status, String line, String body, String... sortedHeaders) throws Exception {
            String[] words = line.split(" ", 2);
            long expires = Instant.now().plusSeconds(600).getEpochSecond();
            String headers =
                    Stream.of(sortedHeaders).map(header -> header + "\n").collect(Collectors.joining());
            String signature = Base64.getEncoder()
                    .encodeToString(Hmac.sha1(key, words[0] + "\n\n\n" + expires + "\n" + headers + words[1]));
            Collections.addAll(secrets, signature, UriEncoding.encode(signature));
            String url = "http://127.0.0.1:%d%s%sAWSAccessKeyId=%s&Expires=%d&Signature=%s"
                    .formatted(
                            port, words[1], line.contains("?") ? "&" : "?", id, expires, UriEncoding.encode(signature));
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(line.equals("POST /") ? formUrl() : url))
                    .header("x-forwarded-proto", "https")
                    .timeout(Duration.ofMinutes(1))
                    .method(words[0], HttpRequest.BodyPublishers.ofString(body));
            Stream.of(sortedHeaders).forEach(header -> request.headers(header.split(":", 2)));
            HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode())
                    .as("%s: %s", line, response.body())
                    .isEqualTo(status);
            return response.body();
        }

        /** Returns a URL for {@code POST /} with a signature of version 4, which STS needs. */
        private String formUrl() {
            String time = Instant.now().toString().replaceAll("[-:]|\\.\\d+", "");
            String scope = time.substring(0, 8) + "/default/s3/aws4_request";
            String query = "X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Credential=" + UriEncoding.encode(id + "/" + scope)
                    + "&X-Amz-Date=" + time + "&X-Amz-Expires=600&X-Amz-SignedHeaders=host";
            String hash = Hmac.hash("POST\n/\n" + query + "\nhost:127.0.0.1:" + port + "\n\nhost\nUNSIGNED-PAYLOAD");
            byte[] derived = Bytes.of("AWS4" + key).toArray();
            for (String part : scope.split("/", -1)) {
                derived = Hmac.sha256(derived, part);
            }
            String signature = Hmac.hex(Hmac.sha256(derived, String.join("\n", "AWS4-HMAC-SHA256", time, scope, hash)));
            secrets.add(signature);
            return "http://127.0.0.1:" + port + "/?" + query + "&X-Amz-Signature=" + signature;
        }
    }

    private void failToStart(VstartCluster cluster) throws IOException {
        Files.writeString(scratch.resolve("conf"), marked("[global]\nkey = '@conf\n"));
        Files.writeString(scratch.resolve("keyring"), marked("[mds.z]\nkey = @keyring\n"));
        for (String start : List.of(
                "ceph-mon -i z --kye @word",
                "ceph-osd -i 9 -c DIR/conf",
                "ceph-mds -i z -k DIR/keyring",
                "ceph-mds -i z --key @key",
                "radosgw --secret=@inline",
                "radosgw --standalone DIR/s3 --access-key a --secret-key @s3"
                        + " --rgw_crypt_s3_kms_encryption_keys a=@!")) {
            String[] words = Stream.of(marked(start).split(" ", -1))
                    .map(word -> word.replace("DIR", scratch.toString()))
                    .toArray(String[]::new);
            words[0] = VstartCluster.BIN.resolve(words[0]).toString();
            Shell.Result result = cluster.shell().run(words);
            assertThat(result.code()).as("%s", result).isEqualTo(1);
            outputs.put(start, result.out() + result.err());
        }
    }

    private void collectReports(VstartCluster cluster, Rados admin) throws IOException {
        JSON.readTree(admin.monCommand(marked("{'prefix':'auth ls','format':'json'}"))
                        .orThrow()
                        .output()
                        .utf8())
                .findValuesAsText("key")
                .forEach(this::secret);
        for (String command :
                List.of("{'prefix':'log last','num':10000,'level':'debug','channel':'*'}", "{'prefix':'report'}")) {
            outputs.put(
                    command,
                    admin.monCommand(marked(command)).orThrow().output().utf8());
        }
        outputs.put(
                "crashes",
                admin.mgrCommand(marked("{'prefix':'crash ls','format':'json'}"), Bytes.EMPTY)
                        .orThrow()
                        .output()
                        .utf8());
        for (String daemon : List.of("mon.a", "osd.0")) {
            try (SocketChannel socket = SocketChannel.open(
                    UnixDomainSocketAddress.of(cluster.directory().resolve("run/" + daemon + ".asok")))) {
                socket.write(Bytes.of("dump_historic_ops\n").asReadOnlyBuffer());
                outputs.put(
                        "ops of " + daemon,
                        new String(Channels.newInputStream(socket).readAllBytes(), ISO_8859_1));
            }
        }
        assertThat(outputs.get("ops of mon.a")).contains("config-key set");
        for (String daemon : DAEMONS) {
            outputs.put(
                    "command line of " + daemon, Files.readString(Path.of("/proc", cluster.pid(daemon), "cmdline")));
        }
    }

    private List<String> leaks(Path root) throws IOException {
        List<String> leaks = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (file.startsWith(root.resolve("log")) || !isPrivate(file, root)) {
                    outputs.put(root.relativize(file).toString(), Files.readString(file, ISO_8859_1));
                }
            }
        }
        assertThat(outputs.get("log/mon.a.log")).contains("access denied");
        outputs.forEach((place, text) -> text.lines()
                .filter(line -> secrets.stream().anyMatch(line::contains))
                .forEach(line -> leaks.add(place + ": " + line.strip() + "\n")));
        return leaks;
    }

    /** Returns whether the file, or a directory between it and the root, excludes all but its owner. */
    private static boolean isPrivate(Path file, Path root) throws IOException {
        return !file.equals(root)
                && (PosixFilePermissions.toString(Files.getPosixFilePermissions(file))
                                .endsWith("------")
                        || isPrivate(requireNonNull(file.getParent()), root));
    }
}
