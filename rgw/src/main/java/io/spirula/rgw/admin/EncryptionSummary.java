package io.spirula.rgw.admin;

import io.spirula.rgw.keyring.KeyPurpose;
import io.spirula.rgw.keyring.KeySet;
import io.spirula.rgw.keyring.RingKey;
import io.spirula.rgw.storage.EncryptionKeys;
import java.util.ArrayList;
import java.util.List;

/** Says in plain sentences what a gateway protects at rest, for {@code spirula doctor} and the console. */
public final class EncryptionSummary {
    private EncryptionSummary() {}

    /** Returns the sentences for the key ring as the gateway has last read it. */
    public static List<String> of(EncryptionKeys encryption) {
        KeySet keys = encryption.keyRing().store().known();
        String wrappedBy = encryption.keyRing().store().wrappedBy();
        boolean hasRing = keys.primary(KeyPurpose.SSE).isPresent();
        List<String> lines = new ArrayList<>();
        lines.add(
                wrappedBy.isEmpty()
                        ? "S3 secret keys and objects with SSE-S3 are NOT protected: their keys are on the same disks"
                                + " and in backups. The option wrapping_key changes that."
                        : "S3 secret keys" + (hasRing ? " and objects with SSE-S3" : "") + " are protected by "
                                + wrappedBy + ". Without that key, they are lost.");
        if (!hasRing) {
            lines.add("The key for sessions and SSE-S3 is in plain text, and cannot be rotated, until all zones have"
                    + " run 'radosgw-admin upgrade finalize'.");
        } else if (!wrappedBy.isEmpty()
                && keys.keys().stream().anyMatch(key -> key.isExposed() && key.state() != RingKey.State.RETIRED)) {
            lines.add("Some keys have been stored without a wrapping key, here or in another zone. When all zones"
                    + " have one, run 'radosgw-admin keyring rotate --retire'.");
        }
        keys.keys().stream()
                .filter(key -> key.isUnfinished() && !keys.isReplaced(key))
                .map(RingKey::state)
                .sorted()
                .findFirst()
                .ifPresent(state ->
                        lines.add("A rotation has not ended. If it was interrupted, run 'radosgw-admin keyring "
                                + (state == RingKey.State.PENDING ? "rotate" : "rewrap") + "'."));
        String all = encryption.settings().encryptAll();
        lines.add(
                all == null
                        ? "S3 objects are NOT encrypted unless their request or bucket asks for it. The option"
                                + " rgw_crypt_encrypt_all changes that."
                        : "All new S3 objects are encrypted, by default with "
                                + (all.equals("AES256") ? "SSE-S3" : "SSE-KMS") + ". Older ones stay as they were.");
        lines.add("The names and metadata of S3 objects are protected only by encrypted disks.");
        return lines;
    }
}
