package io.spirula.librados;

import io.spirula.common.auth.Keyring;
import io.spirula.common.auth.UnknownKeyType;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.types.Errno;
import java.io.IOException;
import java.nio.file.NoSuchFileException;

/** Loads the client's key as the configuration specifies, and reports failures as RadosException. */
final class Credentials {
    private static final String KEYRINGS =
            "/etc/ceph/$cluster.$name.keyring,/etc/ceph/$cluster.keyring,/etc/ceph/keyring,/etc/ceph/keyring.bin";

    private Credentials() {}

    /**
     * Returns the keyring from the option {@code key}, else from the file {@code keyfile}, else from the first existing
     * file of {@code keyring}. The keyring is empty if there is no such source.
     */
    static Keyring keyring(Config config) {
        try {
            return Keyring.configured(config, KEYRINGS);
        } catch (NoSuchFileException e) {
            throw new RadosException(Errno.ENOENT, "no key file " + e.getFile());
        } catch (IOException e) {
            throw new RadosException(Errno.EACCES, "can't read the key: " + e.getMessage(), e);
        } catch (UnknownKeyType e) {
            throw new RadosException(Errno.EINVAL, String.valueOf(e.getMessage()), e);
        } catch (MalformedInput | IllegalArgumentException e) {
            throw new RadosException(Errno.EINVAL, "not a key: " + e.getMessage(), e);
        }
    }
}
