package io.spirula.rgw.console;

import io.spirula.common.aws.AwsCredentials;
import io.spirula.common.aws.Hmac;
import io.spirula.common.env.Clock;
import io.spirula.common.env.ClockGuard;
import io.spirula.rgw.iam.SessionRevocation;
import io.spirula.rgw.storage.User;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The sessions of a gateway's console. They are kept in memory, so a restart ends them. Any thread may use them. */
final class ConsoleSessions {
    static final Duration LIFETIME = Duration.ofHours(8);
    static final int SESSIONS_MAX = 4096;
    static final int SESSIONS_PER_USER_MAX = 16;
    private static final int TOKEN_BYTES = 32;

    /**
     * A login. Its credentials never leave the gateway.
     *
     * @param epoch the {@link #epochOf} of the user at the login; null for temporary credentials, which have their own
     */
    record Session(
            String user,
            @Nullable String epoch,
            AwsCredentials credentials,
            Instant credentialsExpire,
            Instant opened) {
        static String epochOf(User owner) {
            return owner.incarnation() + " " + SessionRevocation.epoch(owner);
        }

        boolean isRevoked(User owner) {
            return epoch != null && !epoch.equals(epochOf(owner));
        }

        boolean isOver(Instant now) {
            return !now.isBefore(credentialsExpire) || !ClockGuard.isPending(opened.plus(LIFETIME), LIFETIME, now);
        }
    }

    private final Clock clock;
    private final RandomGenerator random;
    /** The sessions by the hashes of their tokens, the oldest first. */
    private final SequencedMap<String, Session> sessions = new LinkedHashMap<>();

    ConsoleSessions(Clock clock, RandomGenerator random) {
        this.clock = clock;
        this.random = random;
    }

    /** Opens a session and returns its token. At a limit, the oldest session of the user, or else of all, ends. */
    synchronized String open(
            String user, @Nullable String epoch, AwsCredentials credentials, Instant credentialsExpire) {
        Instant now = clock.now();
        sessions.values().removeIf(session -> session.isOver(now));
        List<Session> own = sessions.values().stream()
                .filter(session -> session.user.equals(user))
                .toList();
        if (own.size() >= SESSIONS_PER_USER_MAX) {
            sessions.values().remove(own.getFirst());
        } else if (sessions.size() >= SESSIONS_MAX) {
            sessions.pollFirstEntry();
        }
        byte[] bytes = new byte[TOKEN_BYTES];
        random.nextBytes(bytes);
        String token = Hmac.hex(bytes);
        sessions.put(Hmac.hash(token), new Session(user, epoch, credentials, credentialsExpire, now));
        return token;
    }

    /** Returns the session of a token, or null if there is none or it has expired. */
    synchronized @Nullable Session find(String token) {
        Session session = sessions.get(Hmac.hash(token));
        return session == null || session.isOver(clock.now()) ? null : session;
    }

    synchronized void close(String token) {
        sessions.remove(Hmac.hash(token));
    }
}
