package io.spirula.osd.cls.lock;

import static io.spirula.osd.cls.ClassMethod.Flag.PROMOTE;
import static io.spirula.osd.cls.ClassMethod.Flag.READ;
import static io.spirula.osd.cls.ClassMethod.Flag.WRITE;
import static io.spirula.osd.cls.ClassMethodHelpers.change;
import static io.spirula.osd.cls.ClassMethodHelpers.inStruct;
import static io.spirula.osd.cls.ClassMethodHelpers.query;
import static io.spirula.osd.cls.ClassMethodHelpers.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.pg.LockInfo;
import io.spirula.common.pg.LockInfo.Locker;
import io.spirula.common.pg.LockInfo.LockerId;
import io.spirula.common.pg.LockType;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.ObjectClass;
import io.spirula.osd.cls.OmapAccess;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * The object class {@code lock}: acquires, releases and lists advisory locks. Each lock is stored in an xattr of its
 * object.
 */
public final class LockClass implements ObjectClass {
    private static final Bytes PREFIX = Bytes.of("lock.");

    /** The flag that permits a locker to take its lock again. Ceph: LOCK_FLAG_MAY_RENEW. */
    private static final int MAY_RENEW = 1;

    /** The flag that fails the request if the client does not have the lock yet. Ceph: LOCK_FLAG_MUST_RENEW. */
    private static final int MUST_RENEW = 2;

    @Override
    public String name() {
        return "lock";
    }

    @Override
    public List<ClassMethod> methods() {
        return List.of(
                change("lock", Set.of(READ, WRITE, PROMOTE), inStruct(LockClass::lock)),
                change("unlock", Set.of(READ, WRITE, PROMOTE), inStruct(LockClass::unlock)),
                change("break_lock", inStruct(LockClass::breakLock)),
                query("get_info", LockClass::info),
                query("list_locks", LockClass::list),
                change("assert_locked", Set.of(READ, PROMOTE), inStruct(LockClass::assertLocked)),
                change("set_cookie", Set.of(READ, WRITE, PROMOTE), inStruct(LockClass::setCookie)));
    }

    /** The lock that a client asks for, or claims to hold. Ceph: cls_lock_assert_op. */
    private record RequestedLock(Bytes name, LockType type, Bytes cookie, Bytes tag) {
        static RequestedLock decode(Decoder in) {
            return new RequestedLock(in.name(), LockType.of(in.u8()), in.name(), in.name());
        }

        boolean isValid() {
            return type != LockType.NONE && !name.isEmpty();
        }

        /**
         * Returns the lock.
         *
         * @throws io.spirula.osd.cls.ClassMethodException if the caller does not hold it
         */
        LockInfo check(ClassMethodContext object) {
            require(isValid(), Errno.EINVAL);
            LockInfo info = read(object, name);
            require(info.type() == type && info.tag().equals(tag), Errno.EBUSY);
            require(info.lockers().containsKey(new LockerId(object.caller(), cookie)), Errno.EBUSY);
            return info;
        }
    }

    /** Acquires or renews an advisory lock for the caller. Ceph: cls_lock_lock_op. */
    private static void lock(ClassMethodContext object, Decoder in) {
        RequestedLock claim = RequestedLock.decode(in);
        Bytes description = in.name();
        Duration duration = in.span();
        int renewal = in.u8() & (MAY_RENEW | MUST_RENEW);
        require(claim.isValid() && renewal != (MAY_RENEW | MUST_RENEW), Errno.EINVAL);
        LockInfo info = object.existed() ? read(object, claim.name) : LockInfo.unused();
        require(info.lockers().isEmpty() || claim.tag.equals(info.tag()), Errno.EBUSY);
        LockerId id = new LockerId(object.caller(), claim.cookie);
        boolean renews = info.lockers().remove(id) != null;
        require(!renews || renewal != 0, Errno.EEXIST);
        require(renews || renewal != MUST_RENEW, Errno.ENOENT);
        require(info.lockers().isEmpty() || !claim.type.isExclusive() && claim.type == info.type(), Errno.EBUSY);
        Instant expiration = duration.isZero() ? Instant.EPOCH : object.now().plus(duration);
        // A client has one address for both protocols. Source: cls_lock.cc, lock_obj.
        EntityAddr address = object.callerAddress().withKind(EntityAddr.Kind.LEGACY);
        info.lockers().put(id, new Locker(expiration, address, description));
        write(object, claim.name, new LockInfo(info.lockers(), claim.type, claim.tag));
    }

    private static Bytes attribute(Bytes name) {
        return Bytes.concat(List.of(PREFIX, name));
    }

    /**
     * Returns a lock without its expired lockers.
     *
     * @throws io.spirula.osd.cls.ClassMethodException with ENOENT if there is no object
     */
    private static LockInfo read(ClassMethodContext object, Bytes name) {
        require(object.existed(), Errno.ENOENT);
        Bytes stored = object.attribute(attribute(name));
        if (stored == null) {
            return LockInfo.unused();
        }
        LockInfo info = ClassMethodContext.stored(LockInfo.CODEC, stored);
        info.lockers().values().removeIf(l -> l.hasExpired(object.now()));
        if (info.lockers().isEmpty() && info.type() == LockType.EXCLUSIVE_EPHEMERAL) {
            object.remove(); // As in Ceph, this fails the methods that may not write.
        }
        return info;
    }

    private static void write(ClassMethodContext object, Bytes name, LockInfo info) {
        object.setAttribute(attribute(name), LockInfo.CODEC.toBytes(info));
    }

    private static void unlock(ClassMethodContext object, Decoder in) {
        release(object, in.name(), new LockerId(object.caller(), in.name()));
    }

    /** Implements {@code break_lock}: releases a lock on behalf of the named locker, which may be another client. */
    private static void breakLock(ClassMethodContext object, Decoder in) {
        release(object, in.name(), new LockerId(in.get(EntityId.CODEC), in.name()));
    }

    private static void release(ClassMethodContext object, Bytes name, LockerId locker) {
        LockInfo info = read(object, name);
        require(info.lockers().remove(locker) != null, Errno.ENOENT);
        if (info.type() == LockType.EXCLUSIVE_EPHEMERAL) {
            object.remove();
        } else {
            write(object, name, info);
        }
    }

    private static void info(ClassMethodContext object, Decoder in, Encoder out) {
        out.put(LockInfo.CODEC, read(object, in.struct(1, (body, version) -> body.name())));
    }

    private static void list(ClassMethodContext object, Decoder in, Encoder out) {
        List<Bytes> names = object.attributes().keySet().stream()
                .filter(a -> a.startsWith(PREFIX))
                .map(a -> a.slice(PREFIX.size(), a.size() - PREFIX.size()))
                .toList();
        out.struct(1, 1, o -> o.list(names, OmapAccess.STRING::encode));
    }

    private static void assertLocked(ClassMethodContext object, Decoder in) {
        RequestedLock.decode(in).check(object);
    }

    private static void setCookie(ClassMethodContext object, Decoder in) {
        RequestedLock claim = RequestedLock.decode(in);
        LockerId changed = new LockerId(object.caller(), in.name());
        LockInfo info = claim.check(object);
        require(!info.lockers().containsKey(changed), Errno.EBUSY);
        info.lockers().put(changed, info.lockers().remove(new LockerId(object.caller(), claim.cookie)));
        write(object, claim.name, info);
    }
}
