package org.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.spirula.common.encoding.Bytes;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosBuilder;
import io.spirula.librados.admin.Admin;
import io.spirula.librados.striper.Striper;
import io.spirula.rbd.Image;
import io.spirula.rbd.Rbd;
import io.spirula.testing.S3Endpoint;
import io.spirula.testing.S3Gateway;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

class StorageTest {
    private static final Bytes DATA = Bytes.of("data");
    private static final List<URI> GATEWAYS = new ArrayList<>();

    private final String name = UUID.randomUUID().toString();
    private final RadosBuilder cluster = Rados.builder().conf(Path.of(System.getProperty("ceph.conf")));

    @Test
    void objectsAreStoredAndRead() throws IOException {
        try (Rados rados = cluster.connect()) {
            IoCtx io = rados.ioCtx("data");
            io.writeFull(Bytes.of(name), DATA);
            assertEquals(DATA, io.read(Bytes.of(name), 0, 0));
            assertEquals(9 << 20, Striper.of(io).object(name).uploadFrom(out -> out.write(new byte[9 << 20])));
            assertEquals(1, Admin.of(rados).status().osdsUp());
        }
    }

    @Test
    void anImageIsWrittenAndRead() {
        try (Rados rados = cluster.connect()) {
            Rbd images = Rbd.of(rados.ioCtx("data"));
            images.create(name, 1 << 20);
            try (Image image = images.open(name)) {
                image.write(0, DATA);
                assertEquals(DATA, image.read(0, DATA.size()));
            }
        }
    }

    @RepeatedTest(2)
    @S3Gateway(buckets = "private")
    void aGatewayAnswers(S3Endpoint s3) throws IOException {
        GATEWAYS.add(s3.uri());
        var request = (HttpURLConnection) s3.uri().resolve("/private").toURL().openConnection();
        assertEquals(403, request.getResponseCode());
    }

    @AfterAll
    static void theGatewaysHaveStopped() {
        for (URI uri : GATEWAYS) {
            assertThrows(ConnectException.class, () -> new Socket(uri.getHost(), uri.getPort()).close());
        }
    }
}
