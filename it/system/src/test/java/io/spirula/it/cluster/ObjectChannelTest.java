package io.spirula.it.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.Errno;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.testing.SpirulaCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests objects as channels, and omaps as streams, against a cluster. */
@SpirulaCluster(osds = 1)
class ObjectChannelTest {
    private static IoCtx io;

    @BeforeAll
    static void makePool(Rados rados) {
        rados.createPool("channels");
        io = rados.ioCtx("channels");
    }

    /** Does the same random steps to an object and to a file; both must be equal at each step. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void anObjectBehavesLikeAFile(long seed, @TempDir Path directory) throws IOException {
        Random random = new Random(seed);
        OpenOption[] options = seed % 3 == 0
                ? new OpenOption[] {CREATE, APPEND}
                : new OpenOption[] {CREATE, READ, WRITE, TRUNCATE_EXISTING};
        try (SeekableByteChannel object = io.channel(Bytes.of("file" + seed), options);
                SeekableByteChannel file = FileChannel.open(directory.resolve("file"), options)) {
            for (int step = 0; step < 200; step++) {
                long where = random.nextInt(300);
                switch (random.nextInt(6)) {
                    case 0 ->
                        assertThat(object.position(where).position())
                                .isEqualTo(file.position(where).position());
                    case 1 ->
                        assertThat(object.truncate(where).position())
                                .isEqualTo(file.truncate(where).position());
                    case 2 -> assertThat(object.size()).isEqualTo(file.size());
                    case 3 -> {
                        if (seed % 3 != 0) {
                            ByteBuffer fromObject = ByteBuffer.allocate(40);
                            ByteBuffer fromFile = ByteBuffer.allocate(40);
                            assertThat(object.read(fromObject)).isEqualTo(file.read(fromFile));
                            assertThat(fromObject).isEqualTo(fromFile);
                        }
                    }
                    default -> {
                        byte[] data = new byte[random.nextInt(50)];
                        random.nextBytes(data);
                        assertThat(object.write(ByteBuffer.wrap(data))).isEqualTo(file.write(ByteBuffer.wrap(data)));
                        assertThat(object.position()).isEqualTo(file.position());
                    }
                }
            }
        }
    }

    @Test
    void streamsCopyMoreThanOneOperationTakes() throws IOException {
        byte[] data = new byte[(9 << 20) + 17];
        new Random(7).nextBytes(data);
        try (var out = Channels.newOutputStream(io.channel(Bytes.of("large"), CREATE_NEW, WRITE))) {
            out.write(data);
        }
        try (var in = Channels.newInputStream(io.channel(Bytes.of("large")))) {
            assertThat(in.readAllBytes()).isEqualTo(data);
        }
    }

    @Test
    void whatCanNotBeOpenedOrWrittenIsSaid() throws IOException {
        assertThatThrownBy(() -> io.channel(Bytes.of("none"))).matches(e -> isErrno(e, Errno.ENOENT));
        assertThatThrownBy(() -> io.channel(Bytes.of("none"), WRITE)).matches(e -> isErrno(e, Errno.ENOENT));
        io.writeFull("there", "old".getBytes(UTF_8));
        assertThatThrownBy(() -> io.channel(Bytes.of("there"), WRITE, CREATE_NEW))
                .matches(e -> isErrno(e, Errno.EEXIST));
        try (SeekableByteChannel channel = io.channel(Bytes.of("there"))) {
            assertThatThrownBy(() -> channel.write(ByteBuffer.allocate(1)))
                    .isInstanceOf(NonWritableChannelException.class);
        }
        try (SeekableByteChannel channel = io.channel(Bytes.of("there"), WRITE)) {
            channel.position(1L << 40);
            assertThatThrownBy(() -> channel.write(ByteBuffer.allocate(1)))
                    .isInstanceOf(IOException.class)
                    .cause()
                    .matches(e -> isErrno(e, Errno.EFBIG));
        }
        assertThat(io.read("there")).asString(UTF_8).isEqualTo("old");
    }

    private static boolean isErrno(Throwable e, int errno) {
        return e instanceof RadosException failure && failure.is(errno);
    }

    @Test
    void anOmapIsStreamedInTheOrderOfItsKeys() {
        TreeMap<Bytes, Bytes> all = new TreeMap<>();
        for (int i = 0; i < 2500; i++) {
            all.put(Bytes.of("key" + i), Bytes.of("value" + i));
        }
        io.setOmap(Bytes.of("index"), all);
        assertThat(io.omapEntries(Bytes.of("index"))).containsExactlyElementsOf(all.entrySet());
        assertThat(io.omap(Bytes.of("index"))).isEqualTo(all);
        List<Bytes> first = io.omapEntries(Bytes.of("index"))
                .limit(2)
                .map(Map.Entry::getKey)
                .toList();
        assertThat(first).containsExactly(Bytes.of("key0"), Bytes.of("key1"));
    }
}
