package io.spirula.librados;

import io.spirula.common.encoding.Encoder;
import io.spirula.common.pg.LockType;
import io.spirula.librados.call.ArgumentChecks;
import java.time.Duration;
import java.util.Objects;

/**
 * Describes an advisory lock to take on an object. {@code LockRequest.of("name")} is enough for a lock that lasts until
 * it is released.
 *
 * @param name the lock's name; an object can have several locks
 * @param cookie distinguishes the lockers of one client; it is needed to release the lock
 * @param tag a text that all lockers of a shared lock must give
 * @param description a text for people who list the lockers
 * @param duration the time after which the cluster releases the lock; zero if it does not expire
 * @param renewal what happens if this client already holds the lock with this cookie
 * @param existing whether to fail with ENOENT if the object does not exist, instead of creating it
 */
public record LockRequest(
        String name,
        String cookie,
        String tag,
        String description,
        Duration duration,
        Renewal renewal,
        boolean existing) {
    /** Determines what happens if the locker already holds the lock, or does not hold it. */
    public enum Renewal {
        /** Fails with EEXIST if the locker holds the lock. */
        FORBIDDEN(0),
        /** Takes the lock, or starts its duration again. Ceph: LOCK_FLAG_MAY_RENEW. */
        ALLOWED(1),
        /** Fails with ENOENT if the locker does not hold the lock. Ceph: LOCK_FLAG_MUST_RENEW. */
        REQUIRED(2);

        private final int flag;

        Renewal(int flag) {
            this.flag = flag;
        }
    }

    /**
     * Creates a request.
     *
     * @param name the lock's name; an object can have several locks
     * @param cookie distinguishes the lockers of one client; it is needed to release the lock
     * @param tag a text that all lockers of a shared lock must give
     * @param description a text for people who list the lockers
     * @param duration the time after which the cluster releases the lock; zero if it does not expire
     * @param renewal what happens if this client already holds the lock with this cookie
     * @param existing whether to fail with ENOENT if the object does not exist, instead of creating it
     * @throws IllegalArgumentException if the name is empty or the duration is negative
     */
    public LockRequest {
        Objects.requireNonNull(cookie, "cookie");
        Objects.requireNonNull(tag, "tag");
        Objects.requireNonNull(description, "description");
        Objects.requireNonNull(renewal, "renewal");
        if (name.isEmpty()) {
            throw new IllegalArgumentException("a lock needs a name");
        }
        if (duration.isNegative()) {
            throw new IllegalArgumentException("negative lock duration: " + duration);
        }
        duration = ArgumentChecks.timeout(duration);
    }

    /**
     * {@return a request for a lock that lasts until it is released}
     *
     * @param name the lock's name
     */
    public static LockRequest of(String name) {
        return new LockRequest(name, "", "", "", Duration.ZERO, Renewal.FORBIDDEN, false);
    }

    /**
     * {@return this request with another cookie}
     *
     * @param newCookie distinguishes the lockers of one client
     */
    public LockRequest withCookie(String newCookie) {
        return new LockRequest(name, newCookie, tag, description, duration, renewal, existing);
    }

    /**
     * {@return this request with another tag}
     *
     * @param newTag a text that all lockers of a shared lock must give
     */
    public LockRequest withTag(String newTag) {
        return new LockRequest(name, cookie, newTag, description, duration, renewal, existing);
    }

    /**
     * {@return this request with another description}
     *
     * @param newDescription a text for people who list the lockers
     */
    public LockRequest withDescription(String newDescription) {
        return new LockRequest(name, cookie, tag, newDescription, duration, renewal, existing);
    }

    /**
     * {@return this request with another duration}
     *
     * @param newDuration the time after which the cluster releases the lock; zero if it does not expire
     */
    public LockRequest withDuration(Duration newDuration) {
        return new LockRequest(name, cookie, tag, description, newDuration, renewal, existing);
    }

    /**
     * {@return this request with another rule for renewals}
     *
     * @param newRenewal what happens if this client holds the lock already
     */
    public LockRequest withRenewal(Renewal newRenewal) {
        return new LockRequest(name, cookie, tag, description, duration, newRenewal, existing);
    }

    /** {@return a request that fails with ENOENT if the object does not exist} */
    public LockRequest onExistingObject() {
        return new LockRequest(name, cookie, tag, description, duration, renewal, true);
    }

    /** Encodes this request as the input of the class method {@code lock.lock}. Ceph: cls_lock_lock_op. */
    void encode(LockType type, Encoder out) {
        out.string(name).u8(type.code()).string(cookie).string(tag).string(description);
        out.span(duration).u8(renewal.flag);
    }
}
