package io.spirula.osd.op;

import static io.spirula.osd.op.OneObject.call;
import static io.spirula.osd.op.OneObject.writeFull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassBudget;
import io.spirula.osd.cls.ClassException;
import io.spirula.osd.cls.ObjectClasses;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the sandbox of the class lua. The OSD's clock stands still unless a test moves it, so only the counted limits
 * end these scripts. ObjectOperationsTest compares the results of ordinary scripts with those of stock Ceph.
 */
class LuaScriptsTest {
    private static final ObjectClasses CLASSES = ObjectClasses.installed().withLoadList(() -> Set.of("lua"));

    private final OneObject object = objectWith(CLASSES);

    private static OneObject objectWith(ObjectClasses classes) {
        OneObject object = new OneObject(classes, OpLimits.DEFAULT);
        object.run(writeFull("old data"));
        return object;
    }

    private static ObjectOp handler(String body) {
        String script = "function h(input, output) " + body + " end objclass.register(h)";
        Bytes fields = new Encoder().string(script).string("h").string("input").toBytes();
        return call(
                "lua",
                "eval_bufferlist",
                new Encoder().u8(1).u8(1).bytes(fields).toBytes());
    }

    private String output(String body) {
        OneObject.Executed executed = object.run(handler(body));
        assertThat(executed.result()).isZero();
        return executed.output(0).utf8();
    }

