package io.spirula.rgw.provision;

import io.spirula.common.config.ConfigException;
import io.spirula.common.env.Futures;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.admin.AdminException;
import io.spirula.rgw.message.S3Exception;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The place of a declaration, which the message about a mistake begins with.
 *
 * @param line counts from 1; 0 for a source without lines
 */
public record Origin(String source, int line) {
    /** Returns the exception for a mistake at this place. */
    public ConfigException mistake(String problem) {
        return new ConfigException(this + ": " + problem.replaceAll("\\p{Cntrl}", " "));
    }

    /** Runs a validation of S3, IAM or the administration, and turns its refusal into a mistake at this place. */
    public <T> T check(Supplier<T> validation) {
        try {
            return validation.get();
        } catch (S3Exception | AdminException e) {
            throw mistake(String.valueOf(e.getMessage()));
        }
    }

    /** Runs an asynchronous validation like {@link #check}. */
    <T> CompletableFuture<T> checkAsync(Supplier<CompletableFuture<T>> validation) {
        return FutureFailures.attempt(validation)
                .exceptionallyCompose(error -> CompletableFuture.failedFuture(
                        Futures.cause(error) instanceof S3Exception || Futures.cause(error) instanceof AdminException
                                ? mistake(String.valueOf(Futures.cause(error).getMessage()))
                                : error));
    }

    @Override
    public String toString() {
        return line == 0 ? source : source + ":" + line;
    }
}
