package io.spirula.tools.rgwadmin;

import io.spirula.common.config.Config;
import io.spirula.common.env.Futures;
import io.spirula.common.format.Formatter;
import io.spirula.common.json.JsonFormatter;
import io.spirula.rgw.admin.AdminError;
import io.spirula.rgw.admin.AdminException;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.admin.BucketAdmin;
import io.spirula.rgw.admin.UserAdmin;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.EncryptionKeys;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.stream.BackgroundTasks;
import io.spirula.rgw.sync.MultisiteAgent;
import io.spirula.rgw.sync.OpenZone;
import io.spirula.rgw.usage.UsageLog;
import io.spirula.rgw.xml.XmlFormatter;
import io.spirula.rgw.zone.RealmMembership;
import io.spirula.rgw.zone.ZoneConfigStore;
import io.spirula.tools.CommandFailed;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One run of a {@code radosgw-admin} command: the gateway, the parsed options and the output streams.
 *
 * @param err for messages that accompany a success
 */
record AdminInvocation(
        OpenZone zone,
        UserAdmin users,
        AdminParameters parameters,
        Config config,
        Map<String, String> environment,
        StandardInput in,
        PrintStream out,
        PrintStream err) {
    /** Opens the standard input of the command's caller. */
    interface StandardInput {
        InputStream open() throws IOException;
    }

    MultisiteAgent site() {
        return zone.site();
    }

    GatewayMetadata metadata() {
        return zone.gateway().metadata();
    }

    ObjectStorage storage() {
        return zone.gateway().storage();
    }

    EncryptionKeys keys() {
        return zone.gateway().keys();
    }

    IdGenerator ids() {
        return zone.gateway().ids();
    }

    BackgroundTasks background() {
        return zone.gateway().background();
    }

    UsageLog usageLog() {
        return zone.gateway().usageLog();
    }

    BucketAdmin buckets() {
        return new BucketAdmin(metadata(), storage(), ids());
    }

    ZoneConfigStore store() {
        return site().store();
    }

    /** Reads the current period and the identity of this zone. */
    RealmMembership membership() {
        return Futures.await(store().membership());
    }

    /** Returns an option, or an empty text if it is missing. */
    String text(String option) {
        return parameters.text(option);
    }

    boolean has(String option) {
        return parameters.has(option);
    }

    /** Returns whether the option {@code --yes-i-really-mean-it} is given. */
    boolean isForced() {
        return parameters.isOn("yes-i-really-mean-it");
    }

    /** Returns a copy of this invocation in which the option {@code name} is set to {@code value}. */
    AdminInvocation withParameter(String name, String value) {
        return new AdminInvocation(zone, users, parameters.with(name, value), config, environment, in, out, err);
    }

    /**
     * Starts an asynchronous admin operation, and returns its result. If the operation is refused, the command ends
     * with an error message.
     *
     * @param failure the beginning of that error message
     */
    <T> T await(String failure, Supplier<CompletableFuture<T>> function) {
        try {
            return Futures.await(function.get());
        } catch (AdminException e) {
            throw new CommandFailed(e.error().exitCode(), failure + e.getMessage());
        } catch (S3Exception e) {
            throw new CommandFailed(failure + e.getMessage());
        }
    }

    /** Returns an option that the command needs. */
    String required(String option) {
        return required(option, "ERROR: --" + option + " was not specified");
    }

    /** Returns an option that the command needs. Fails with the message {@code missing} if it is empty. */
    String required(String option, String missing) {
        if (parameters.text(option).isEmpty()) {
            throw CommandFailed.invalid(missing);
        }
        return parameters.text(option);
    }

    /** Returns the elements of a command-line option whose value is a list. */
    List<String> list(String option) {
        return Stream.of(parameters.text(option).split("[,\\s]+"))
                .filter(part -> !part.isEmpty())
                .toList();
    }

    /** Returns the bucket that {@code --bucket} names. Fails if there is none. */
    Bucket bucket() {
        return bucket("could not get bucket info for bucket=" + required("bucket"));
    }

    /** Returns the bucket that {@code --bucket} names. Fails with the message {@code missing} if there is none. */
    Bucket bucket(String missing) {
        return await("", () -> buckets().find(parameters, AdminError.NO_SUCH_BUCKET.exception(missing)));
    }

    /** Fails if {@code --uid} comes with {@code --bucket}, and that user or its account does not own the bucket. */
    void requireOwner() {
        if (has("uid")
                && !text("bucket").isEmpty()
                && !bucket().owner().equals(ImportCommand.owner(this).id())) {
            throw CommandFailed.invalid("ERROR: the bucket " + text("bucket") + " belongs to " + bucket().owner()
                    + ", not to " + text("uid"));
        }
    }

    /** Returns the value of a numeric option, or {@code otherwise} if the option is absent. */
    long number(String option, long otherwise) {
        return parameters.number(option, otherwise);
    }

    /** Returns a formatter for the output format that {@code --format} selects. */
    Formatter formatter() {
        return isXml() ? new XmlFormatter(indents()) : indents() ? JsonFormatter.pretty() : JsonFormatter.compact();
    }

    private boolean indents() {
        return parameters.isOn("pretty-format", true);
    }

    private boolean isXml() {
        return parameters.text("format").equals("xml");
    }

    /** Prints the document that {@code writer} writes. */
    void show(Consumer<Formatter> writer) {
        Formatter document = formatter();
        writer.accept(document);
        print(document);
    }

    /** Prints an object whose members {@code writer} writes. */
    void showObject(String name, Consumer<Formatter> writer) {
        show(document -> document.object(name, () -> writer.accept(document)));
    }

    void print(Formatter document) {
        out.print(document);
        if (isXml() || !indents()) {
            out.println();
        }
    }
}
