package io.spirula.rgw.provision;

/** Resolves the references of a provisioning file to secrets. */
public interface SecretSource {
    /** The places to which a file can refer. */
    enum Kind {
        ENV,
        FILE
    }

    /**
     * Returns the content of an environment variable or of a file.
     *
     * @throws io.spirula.common.config.ConfigException if there is none
     */
    String read(Kind kind, String name);
}
