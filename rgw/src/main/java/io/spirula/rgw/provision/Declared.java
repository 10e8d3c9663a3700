package io.spirula.rgw.provision;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The wanted state of one stored record, such as a user or a bucket. */
public interface Declared {
    Origin origin();

    /** Returns the kind and the name of the record, such as {@code bucket photos}. */
    String subject();

    /** Returns the descriptions of all names that no other declaration may use, such as {@code the access key app}. */
    List<String> uniqueNames();

    /**
     * Compares the declaration with the stored record, and writes nothing. Fails with a
     * {@link io.spirula.common.config.ConfigException} if the declaration cannot be applied.
     *
     * @param report receives what would change, and what differs but stays
     */
    CompletableFuture<Commit> plan(PlanContext context, PlanReport report);

    /** The one write that makes the planned changes of a record. It is run only if the report has changes. */
    interface Commit {
        /** Returns false, and changes nothing, if the record has changed since it was planned. */
        CompletableFuture<Boolean> run();
    }
}
