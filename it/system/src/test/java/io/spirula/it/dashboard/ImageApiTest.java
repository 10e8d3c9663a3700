package io.spirula.it.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.it.interop.Await;
import io.spirula.it.support.Tier;
import io.spirula.librados.IoCtx;
import io.spirula.librados.WriteOperation;
import io.spirula.rbd.Image;
import io.spirula.rbd.Rbd;
import io.spirula.simulator.MonCommandJson;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Manages rbd images through the management API. */
@Tag(Tier.CI)
class ImageApiTest {
    private static ManagedCluster cluster;
    private static String token;

    @BeforeAll
    static void start() {
        cluster = ManagedCluster.start(1);
        token = cluster.logIn(ManagedCluster.ADMIN);
        String pool = "{'pg_num':1,'application_metadata':['rbd'],'pool_type':";
        send("POST", "pool", pool + "'replicated','pool':'disks'}", 201);
        send("POST", "pool", pool + "'replicated','pool':'snapped'}", 201);
        send("POST", "command", "{'prefix':'osd pool mksnap','pool':'snapped','snap':'s'}", 200);
        send("POST", "erasure_code_profile", "{'name':'small','k':'2','m':'1','crush-failure-domain':'osd'}", 201);
        send(
                "POST",
                "pool",
                pool + "'erasure','pool':'ec','erasure_code_profile':'small','flags':['ec_overwrites']}",
                201);
        send("POST", "pool", "{'pg_num':1,'pool_type':'replicated','pool':'other'}", 201);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static JsonNode send(String method, String path, String body, int status) {
        HttpResponse<String> answer = cluster.send(method, "api/" + path, body.replace('\'', '"'), token);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(status);
        return ManagedCluster.json(answer.body());
    }

    @Test
    void anOpenImageInANamespaceGrowsAndGetsSnapshotsButIsNotDeleted() {
        String path = "block/image/disks%2Fteam%2Fvm";
        IoCtx team = cluster.rados().ioCtx("disks").withNamespace("team");
        change(team, "rbd_directory", "dir_state_set", new Encoder().u8(0));
        change(team.withNamespace(""), "rbd_namespace", "namespace_add", new Encoder().string("team"));
        assertThat(send("GET", "block/pool/disks/namespace", "", 200).findValuesAsText("namespace"))
                .containsExactly("team");
        send("POST", "block/image", "{'pool_name':'disks','name':'vm','size':4096,'namespace':'team'}", 201);
        assertThat(send("GET", "block/image?pool_name=disks&namespace=team", "", 200)
                        .findValuesAsText("name"))
                .containsExactly("vm");
        Rbd rbd = Rbd.of(team);
        try (Image image = rbd.open("vm")) {
            image.write(0, Bytes.of("old"));
            send("POST", path + "/snap", "{'snapshot_name':'s'}", 201);
            image.write(0, Bytes.of("new"));
            try (Image snapshot = rbd.openSnapshot("vm", "s")) {
                assertThat(snapshot.read(0, 3).utf8()).isEqualTo("old");
            }
            send("PUT", path, "{'size':8192}", 200);
            send("PUT", path, "{'size':1}", 400);
            JsonNode described = send("GET", path, "", 200);
            assertThat(described.path("size").asInt()).isEqualTo(8192);
            assertThat(image.info().features()).isEqualTo(rbd.defaultOptions().features());
            assertThat(described.at("/snapshots/0/size").asInt()).isEqualTo(4096);
            send("DELETE", path + "/snap/s", "", 204);
            send("DELETE", path, "", 409);
        }
        send("DELETE", path, "", 204);
        Await.that("the removal of the image", () -> rbd.list().toString(), names -> !names.contains("vm"));
    }

    private static void change(IoCtx io, String object, String method, Encoder input) {
        WriteOperation operation = new WriteOperation();
        operation.exec("rbd", method, input.toBytes());
        io.operate(Bytes.of(object), operation);
    }

    @Test
    void aForgedHeaderCannotMakeTheManagerRemoveASnapshotInAnotherPool() {
        send("POST", "block/image", "{'pool_name':'disks','name':'forged','size':1,'data_pool':'ec'}", 201);
        String path = "block/image/disks%2Fforged";
        cluster.rados()
                .monCommand(MonCommandJson.json(
                        "auth add", "entity", "client.forger", "caps", List.of("osd", "profile rbd pool=disks")))
                .orThrow();
        JsonNode described = send("GET", path, "", 200);
        assertThat(described.path("data_pool").asText()).isEqualTo("ec");
        long ofVictim = cluster.rados().ioCtx("ec").createSelfManagedSnapshot();
        change(
                cluster.rados().ioCtx("disks"),
                "rbd_header." + described.path("id").asText(),
                "snapshot_add",
                new Encoder().string("bait").u64(ofVictim).struct(1, 1, out -> out.u32(0)));
        assertThat(List.of(
                        send("DELETE", path + "/snap/bait", "", 400),
                        send("POST", path + "/snap", "{'snapshot_name':'s'}", 400),
                        send("PUT", path, "{'size':2}", 400)))
                .allMatch(answer -> answer.path("detail").asText().contains("may use its data pool"));
        assertThat(send("GET", path, "", 200).path("snapshots").findValuesAsText("name"))
                .containsExactly("bait");
        cluster.rados()
                .monCommand(MonCommandJson.json("auth rm", "entity", "client.forger"))
                .orThrow();
    }

    @Test
    void aTenantCannotChooseTheDataPoolOfANewImage() {
        send("POST", "pool", "{'pg_num':1,'application_metadata':['rbd'],'pool_type':'replicated','pool':'own'}", 201);
        cluster.rados().waitForLatestOsdMap();
        change(
                cluster.rados().ioCtx("own"),
                "rbd_info",
                "metadata_set",
                new Encoder().u32(1).string("conf_rbd_default_data_pool").string("ec"));
        String image = "{'pool_name':'own','name':'x','size':1";
        assertThat(send("POST", "block/image", image + "}", 400).path("detail").asText())
                .contains("which is 'ec'");
        send("POST", "block/image", image + ",'data_pool':'own'}", 201);
    }

    @Test
    void aDamagedImageDoesNotHideTheOthersOfItsPage() {
        for (String name : List.of("a", "page1", "page2", "page3", "page4")) {
            send("POST", "block/image", "{'pool_name':'disks','size':1,'name':'" + name + "'}", 201);
        }
        cluster.rados().ioCtx("disks").remove("rbd_id.page2");
        JsonNode page = send("GET", "block/image?pool_name=disks&search=page&offset=1&limit=2", "", 200)
                .get(0);
        assertThat(page.path("total").asInt()).isEqualTo(4);
        assertThat(page.findValuesAsText("name")).containsExactly("page2", "page3");
        assertThat(page.findValuesAsText("error")).singleElement().asString().contains("'page2' is incomplete");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            block/image | {'pool_name':'disks','name':'a/b','size':1}                   | 400 | must not contain
            block/image | {'pool_name':'disks','name':'x','size':-1}                    | 400 | negative
            block/image | {'pool_name':'disks','name':'x','size':1,'data_pool':'other'} | 400 | application rbd
            block/image | {'pool_name':'snapped','name':'x','size':1}                   | 400 | pool snapshots
            pool        | {'pool':'disks','pg_num':1,'pool_type':'replicated','size':2} | 409 | exists
            """)
    void aWrongCreationGetsItsReason(String path, String body, int status, String reason) {
        assertThat(send("POST", path, body, status).path("detail").asText()).contains(reason);
    }
}
