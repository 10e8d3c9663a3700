package io.spirula.osd.cls.version;

import static io.spirula.osd.cls.ClassMethodHelpers.change;
import static io.spirula.osd.cls.ClassMethodHelpers.inStruct;
import static io.spirula.osd.cls.ClassMethodHelpers.query;
import static io.spirula.osd.cls.ClassMethodHelpers.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.ObjectClass;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** The object class {@code version}: stores a client-managed version of an object in an xattr. */
public final class VersionClass implements ObjectClass {
    private static final Bytes ATTRIBUTE = Bytes.of("ceph.objclass.version");

    /** The number of random bytes in a new tag, which has 24 characters. */
    private static final int TAG_BYTES = 18;

    @Override
    public String name() {
        return "version";
    }

    @Override
    public List<ClassMethod> methods() {
        return List.of(
                change("set", inStruct((object, in) -> store(object, in.get(ObjectVersion.CODEC)))),
                change("inc", VersionClass::increment),
                change("inc_conds", VersionClass::increment),
                query("read", VersionClass::read),
                query(
                        "check_conds",
                        (object, in, out) ->
                                check(conditions(in), stored(object).orElse(ObjectVersion.NONE))));
    }

    /** A comparison of an object's version with a given one. Ceph: obj_version_cond, VersionCond. */
    private record Condition(ObjectVersion given, int kind) {
        static Condition decode(Decoder in) {
            return in.struct(1, (body, version) -> new Condition(body.get(ObjectVersion.CODEC), body.i32()));
        }

        boolean holds(ObjectVersion version) {
            int order = Long.compareUnsigned(version.number(), given.number());
            return switch (kind) {
                case 1 -> version.equals(given);
                case 2 -> order > 0;
                case 3 -> order >= 0;
                case 4 -> order < 0;
                case 5 -> order <= 0;
                case 6 -> version.tag().equals(given.tag());
                case 7 -> !version.tag().equals(given.tag());
                default -> true;
            };
        }
    }

    /**
     * Decodes the conditions of {@code inc_conds} and {@code check_conds}, skipping the unused obj_version before them.
     * Ceph: cls_version_inc_op.
     */
    private static List<Condition> conditions(Decoder input) {
        return input.struct(1, (in, version) -> {
            in.get(ObjectVersion.CODEC);
            return in.list(Condition::decode);
        });
    }

    private static Optional<ObjectVersion> stored(ClassMethodContext object) {
        return Optional.ofNullable(object.attribute(ATTRIBUTE))
                .map(value -> ClassMethodContext.stored(ObjectVersion.CODEC, value));
    }

    private static void store(ClassMethodContext object, ObjectVersion version) {
        object.setAttribute(ATTRIBUTE, ObjectVersion.CODEC.toBytes(version));
    }

    private static void increment(ClassMethodContext object, Decoder in) {
        List<Condition> conditions = conditions(in);
        ObjectVersion version = stored(object).orElseGet(() -> first(object));
        check(conditions, version);
        store(object, new ObjectVersion(version.number() + 1, version.tag()));
    }

    private static ObjectVersion first(ClassMethodContext object) {
        byte[] random = new byte[TAG_BYTES];
        object.random().nextBytes(random);
        return new ObjectVersion(1, Bytes.of(Base64.getEncoder().encodeToString(random)));
    }

    private static void read(ClassMethodContext object, Decoder in, Encoder out) {
        out.struct(1, 1, o -> o.put(ObjectVersion.CODEC, stored(object).orElse(ObjectVersion.NONE)));
    }

    private static void check(List<Condition> conditions, ObjectVersion version) {
        require(conditions.stream().allMatch(condition -> condition.holds(version)), Errno.ECANCELED);
    }
}
