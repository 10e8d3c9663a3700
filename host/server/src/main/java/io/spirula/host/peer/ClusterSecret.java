package io.spirula.host.peer;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.command.Json;
import io.spirula.common.config.ConfigException;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.json.Jackson;
import io.spirula.common.kms.SealingKey;
import java.io.IOException;
import java.security.SecureRandom;
import org.jspecify.annotations.Nullable;

/**
 * The secret that admits a server to the cluster of its peers. It only encrypts and authenticates their messages. No
 * key of the cluster derives from it, so it can be replaced.
 */
public final class ClusterSecret {
    public static final String VARIABLE = "SPIRULA_CLUSTER_SECRET";

    /** Anyone who sees a message can try secrets offline. */
    private static final int LEAST_CHARACTERS = 32;

    private final SecureRandom random = new SecureRandom();
    private final SealingKey key;

    /**
     * Derives the key for the messages.
     *
     * @throws ConfigException if the secret is missing or short
     */
    public ClusterSecret(@Nullable String secret) {
        if (secret == null || secret.strip().length() < LEAST_CHARACTERS) {
            throw new ConfigException("--peers needs the same " + VARIABLE + " on all servers, with at least "
                    + LEAST_CHARACTERS + " random characters, as from 'openssl rand -hex 16'");
        }
        key = SealingKey.derive("spirula peers 1", Bytes.of(secret.strip()));
    }

    byte[] seal(String context, Json message) {
        return key.seal(context, Json.render(message, "json"), random).toArray();
    }

    /**
     * Returns the message that {@link #seal} has encrypted for this context.
     *
     * @throws MalformedInput if the sender had another secret or context
     */
    JsonNode open(String context, byte[] sealed) {
        try {
            return Jackson.mapper()
                    .readTree(key.open(context, Bytes.wrap(sealed)).toReadOnlyArray());
        } catch (IOException e) {
            throw new MalformedInput("the message is no JSON");
        }
    }
}
