package io.spirula.osd.cls.hello;

import static io.spirula.osd.cls.ClassMethod.Flag.PROMOTE;
import static io.spirula.osd.cls.ClassMethod.Flag.READ;
import static io.spirula.osd.cls.ClassMethod.Flag.WRITE;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethod.Result;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.ListingFilter;
import io.spirula.osd.cls.ObjectClass;
import io.spirula.osd.cls.XattrListingFilter;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The example object class {@code hello}, which returns, stores and replays greetings. */
public final class HelloClass implements ObjectClass {
    private static final int LONGEST_NAME = 100;
    private static final int LONGEST_GREETING = 1100;

    @Override
    public String name() {
        return "hello";
    }

    @Override
    public List<ClassMethod> methods() {
        return List.of(
                new ClassMethod("say_hello", Set.of(READ), HelloClass::sayHello),
                new ClassMethod("record_hello", Set.of(WRITE, PROMOTE), HelloClass::recordHello),
                new ClassMethod("replay", Set.of(READ), HelloClass::replay),
                new ClassMethod("turn_it_to_11", Set.of(READ, WRITE, PROMOTE), HelloClass::turnItTo11),
                new ClassMethod("write_return_data", Set.of(WRITE), HelloClass::writeReturnData),
                new ClassMethod("writes_dont_return_data", Set.of(WRITE), HelloClass::writeReturnData),
                new ClassMethod("write_too_much_return_data", Set.of(WRITE), HelloClass::writeTooMuchReturnData),
                new ClassMethod("bad_reader", Set.of(WRITE), HelloClass::replay),
                new ClassMethod("bad_writer", Set.of(READ), HelloClass::badWriter));
    }

    @Override
    public Map<String, ListingFilter.Factory> filters() {
        return Map.of("hello", XattrListingFilter::decode);
    }

    /** Returns a greeting. Does not use the object. */
    private static Result sayHello(ClassMethodContext object, Bytes name) {
        return name.size() > LONGEST_NAME ? Result.failed(Errno.EINVAL) : Result.of(greeting(name));
    }

    private static Bytes greeting(Bytes name) {
        return Bytes.concat(List.of(Bytes.of("Hello, "), name.isEmpty() ? Bytes.of("world") : name, Bytes.of("!")));
    }

    /** Creates the object with a greeting, and notes the caller in an attribute. */
    private static Result recordHello(ClassMethodContext object, Bytes name) {
        if (name.size() > LONGEST_NAME) {
            return Result.failed(Errno.EINVAL);
        }
        if (object.exists()) {
            return Result.failed(Errno.EEXIST);
        }
        object.writeFull(greeting(name));
        object.setAttribute(Bytes.of("said_by"), origin(object));
        return Result.OK;
    }

    private static Bytes origin(ClassMethodContext object) {
        return Bytes.of(object.caller() + " " + object.callerAddress());
    }

    /** Returns the recorded greeting. As {@code bad_reader}, it fails, because that method has no read flag. */
    private static Result replay(ClassMethodContext object, Bytes input) {
        return Result.of(object.read(0, LONGEST_GREETING));
    }

    /** Changes the recorded greeting to capital letters. */
    private static Result turnItTo11(ClassMethodContext object, Bytes input) {
        if (!input.isEmpty()) {
            return Result.failed(Errno.EINVAL);
        }
        byte[] text = object.read(0, LONGEST_GREETING).toArray();
        for (int i = 0; i < text.length; i++) {
            if (text[i] >= 'a' && text[i] <= 'z') {
                text[i] = (byte) (text[i] - 'a' + 'A');
            }
        }
        object.writeFull(Bytes.wrap(text));
        object.setAttribute(Bytes.of("amplified_by"), origin(object));
        return Result.OK;
    }

    /** Changes the object and returns data, which only clients that ask for it receive. */
    private static Result writeReturnData(ClassMethodContext object, Bytes input) {
        object.setAttribute(Bytes.of("foo"), Bytes.of("bar"));
        return input.isEmpty()
                ? new Result(42, Bytes.of("you might see this"))
                : new Result(-Errno.EINVAL, Bytes.of("too much input data!"));
    }

    /** Returns more data than a write may return (osd_max_write_op_reply_len), to test that limit. */
    private static Result writeTooMuchReturnData(ClassMethodContext object, Bytes input) {
        object.setAttribute(Bytes.of("foo"), Bytes.of("bar"));
        return new Result(42, Bytes.of("you should not see this because it is toooooo long. ".repeat(10)));
    }

    /** Implements {@code bad_writer}, which fails on purpose: it writes without declaring the WRITE flag. */
    private static Result badWriter(ClassMethodContext object, Bytes input) {
        object.writeFull(input);
        return Result.OK;
    }
}
