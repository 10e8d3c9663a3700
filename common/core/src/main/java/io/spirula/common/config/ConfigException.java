package io.spirula.common.config;

/** Thrown if a configuration is invalid. The message is one line for the user. */
public final class ConfigException extends RuntimeException {
    public ConfigException(String message) {
        super(message);
    }

    public ConfigException(String message, Throwable cause) {
        super(message, cause);
    }
}
