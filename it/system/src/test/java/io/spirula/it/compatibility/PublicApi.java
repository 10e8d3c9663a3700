package io.spirula.it.compatibility;

import io.spirula.common.auth.Keyring;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import io.spirula.common.event.ObjectEvent;
import io.spirula.common.maps.pool.PoolSnap;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.ObjectOpArgs;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.pg.ListSnapsResponse;
import io.spirula.common.pg.ListWatchersResponse;
import io.spirula.common.pg.LockInfo;
import io.spirula.common.pg.LockType;
import io.spirula.common.pg.NotifyReplies;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import io.spirula.common.types.PgId;
import io.spirula.common.types.Uuid;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.ClassMethodException;
import io.spirula.osd.cls.ListingFilter;
import io.spirula.osd.cls.ObjectClass;
import io.spirula.osd.cls.OmapAccess;
import io.spirula.osd.cls.OmapPage;
import io.spirula.osd.hook.ObjectHook;
import io.spirula.osd.hook.ProposedWrite;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes the Java API for applications as lines of text. A line {@code TYPE: ...} is an offer, which must stay. A
 * line {@code TYPE! ...} is a restriction, which may go, but which a released type must not gain.
 */
final class PublicApi {
    /** The packages whose public types are all part of the API, with their modules. */
    private static final Map<String, String> PACKAGES = Map.of(
            "io.spirula.librados",
            "librados",
            "io.spirula.librados.striper",
            "librados",
            "io.spirula.librados.admin",
            "librados/admin",
            "io.spirula.librados.micrometer",
            "librados/micrometer",
            "io.spirula.mds.hook",
            "mds",
            "io.spirula.rbd",
            "rbd",
            "io.spirula.testing",
            "testing",
            "io.spirula.testing.containers",
            "testing/containers");

    /** The files in those packages that only Spirula's own modules use. */
    private static final Set<String> INTERNAL =
            Set.of("CallSeries", "ClientBootstrap", "ClusterAccess", "IoCtxRuntime", "RawOperations", "package-info");

