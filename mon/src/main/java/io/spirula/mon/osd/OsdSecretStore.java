package io.spirula.mon.osd;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.refuseIf;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.UnknownKeyType;
import io.spirula.common.command.CommandException;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Errno;
import io.spirula.common.types.Uuid;
import io.spirula.mon.auth.AuthService;
import io.spirula.mon.config.ConfigKeyService;
import java.util.List;
import java.util.Map;

/** Stores and removes the secrets of OSDs. Source of their names: Ceph's doc/dev/config-key.rst. */
public record OsdSecretStore(AuthService auth, ConfigKeyService values) {

    private static final int DMCRYPT_BYTES_MAX = 65_536;

    /**
     * The secrets in the input of {@code osd new}. Missing ones are empty.
     *
     * @param lockbox the cephx key of the lockbox client, which may read {@code dmcrypt}
     * @param dmcrypt the encryption key of the OSD's disk
     */
    record SuppliedSecrets(CryptoKey cephx, CryptoKey lockbox, Bytes dmcrypt) {
        SuppliedSecrets {
            invalidIf(
                    lockbox.isEmpty() != dmcrypt.isEmpty(),
                    "give both cephx_lockbox_secret and dmcrypt_key, or neither");
            invalidIf(dmcrypt.size() > DMCRYPT_BYTES_MAX, "dmcrypt_key has more than " + DMCRYPT_BYTES_MAX + " bytes");
        }

        static SuppliedSecrets of(JsonNode input) {
            return new SuppliedSecrets(
                    key(input.path("cephx_secret").asText("")),
                    key(input.path("cephx_lockbox_secret").asText("")),
                    Bytes.of(input.path("dmcrypt_key").asText("")));
        }
    }

    private static CryptoKey key(String secret) {
        try {
            return secret.isEmpty() ? CryptoKey.EMPTY : CryptoKey.parse(secret);
        } catch (UnknownKeyType e) {
            throw new CommandException(Errno.EINVAL, "invalid cephx secret: " + e.getMessage());
        } catch (MalformedInput e) {
            throw new CommandException(Errno.EINVAL, "invalid cephx secret.");
        }
    }

    /** Returns the client that may read the key of an encrypted disk. */
    public static EntityName lockbox(Uuid uuid) {
        return EntityName.client("osd-lockbox." + uuid);
    }

    /** Returns the capabilities of {@link #lockbox}. */
    public static Map<String, String> lockboxCaps(Uuid uuid) {
        return Map.of("mon", "allow command \"config-key get\" with key=\"" + dmcrypt(uuid) + "\"");
    }

    /** Returns the config-key entry with the key of an encrypted disk. */
    public static String dmcrypt(Uuid uuid) {
        return "dm-crypt/osd/" + uuid + "/luks";
    }

    /**
     * Checks that the secrets given to {@code osd new} equal those that are already stored. For an existing OSD, every
     * given secret must be stored already.
     *
     * @throws CommandException if they do not match
     */
    void check(int osd, Uuid uuid, SuppliedSecrets given, boolean isNew) {
        check(OsdIdParser.name(osd), given.cephx, isNew);
        check(lockbox(uuid), given.lockbox, isNew);
        Bytes stored = values.latest(dmcrypt(uuid));
        boolean fits = given.dmcrypt.isEmpty() || (stored == null ? isNew : stored.equals(given.dmcrypt));
        refuseIf(!fits, Errno.EEXIST, "dmcrypt_key is not the stored key for " + uuid);
    }

    private void check(EntityName name, CryptoKey key, boolean isNew) {
        EntityAuth stored = auth.find(name);
        boolean fits =
                key.isEmpty() || (stored == null ? isNew : stored.key().secret().equals(key.secret()));
        refuseIf(!fits, Errno.EEXIST, "the given secret is not the stored key of " + name);
        if (!key.isEmpty()) {
            auth.requireAllowed(key.type());
        }
    }

    void store(int osd, Uuid uuid, SuppliedSecrets given) {
        if (!given.cephx.isEmpty()) {
            auth.put(OsdIdParser.name(osd), new EntityAuth(given.cephx, EntityAuth.OSD_CAPS));
        }
        if (!given.dmcrypt.isEmpty()) {
            auth.put(lockbox(uuid), new EntityAuth(given.lockbox, lockboxCaps(uuid)));
            values.put(dmcrypt(uuid), given.dmcrypt);
        }
    }

    /**
     * Removes an OSD's secrets and its {@code daemon-private} config-key entries, which the next OSD with its id must
     * not read.
     */
    void remove(int osd, Uuid uuid) {
        for (EntityName name : List.of(OsdIdParser.name(osd), lockbox(uuid))) {
            if (auth.find(name) != null) {
                auth.remove(name);
            }
        }
        if (values.latest(dmcrypt(uuid)) != null) {
            values.remove(dmcrypt(uuid));
        }
        values.scan("daemon-private/" + OsdIdParser.name(osd) + "/", (key, value) -> values.remove(key));
    }
}