    @Test
    void theClassIsLoadedOnlyIfTheListNamesIt() {
        ObjectClasses byDefault = ObjectClasses.installed();
        assertThat(byDefault.find("lua", "eval_json")).isNull();
        assertThatThrownBy(() -> Calls.judged(objectWith(byDefault).environment, handler("")))
                .isInstanceOfSatisfying(
                        ClassException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EPERM));
        assertThat(byDefault.withLoadList(() -> Set.of("*")).find("lua", "eval_json"))
                .isNotNull();
        assertThat(CLASSES.find("lua", "eval_json")).isNotNull();
        assertThat(CLASSES.isKnown("lock")).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            ETIMEDOUT | while true do end
            ETIMEDOUT | local function f() return f() end f()
            ETIMEDOUT | setmetatable({}, {__call = function(t) return t() end})()
            ETIMEDOUT | load('while true do end', 'n', 't', {})()
            ETIMEDOUT | while true do pcall(error) end
            ETIMEDOUT | local copy = ('x'):rep(1e6) while big == copy do end
            ETIMEDOUT | local t = {[('x'):rep(1e6)] = 1} local k = ('x'):rep(1e6) while t[k] do end
            ETIMEDOUT | local s = (' '):rep(1e6) .. 1 while s + 1 do end
            ETIMEDOUT | local a = ('a'):rep(40) a:match(('a*'):rep(40) .. 'b')
            ETIMEDOUT | local a = ('a'):rep(1e5) a:find('.-.-b')
            ETIMEDOUT | local a = ('a'):rep(1e6) a:find(('a'):rep(1e5) .. 'b', 1, true)
            ETIMEDOUT | local a = ('('):rep(1e5) a:gsub('%b()', '')
            ETIMEDOUT | local a = ('a'):rep(1e5) for _ in a:gmatch('[' .. ('b'):rep(1e5) .. ']') do end
            ETIMEDOUT | table.move({}, 1, 2 ^ 62, 2)
            ETIMEDOUT | table.insert(setmetatable({}, {__len = function() return 2 ^ 50 end}), 1, 1)
            ETIMEDOUT | table.concat(setmetatable({}, {__index = function() return '' end}), '', 1, 2 ^ 50)
            ETIMEDOUT | while true do objclass.read(0, 1) end
            ETIMEDOUT | while true do objclass.log(20, 'line') end
            ETIMEDOUT | while true do string.format('%99d%99.99f', 1, 1e308) end
            ETIMEDOUT | local function f(...) return f(1, ...) end f()
            ETIMEDOUT | local function f(a, ...) return f(a, select(1, ...)) end f(1, 2, 3, 4, 5)
            ETIMEDOUT | local function f(...) return f(select(2, pcall(assert, ...))) end f(1, 2, 3, 4, 5)
            EOVERFLOW | local function f() f() end f()
            EOVERFLOW | local function f() return pcall(f) end f()
            EOVERFLOW | local function f() return (('a'):gsub('a', f)) end f()
            EOVERFLOW | local x = setmetatable({}, {__index = function(t, k) return t[k] end}).a
            EOVERFLOW | tostring(setmetatable({}, {__tostring = tostring}))
            EOVERFLOW | local function f(...) return f(1, ...) end f(table.unpack({}, 1, 1990))
            EOVERFLOW | local function f(...) return f(1, ...), 1 end f()
            EOVERFLOW | table.unpack({}, -2 ^ 62, 2 ^ 62)
            EOVERFLOW | string.byte(('x'):rep(1e6), 1, -1)
            ENOMEM    | string.rep('x', 2 ^ 40)
            ENOMEM    | string.rep('', 2 ^ 30, 'separator')
            ENOMEM    | local s = 'x' while true do s = s .. s end
            ENOMEM    | local t = setmetatable({}, {__concat = function() return big end}) while 1 .. 2 .. t do end
            ENOMEM    | local t = {} for i = 1, 1e9 do t[i] = i end
            ENOMEM    | local t while true do t = {t} end
            ENOMEM    | local f while true do local g = f f = function() return g end end
            ENOMEM    | local t = {} for i = 1, 1e4 do t[i] = big end table.concat(t)
            ENOMEM    | big:gsub('x', function() return big end)
            ENOMEM    | big:gsub('.+', ('%0'):rep(1e3))
            ENOMEM    | while true do ('%s%99s'):format(big, big) end
            ENOMEM    | while big:sub(2):upper() do end
            ENOMEM    | table.sort(setmetatable({}, {__len = function() return 2 ^ 40 end}))
            ENOMEM    | while true do input = input .. input end
            ENOMEM    | while true do output:append(big) end
            ENOMEM    | input:append(('x'):rep(1e6)) while true do objclass.write_full(input) end
            ENOMEM    | objclass.write(1e8, #input, input) objclass.read(0, 0)
            E2BIG     | load((' '):rep(1e5))
            """)
    void aScriptOverALimitFailsInSpiteOfPcallAndChangesNothing(String errno, String body) {
        String start = "local big = ('x'):rep(1e6) objclass.write_full(input) ";
        int result = object.result(handler(start + "pcall(function() " + body + " end) return 0"));
        assertThat(Errno.nameOf(-result)).isEqualTo(errno);
        assertThat(object.contents()).isEqualTo("old data");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "string.format('%999999999d', 1)",
                "string.format('%.999999999f', 1)",
                "string.match(('a'):rep(1e4), ('a?'):rep(1e4))",
                "local t = {} setmetatable(t, {__call = t})()",
                "getmetatable(input).__call = input input()",
                "local t = {} return setmetatable(t, {__index = t}).a",
                "assert(load(('('):rep(1e4)))",
                "assert(load('\\27LuaR\\0\\1\\4\\4\\4\\8\\0'))",
                "string.dump(h)"
            })
    void otherAbuseIsAnOrdinaryError(String body) {
        assertThat(output("output:append(tostring((pcall(function() " + body + " end))))"))
                .isEqualTo("false");
    }

    @Test
    void theDeepestScriptFitsIntoTheStack() {
        assertThat(output("""
                local function wide(n, ...) if n == 0 then return select('#', ...) end return wide(n - 1, 1, ...) end
                local function deep(n)
                  if n == 0 then return wide(300) + select('#', table.unpack({}, 1, 1990)) end
                  return (('a'):gsub('a', function() return deep(n - 1) end))
                end
                output:append(deep(95))
                """)).isEqualTo("2290");
    }

    @Test
    void aLongScriptIsRefused() {
        assertThat(object.result(handler(" ".repeat(70_000)))).isEqualTo(-Errno.E2BIG);
    }

    @Test
    void aScriptThatOverwhelmsTheCompilerFails() {
        assertThat(object.result(handler("a,".repeat(30_000) + "a = 1"))).isEqualTo(-Errno.EIO);
    }

    @Test
    void aLongTableConstructorKeepsItsElements() {
        assertThat(output("output:append(#{" + "1,".repeat(28_000) + "} .. '')"))
                .isEqualTo("28000");
    }

    @Test
    void pcallDoesNotKeepAScriptFromWaitingForItsData() {
        OpExecution x = CallsTest.runWithSlowDisk(object, handler("""
                local function read(offset, length)
                  local ok, data = pcall(objclass.read, offset, length)
                  while not ok do end
                  return data:str()
                end
                output:append(read(4, 4) .. read(0, 3))
                read(math.random(0, 7), 1)
                """));
        assertThat(x.result()).isZero();
        assertThat(x.outcomes().getFirst().output().utf8()).isEqualTo("dataold");
    }

    @ParameterizedTest
    @ValueSource(strings = {"objclass.getxattrs", "objclass.create"})
    void pcallDoesNotCatchTheEndOfTheMethodsBudget(String function) {
        OneObject limited = objectWith(CLASSES.withBudget(new ClassBudget(3, 3, Duration.ofSeconds(1))));
        limited.tick = Duration.ofNanos(1);
        assertThat(limited.result(handler("while true do pcall(" + function + ") end")))
                .isEqualTo(-Errno.EIO);
        assertThat(limited.passed.toNanos()).as("the reads of the clock").isLessThan(100);
    }

    @Test
    void theClockEndsAScriptThatNeverUsesItsObject() {
        object.tick = Duration.ofMillis(10);
        assertThat(object.result(handler("pcall(function() while true do end end)")))
                .isEqualTo(-Errno.EIO);
        assertThat(object.passed).isLessThan(Duration.ofMillis(1100));
    }

    @ParameterizedTest
    @ValueSource(ints = {OpExecution.SUSPENDED, OpExecution.AGAIN})
    void aResultCannotSuspendTheOperation(int code) {
        assertThat(object.result(handler("return " + code))).isEqualTo(-Errno.EIO);
    }

    @Test
    void callsShareNothing() {
        assertThat(output("""
                left = 1 objclass.left = 1 getmetatable(input).left = 1 getmetatable('').left = 1
                string.upper = string.lower
                output:append(('A'):upper())
                """)).isEqualTo("a");
        assertThat(output("""
                assert(not (left or objclass.left or input.left or getmetatable('').left))
                output:append(('a'):upper())
                """)).isEqualTo("A");
    }

    @Test
    void aScriptBehavesTheSameInEveryRun() {
        String script = """
                local t = setmetatable({}, {__mode = 'k'})
                for i = 1, 50 do t[{}] = i t[function() end] = i t[bufferlist.new()] = i t[('a'):gmatch('a')] = i end
                for k, v in pairs(t) do output:append(tostring(k) .. v .. math.random(1000)) end
                """;
        assertThat(output(script)).isEqualTo(output(script));
    }

    @Test
    void errorsNameTheirLine() {
        assertThat(output("\noutput:append(select(2, pcall(function() error('no') end)))"))
                .isEqualTo("script:2: no");
    }
}
