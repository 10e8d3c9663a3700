package io.spirula.librados;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import io.spirula.common.event.ObjectEvent;
import io.spirula.common.maps.pool.PoolSnap;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.pg.ListSnapsResponse;
import io.spirula.common.pg.ListWatchersResponse;
import io.spirula.common.pg.LockInfo;
import io.spirula.common.pg.LockType;
import io.spirula.common.pg.NotifyReplies;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import io.spirula.common.types.PgId;
import io.spirula.common.types.Uuid;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Compares the public API with {@code api.txt}: the public types of this package and of the striper, and the types of
 * common that applications need with them.
 */
class PublicApiTest {
    private static final Path EXPECTED = Path.of("src/test/resources/api.txt");
    private static final Path SOURCES = Path.of("src/main/java/io/spirula/librados");
    private static final Path ACTUAL = Path.of("target/api.txt");

    /** The types of common that applications may use. Their members that need other types of common do not count. */
    private static final List<Class<?>> SHARED = List.of(
            Bytes.class,
            Clock.class,
            Codec.class,
            Decoder.class,
            Encoder.class,
            EVersion.class,
            EntityAddr.class,
            EntityId.class,
            EntityType.class,
            Errno.class,
            ListSnapsResponse.class,
            ListWatchersResponse.class,
            LockInfo.class,
            LockType.class,
            NettyReactor.class,
            NotifyReplies.class,
            ObjectEvent.class,
            PgId.class,
            PoolSnap.class,
            Reactor.class,
            SnapContext.class,
            Uuid.class);

    private static final Set<String> OF_EVERY_OBJECT = Set.of("equals", "hashCode", "toString");
    private static final Pattern COMMON = Pattern.compile("io\\.spirula\\.(?!librados\\.(striper\\.)?[A-Z])[\\w.]+");
    private static final Pattern PACKAGES = Pattern.compile("\\b(?:[a-z]\\w*\\.)+(?=[A-Z])");

    @Test
    void theApiChangesOnlyOnPurpose() throws Exception {
        Set<String> api = new TreeSet<>();
        for (Class<?> type : SHARED) {
            nested(type)
                    .flatMap(PublicApiTest::signatures)
                    .filter(s -> hidden(s).isEmpty())
                    .forEach(api::add);
        }
        for (Class<?> type : ownTypes()) {
            signatures(type).forEach(api::add);
        }
        List<String> listed = api.stream()
                .map(signature -> PACKAGES.matcher(signature).replaceAll(""))
                .sorted()
                .toList();
        Files.write(ACTUAL, listed);
        assertThat(listed)
                .as("the public API has changed. If applications can live with that, "
                        + "copy librados/target/api.txt to librados/src/test/resources/api.txt, and tell of it in "
                        + "CHANGELOG.md")
                .containsExactlyElementsOf(Files.readAllLines(EXPECTED));
    }

    @Test
    void theApiShowsNoInnerTypes() throws Exception {
        assertThat(ownTypes().stream()
                        .flatMap(PublicApiTest::signatures)
                        .filter(s -> !hidden(s).isEmpty()))
                .as("signatures with types that are not in SHARED: offer such methods in RadosInternals")
                .isEmpty();
    }

    /** Returns the types of common in a signature that are not shared. */
    private static List<String> hidden(String signature) {
        Set<String> shared = SHARED.stream().map(Class::getName).collect(Collectors.toSet());
        return COMMON.matcher(signature)
                .results()
                .map(found -> found.group())
                .filter(name -> shared.stream().noneMatch(s -> name.equals(s) || name.startsWith(s + ".")))
                .toList();
    }

    private static List<Class<?>> ownTypes() throws IOException, ClassNotFoundException {
        List<Class<?>> types = new ArrayList<>();
        try (Stream<Path> sources = Files.walk(SOURCES)) {
            for (Path source : sources.filter(Files::isRegularFile).toList()) {
                String name = SOURCES.relativize(source)
                        .toString()
                        .replace(".java", "")
                        .replace('/', '.');
                if (!name.matches("RadosInternals|(objecter|internal)\\..*|.*package-info")) {
                    nested(Class.forName("io.spirula.librados." + name)).forEach(types::add);
                }
            }
        }
        return types;
    }

    private static Stream<Class<?>> nested(Class<?> type) {
        return Stream.concat(Stream.of(type), Stream.of(type.getDeclaredClasses()));
    }

    /** Returns the signatures of a public type and of its members, or nothing for other types. */
    private static Stream<String> signatures(Class<?> type) {
        for (Class<?> outer = type; outer != null; outer = outer.getEnclosingClass()) {
            if (!Modifier.isPublic(outer.getModifiers())) {
                return Stream.empty();
            }
        }
        Stream<String> parents = Stream.concat(
                        Stream.ofNullable(type.getGenericSuperclass()), Stream.of(type.getGenericInterfaces()))
                .map(parent -> "is a " + parent.getTypeName());
        Stream<String> members = Stream.of(
                        type.getDeclaredConstructors(), type.getDeclaredMethods(), type.getDeclaredFields())
                .flatMap(Stream::of)
                .filter(PublicApiTest::isVisible)
                .map(member ->
                        member instanceof Executable e ? e.toGenericString() : ((Field) member).toGenericString())
                .map(member -> member.replace(type.getName() + ".", ""));
        return Stream.of(Stream.of(type.toGenericString()), parents, members)
                .flatMap(signatures -> signatures)
                .map(signature -> type.getName() + ": " + signature);
    }

    private static boolean isVisible(Member member) {
        return (member.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0
                && !member.isSynthetic()
                && !OF_EVERY_OBJECT.contains(member.getName());
    }
}
