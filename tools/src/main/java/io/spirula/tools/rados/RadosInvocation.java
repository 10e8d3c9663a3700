package io.spirula.tools.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.op.OsdOp;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.librados.WriteOperation;
import io.spirula.librados.striper.Striper;
import io.spirula.tools.CommandFailed;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One run of the {@code rados} command, with its cluster, its arguments and its standard streams.
 *
 * @param pool the pool that the command works on; null if it needs none
 */
record RadosInvocation(
        Rados rados, @Nullable IoCtx pool, RadosArguments arguments, InputStream in, PrintStream out, PrintStream err) {
    /**
     * Runs a librados call and returns its result. If the call fails, the command ends with an error message that
     * begins with {@code what}.
     */
    static <T extends @Nullable Object> T fetch(String what, Supplier<T> call) {
        try {
            return call.get();
        } catch (RadosException e) {
            throw failed(what, e);
        }
    }

    /** Makes a call without a result, like {@link #fetch}. */
    static void attempt(String what, Runnable call) {
        try {
            call.run();
        } catch (RadosException e) {
            throw failed(what, e);
        }
    }

    static CommandFailed failed(String what, RadosException e) {
        return new CommandFailed(what + ": " + CephStyleFormatting.error(e));
    }

    IoCtx io() {
        return CommandFailed.required(pool, "pool name was not specified");
    }

    /** Returns the words after the name of the operation. */
    List<String> words() {
        return arguments.words().subList(1, arguments.words().size());
    }

    /**
     * Returns the words after the name of the operation.
     *
     * @throws CommandFailed if there are fewer than {@code atLeast}
     */
    List<String> words(int atLeast) {
        if (words().size() < atLeast) {
            throw new CommandFailed(arguments.words().get(0) + " needs more arguments; -h or --help for usage");
        }
        return words();
    }

    /**
     * Returns one of the words after the name of the operation.
     *
     * @throws CommandFailed if it is missing
     */
    String word(int index) {
        return words(index + 1).get(index);
    }

    /** Returns the name of the object that the command is for. */
    Bytes object() {
        return Bytes.of(word(0));
    }

    /** Returns the object with a name: a striped one with {@code --striper}, and otherwise a plain one. */
    PlainOrStripedObject stored(Bytes name) {
        return arguments.has("--striper")
                ? new ObjectOfStriper(Striper.of(io()).object(name))
                : new PlainObject(io(), name, arguments.has("--force-full") ? OsdOp.FLAG_FULL_FORCE : 0);
    }

    /** Returns the command's object. */
    PlainOrStripedObject stored() {
        return stored(object());
    }

    /** Formats an object's name for messages, as {@code pool/object}. */
    String path(Object object) {
        return io().poolName() + "/" + object;
    }

    /** Formats the name of the command's object for messages, as {@code pool/object}. */
    String path() {
        return path(object());
    }

    /**
     * Applies a write operation to the object that the command names. If it fails, the command ends with an error
     * message that begins with {@code what}.
     */
    void change(String what, WriteOperation operation) {
        attempt(what, () -> io().operate(object(), operation));
    }
}