    /** The types with which applications extend the OSD. */
    private static final List<Class<?>> EXTENSIONS = List.of(
            ClassMethod.class,
            ClassMethodContext.class,
            ClassMethodException.class,
            ListingFilter.class,
            ObjectClass.class,
            ObjectHook.class,
            OmapAccess.class,
            OmapPage.class,
            ProposedWrite.class);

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
            EntityName.class,
            EntityType.class,
            Errno.class,
            Keyring.class,
            ListSnapsResponse.class,
            ListWatchersResponse.class,
            LockInfo.class,
            LockType.class,
            MalformedInput.class,
            NettyReactor.class,
            NotifyReplies.class,
            ObjectEvent.class,
            ObjectOp.class,
            ObjectOpArgs.class,
            OsdOpCode.class,
            PgId.class,
            PoolSnap.class,
            Reactor.class,
            SnapContext.class,
            Uuid.class);

    private static final Set<String> OF_EVERY_OBJECT = Set.of("equals", "hashCode", "toString");
    private static final Pattern OWN_TYPE = Pattern.compile("io\\.spirula\\.[a-z0-9.]+[A-Z]\\w*");
    private static final Pattern MODIFIERS =
            Pattern.compile("\\b(public|abstract|default|final|synchronized|non-sealed|sealed) ");
    private static final Pattern JDK_PACKAGES = Pattern.compile("\\bjava\\.(lang|util)\\.(?=[A-Z])");

    private PublicApi() {}

    /** Returns the lines of this build's API. */
    static SortedSet<String> describe() throws IOException {
        Predicate<String> isUsable = namesOnlyApiTypes();
        return Stream.concat(
                        ownTypes().stream().flatMap(PublicApi::describe),
                        SHARED.stream().flatMap(PublicApi::describe).filter(isUsable.or(PublicApi::isRestriction)))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the lines of a type and its nested types; none if the type is not public. */
    static Stream<String> describe(Class<?> type) {
        if (!isVisible(type.getModifiers())) {
            return Stream.empty();
        }
        Stream<String> own = Stream.concat(
                        offers(type).map(line -> ": " + line),
                        restrictions(type).map(line -> "! " + line))
                .map(line -> type.getName() + JDK_PACKAGES.matcher(line).replaceAll(""));
        return Stream.concat(own, Stream.of(type.getDeclaredClasses()).flatMap(PublicApi::describe));
    }

    /** Returns the differences that break an application which was written for the released API. */
    static List<String> breaks(Collection<String> released, Collection<String> current) {
        Set<String> types = released.stream().map(PublicApi::typeOf).collect(Collectors.toSet());
        return Stream.concat(
                        released.stream()
                                .filter(line -> !isRestriction(line) && !current.contains(line))
                                .map(line -> "removed or changed: " + line),
                        current.stream()
                                .filter(line ->
                                        isRestriction(line) && types.contains(typeOf(line)) && !released.contains(line))
                                .map(line -> "new: " + line))
                .toList();
    }

    /** Returns a test of whether all of Spirula's types in a line are part of the API. */
    static Predicate<String> namesOnlyApiTypes() throws IOException {
        Set<String> names = Stream.concat(ownTypes().stream(), SHARED.stream())
                .map(Class::getName)
                .collect(Collectors.toSet());
        return line -> OWN_TYPE.matcher(line).results().allMatch(found -> names.contains(found.group()));
    }

    private static String typeOf(String line) {
        return line.substring(0, line.indexOf(' ') - 1);
    }

    private static boolean isRestriction(String line) {
        return line.charAt(line.indexOf(' ') - 1) == '!';
    }

    private static List<Class<?>> ownTypes() throws IOException {
        List<Class<?>> types = new ArrayList<>(EXTENSIONS);
        for (var each : PACKAGES.entrySet()) {
            try (Stream<Path> files = Files.list(Path.of(
                    "../..", each.getValue(), "src/main/java", each.getKey().replace('.', '/')))) {
                files.filter(file -> file.toString().endsWith(".java"))
                        .map(file -> file.getFileName().toString().replace(".java", ""))
                        .filter(name -> !INTERNAL.contains(name))
                        .forEach(name ->
                                types.add(Class.forName(PublicApi.class.getModule(), each.getKey() + "." + name)));
            }
        }
        return types;
    }

    private static Stream<String> offers(Class<?> type) {
        Stream<String> parents = Stream.concat(
                        Stream.ofNullable(type.getGenericSuperclass()), Stream.of(type.getGenericInterfaces()))
                .filter(parent -> !parent.equals(Object.class))
                .map(parent -> "is a " + parent.getTypeName());
        String declaration =
                MODIFIERS.matcher(type.toGenericString()).replaceAll("").replace(type.getName(), type.getSimpleName());
        Stream<String> members = members(type)
                .filter(member -> member.getDeclaringClass().getName().startsWith("io.spirula."))
                .map(PublicApi::signature);
        return Stream.of(Stream.of(declaration), parents, members).flatMap(lines -> lines);
    }

    private static Stream<String> restrictions(Class<?> type) {
        boolean lacksConstructor = !type.isInterface() && members(type).noneMatch(Constructor.class::isInstance);
        if (lacksConstructor || type.isSealed() || Modifier.isFinal(type.getModifiers())) {
            return Stream.of("cannot be extended");
        }
        List<String> found = new ArrayList<>();
        if (Modifier.isAbstract(type.getModifiers())) {
            found.add("is abstract");
        }
        for (Member member : members(type).toList()) {
            if (member instanceof Method method) {
                if (Modifier.isAbstract(method.getModifiers()) && method.getDefaultValue() == null) {
                    found.add("requires " + signature(method));
                } else if (Modifier.isFinal(method.getModifiers())
                        && method.getDeclaringClass().equals(type)) {
                    found.add("forbids overriding " + signature(method));
                }
            }
        }
        return found.stream();
    }

    /** Returns the visible members with the inherited methods, so that a method may move to a supertype. */
    private static Stream<Member> members(Class<?> type) {
        return Stream.<Member[]>of(
                        type.getDeclaredConstructors(),
                        type.getDeclaredMethods(),
                        type.getMethods(),
                        type.getDeclaredFields())
                .flatMap(Stream::of)
                .distinct()
                .filter(member -> isVisible(member.getModifiers())
                        && !member.isSynthetic()
                        && !OF_EVERY_OBJECT.contains(member.getName()));
    }

    private static String signature(Member member) {
        String text = member instanceof Executable code
                ? code.toGenericString()
                : ((Field) member).toGenericString() + constant((Field) member);
        String owner = member.getDeclaringClass().getName();
        return MODIFIERS.matcher(text).replaceAll("").replace(owner + ".", "").replace(owner + "(", "new(");
    }

    /** Returns the value of a numeric constant, because the compiler copies it into applications. */
    private static String constant(Field field) {
        return Modifier.isStatic(field.getModifiers()) && field.getType().isPrimitive()
                ? " = " + FieldValues.read(field, null)
                : "";
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }
}
