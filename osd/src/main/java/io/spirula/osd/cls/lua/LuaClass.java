package io.spirula.osd.cls.lua;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassContext;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethod.Flag;
import io.spirula.osd.cls.ClassMethod.Result;
import io.spirula.osd.cls.ObjectClass;
import java.util.List;
import java.util.Set;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaValue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a client's script, and then one of the handlers that the script has registered. */
public final class LuaClass implements ObjectClass {
    private static final Logger LOG = LoggerFactory.getLogger(LuaClass.class);

    @Override
    public String name() {
        return "lua";
    }

    @Override
    public List<ClassMethod> methods() {
        Set<Flag> flags = Set.of(Flag.READ, Flag.WRITE);
        return List.of(
                new ClassMethod("eval_json", flags, (object, input) -> eval(object, EvalRequest.ofJson(input))),
                new ClassMethod("eval_bufferlist", flags, (object, input) -> eval(object, EvalRequest.decode(input))));
    }

    private static Result eval(ClassContext object, EvalRequest request) {
        try {
            return Sandbox.run(new ScriptBudget(object), lua -> eval(lua, object, request));
        } catch (LuaError e) {
            ScriptError error = ScriptError.of(e);
            LOG.info("a script failed: {}", Text.forLog(error.value()));
            return Result.failed(error.errno() == 0 ? Errno.EIO : error.errno());
        } catch (Abort e) {
            throw e.reason();
        }
    }

    private static Result eval(Sandbox lua, ClassContext object, EvalRequest request) {
        LuaValue metatable = Bufferlist.install(lua);
        ObjclassLibrary objclass = new ObjclassLibrary(lua, object, metatable);
        objclass.install();
        lua.compile(Text.string(Text.beforeNul(request.script())), lua.globals).call();
        if (request.handler().isEmpty()) {
            return Result.OK;
        }
        LuaValue handler = lua.globals.get(Text.string(Text.beforeNul(request.handler())));
        if (!handler.isfunction()) {
            return Result.failed(Errno.EOPNOTSUPP);
        }
        if (!objclass.isRegistered(handler)) {
            throw new ScriptError("the handler is not registered");
        }
        Bufferlist input = Bufferlist.of(lua, metatable, request.input());
        Bufferlist output = Bufferlist.of(lua, metatable, Bytes.EMPTY);
        Arguments results = new Arguments("return", handler.invoke(input, output), lua.budget);
        return new Result(results.count() == 0 ? 0 : (int) results.integer(results.count()), output.bytes());
    }
}
