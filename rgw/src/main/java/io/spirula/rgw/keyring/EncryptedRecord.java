package io.spirula.rgw.keyring;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.crypt.ChunkCipher;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.TableSection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The stored form of a record with secrets: a mark, the id of a key, a salt, and the record in AES-256-GCM. The
 * cipher's key is derived from the salt and the record's address, so a record is valid only in its own cell.
 */
public record EncryptedRecord(Bytes row, CellAddress cell) {
    /** No text in UTF-8 and no encoded user starts with this byte. */
    private static final Bytes MARK = Bytes.ofHex("ff");

    static final int SALT_BYTES = 16;
    private static final int ID_BYTES = RingKey.ID_DIGITS / 2;
    private static final int HEAD_BYTES = 1 + ID_BYTES + SALT_BYTES;
    private static final Bytes SETTINGS = Bytes.of("setting.");
    private static final Bytes ZONE = Bytes.of("zone");
    private static final Bytes SYSTEM_KEY = Bytes.of("self");

    /** The settings that are read without the key ring. All others are encrypted, so that a new kind cannot leak. */
    private static final Set<Bytes> PLAIN = Set.of(Bytes.of("setting.global"), KeyRing.MASTER_KEY_ROW);

    /** Returns whether values at this address may contain secrets. */
    public boolean isSecret() {
        return cell.section() == TableSection.USER
                || cell.section() == TableSection.SETTING
                        && (row.startsWith(SETTINGS) && !PLAIN.contains(row)
                                || row.equals(ZONE) && cell.column().equals(SYSTEM_KEY));
    }

    /** Returns the id of the key that has encrypted a value, unless it is in plain text. */
    public Optional<String> keyId(Bytes stored) {
        return isSecret() && stored.startsWith(MARK) && stored.size() >= HEAD_BYTES
                ? Optional.of(stored.slice(1, ID_BYTES).hex())
                : Optional.empty();
    }

    Bytes encrypt(Bytes plain, RingKey key, Bytes salt) {
        return Bytes.concat(
                List.of(MARK, Bytes.ofHex(key.id()), salt, cipher(key, salt).seal(plain)));
    }

    /**
     * Returns a stored value in plain text.
     *
     * @throws StoreException if it is damaged, or its key is missing
     */
    public Bytes decrypt(Bytes stored, KeySet keys) {
        return keyId(stored)
                .map(id -> keys.find(id).orElseThrow(() -> KeyRing.missing("the secrets key " + id)))
                .map(key -> cipher(key, stored.slice(1 + ID_BYTES, SALT_BYTES))
                        .open(stored.slice(HEAD_BYTES, stored.size() - HEAD_BYTES)))
                .orElse(stored);
    }

    private ChunkCipher cipher(RingKey key, Bytes salt) {
        return key.dataKey()
                .cipher(String.join(
                        "/", "record", salt.hex(), row.hex(), cell.column().hex()));
    }
}
