package io.spirula.osd.cls.lua;

import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassContext;
import io.spirula.osd.cls.ClassException;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the work and the memory of one run of a script, and aborts the script at a limit. Callers pay before they work
 * or allocate. Memory is never paid back, so that the outcome does not depend on the garbage collector.
 */
final class ScriptBudget {
    private static final Logger LOG = LoggerFactory.getLogger(ScriptBudget.class);

    /** A step is an instruction, or about as much work in a library. */
    static final long STEPS_MAX = 5_000_000;

    static final long BYTES_MAX = 32 << 20;

    /** The most calls in progress. With {@link #VALUES_MAX}, this keeps a script within a thread's stack. */
    static final int DEPTH_MAX = 200;

    /** The most arguments or results of a call. */
    static final int VALUES_MAX = 2_000;

    /** The compiler needs quadratic time for some texts. */
    static final int SCRIPT_BYTES_MAX = 64 << 10;

    private static final int BYTES_PER_STEP = 32;

    /** The clock ends scripts whose steps are slow, such as those with many colliding keys in a table. */
    private static final int STEPS_PER_CLOCK_READ = 32;

    private final ClassContext object;
    private long steps;
    private long nextClockRead;
    private long bytes;
    private int depth;

    ScriptBudget(ClassContext object) {
        this.object = object;
    }

    void step(long count) {
        check(count <= STEPS_MAX - steps, Errno.ETIMEDOUT, "steps", STEPS_MAX);
        steps += count;
        if (steps >= nextClockRead) {
            nextClockRead = steps + STEPS_PER_CLOCK_READ;
            try {
                object.checkTime();
            } catch (RuntimeException e) {
                throw new Abort(e);
            }
        }
    }

    /** Pays for reading bytes. */
    void scan(long lengthBytes) {
        step(lengthBytes / BYTES_PER_STEP);
    }

    /** Pays for comparing a value or converting it to a number, which takes time if it is a long string. */
    void scan(@Nullable LuaValue value) {
        if (value instanceof LuaString string) {
            scan(string.length());
        }
    }

    void allocate(long lengthBytes) {
        check(lengthBytes <= BYTES_MAX - bytes, Errno.ENOMEM, "bytes of memory", BYTES_MAX);
        bytes += lengthBytes;
        scan(lengthBytes);
    }

    /** Pays for a list of arguments or results. LuaJ may link its values, so that visiting all takes quadratic time. */
    void values(long count) {
        check(count <= VALUES_MAX, Errno.EOVERFLOW, "values in a list", VALUES_MAX);
        step(count + count * count / 256);
    }

    void compile(int lengthBytes) {
        check(lengthBytes <= SCRIPT_BYTES_MAX, Errno.E2BIG, "bytes of text", SCRIPT_BYTES_MAX);
        allocate(1024 + 32L * lengthBytes);
    }

    void enter() {
        check(++depth <= DEPTH_MAX, Errno.EOVERFLOW, "nested calls", DEPTH_MAX);
    }

    void leave() {
        depth--;
    }

    private static void check(boolean within, int errno, String unit, long limit) {
        if (!within) {
            LOG.info("a script exceeds its limit of {} {}", limit, unit);
            throw new Abort(new ClassException(errno));
        }
    }
}
