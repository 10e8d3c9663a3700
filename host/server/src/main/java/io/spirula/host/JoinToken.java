package io.spirula.host;

import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.config.ConfigException;
import io.spirula.common.deployment.JoinKeyNames;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.types.Uuid;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.HostReport;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.Map;

/**
 * The right to join a cluster for a while. It has a cephx key that may only read the maps and the shared key, and that
 * the monitors remove when it expires. Cephx proves to each side that the other knows the key.
 */
public record JoinToken(Uuid fsid, Instant expiry, CryptoKey key, String monHost) {
    private static final String PREFIX = "spirula1-";

    /**
     * Creates a token in a running cluster.
     *
     * @param conf a ceph.conf with the administrator's key
     * @throws ConfigException if the time is out of range
     * @throws RadosException if the monitors do not answer
     */
    public static JoinToken issue(Path conf, Duration validity) {
        if (validity.toSeconds() < 1 || validity.compareTo(JoinKeyNames.LONGEST) > 0) {
            throw new ConfigException("a token can be valid for one second to one day");
        }
        try (var admin = new ClusterAdmin(
                ClusterAdmin.secure(Rados.builder().isolated().conf(conf)).connect())) {
            return issue(admin, validity);
        }
    }

    /** Creates a token through an administrator's session. */
    public static JoinToken issue(Rados rados, Duration validity) {
        return issue(new ClusterAdmin(rados), validity);
    }

    static JoinToken issue(ClusterAdmin admin, Duration validity) {
        ClusterState state = admin.state();
        Instant expiry = Instant.now().plus(validity).plusMillis(999).truncatedTo(ChronoUnit.SECONDS);
        // A client reads the maps when it connects.
        String caps = "allow service mon r, allow service osd r, allow command \"auth get-key\" with entity=\""
                + HostReport.SHARED_KEY + "\"";
        String key = admin.key(JoinKeyNames.until(expiry), Map.of("mon", caps));
        admin.key(HostReport.SHARED_KEY, EntityAuth.ADMIN_CAPS); // The manager removes it while there is no token.
        return new JoinToken(state.map().fsid(), expiry, CryptoKey.parse(key), state.monHost());
    }

    JoinToken withMonHost(String addresses) {
        return new JoinToken(fsid, expiry, key, addresses);
    }

    public String encode() {
        Bytes fields = new Encoder()
                .put(Uuid.CODEC, fsid)
                .time(expiry)
                .put(CryptoKey.CODEC, key)
                .string(monHost)
                .toBytes();
        return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(fields.toArray());
    }

    /**
     * Reads the result of {@link #encode}.
     *
     * @throws ConfigException if the text is no token
     */
    public static JoinToken decode(String text) {
        String refusal = "this is not a whole join token: 'spirula token DIR' prints one on a machine of the cluster";
        if (!text.startsWith(PREFIX)) {
            throw new ConfigException(refusal);
        }
        try {
            Decoder in = new Decoder(Bytes.wrap(Base64.getUrlDecoder().decode(text.substring(PREFIX.length()))));
            return new JoinToken(in.get(Uuid.CODEC), in.time(), in.get(CryptoKey.CODEC), in.string());
        } catch (IllegalArgumentException | MalformedInput e) {
            throw new ConfigException(refusal, e);
        }
    }

    /**
     * Returns the shared key.
     *
     * @throws RadosException if the monitors do not answer, or refuse the token
     */
    private String redeem() {
        try (var guest = new ClusterAdmin(ClusterAdmin.client(JoinKeyNames.until(expiry), key.toBase64(), monHost)
                .connect())) {
            return guest.key(HostReport.SHARED_KEY);
        }
    }

    /**
     * Connects with the shared key, which has all rights.
     *
     * @throws RadosException if the monitors do not answer, or refuse the token
     */
    public Rados connect() {
        return ClusterAdmin.client(HostReport.SHARED_KEY, redeem(), monHost).connect();
    }

    /** Leaves out the key. */
    @Override
    public String toString() {
        return "a token for the cluster " + fsid + " until " + expiry;
    }
}
