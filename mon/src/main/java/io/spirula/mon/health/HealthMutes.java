package io.spirula.mon.health;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.env.Clock;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.health.HealthMute;
import io.spirula.common.maps.HealthCheck;
import io.spirula.mon.log.LogService;
import io.spirula.mon.service.PaxosService;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreTransaction;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The muted health checks. A mute ends when its time has expired. Unless it is sticky, it also ends when the check
 * passes or has become worse. Ceph: HealthMonitor.
 */
public final class HealthMutes extends PaxosService {

    private final Clock clock;
    private final LogService log;
    private NavigableMap<String, HealthMute> mutes = Collections.emptyNavigableMap();
    private NavigableMap<String, HealthMute> pending = new TreeMap<>();

    public HealthMutes(KeyValueStore store, Clock clock, LogService log) {
        super("health", store);
        this.clock = clock;
        this.log = log;
    }

    /** Returns all muted health checks by their codes. */
    NavigableMap<String, HealthMute> all() {
        return mutes;
    }

    @Override
    protected void updateFromPaxos(long version) {
        Bytes stored = stored(Long.toString(version));
        TreeMap<String, HealthMute> read = new TreeMap<>();
        if (stored != null) {
            new Decoder(stored).list(d -> d.get(HealthMute.CODEC)).forEach(m -> read.put(m.code(), m));
        }
        mutes = Collections.unmodifiableNavigableMap(read);
    }

    @Override
    protected void createPending() {
        pending = new TreeMap<>(mutes);
    }

    @Override
    protected void encodePending(StoreTransaction transaction, long version) {
        Encoder all = new Encoder().list(pending.values(), (m, o) -> o.put(HealthMute.CODEC, m));
        transaction.put(prefix(), Long.toString(version), all.toBytes());
    }

    @Override
    protected long versionsKept() {
        return 10;
    }

    void mute(HealthMute mute) {
        propose();
        pending.put(mute.code(), mute);
    }

    /** Removes the mute of a check, or all mutes if the code is empty. */
    void unmute(String code) {
        propose();
        if (code.isEmpty()) {
            pending.clear();
        } else {
            pending.remove(code);
        }
    }

    /**
     * Removes the health mutes that have expired, or whose check has cleared or become worse. Must be called while
     * Paxos is writeable.
     *
     * @param checks the health checks that are currently raised
     */
    void tick(Map<String, HealthCheck> checks) {
        for (HealthMute mute : new TreeMap<>(pending).values()) {
            HealthCheck check = checks.get(mute.code());
            if (mute.ends() && !clock.steadyNow().isBefore(mute.until())) {
                end(mute, "passed TTL " + TimeFormats.iso(mute.until()));
            } else if (!mute.sticky() && check == null) {
                end(mute, "health alert cleared");
            } else if (!mute.sticky() && check != null && check.count() > mute.count()) {
                end(mute, "count increased from " + mute.count() + " to " + check.count());
            } else if (!mute.sticky() && check != null && check.count() < mute.count()) {
                mute(new HealthMute(mute.code(), mute.until(), false, check.summary(), check.count()));
            }
        }
    }

    private void end(HealthMute mute, String why) {
        log.info("Health alert mute " + mute.code() + " cleared (" + why + ")");
        unmute(mute.code());
    }
}
