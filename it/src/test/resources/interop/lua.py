#!/usr/bin/python3
"""Runs scripts with the object class lua through python3-rados, and prints the result of each.

  lua.py CEPH_CONF > it/src/test/resources/interop/lua.txt     recorded from a stock cluster
  lua.py CEPH_CONF                                             the results of our cluster

The OSDs' option osd_class_load_list must name the class.
"""
import errno
import json
import struct
import sys

import rados

POOL = "lua"
TIMEOUTS = {"rados_osd_op_timeout": "20", "rados_mon_op_timeout": "20", "client_mount_timeout": "20"}

# The handlers' bodies see their input as `input`, the library as `o`, and these functions.
PRELUDE = """local o = objclass
local function bl(s) local b = bufferlist.new() b:append(s) return b end
local function all(...) local t = table.pack(...) for i = 1, t.n do t[i] = tostring(t[i]) end
  return table.concat(t, ' ') end
local function listed(t) local l = {}
  for k, v in pairs(t) do l[#l + 1] = k .. '=' .. (v == true and 'true' or v:str()) end
  table.sort(l) return table.concat(l, ',') end
local function fails(...) return not pcall(...) end
"""


def text(raw):
    return struct.pack("<I", len(raw)) + raw


def call(name, method, request):
    try:
        code, output = io.execute(name, "lua", method, request)
        return repr(output) if code > 2 or output == b"" or b"#" in output else f"code {code}"
    except rados.Error as e:
        return errno.errorcode.get(e.errno, f"errno {e.errno}")


def script(source, handler="", name="object"):
    body = text(source.encode()) + text(handler.encode()) + text(b"in\0put")
    return call(name, "eval_bufferlist", b"\1\1" + text(body))


def handle(body, name="object"):
    return script(f"{PRELUDE}function h(input, output) {body} end o.register(h)", "h", name)


def run(*bodies, name="object"):
    for body in bodies:
        print(f"{name}: {body}: {handle(body, name)}")


def show(*expressions, name="object"):
    for expression in expressions:
        print(f"{name}: {expression}: {handle(f'output:append([[#]] .. all({expression}))', name)}")


def requests():
    registered = "function f() end objclass.register(f)"
    for source, handler in [
            ("", ""), ("=", ""), ("error('no')", ""), ("return -5", ""), ("x = 1", "x"), ("", "f"), (registered, ""),
            (registered, "f"), ("function f() end", "f"), (registered + " objclass.register(f)", ""),
            ("objclass.register(f)", ""), ("objclass.register('f')", ""), ("x = 1\0 =", "")]:
        print(f"script {source!r}, handler {handler!r}: {script(source, handler)}")
    print("truncated request:", call("object", "eval_bufferlist", b"\1\1" + text(text(b""))))
    print("unknown method:", call("object", "eval", b"x"))
    echo = json.dumps("function e(i, o) o:append('#' .. i:str()) end objclass.register(e)")
    for rest in [', "handler": "e", "input": "hi"}', ', "handler": "e", "input": "hi",}', ', "handler": "e"}',
                 ', "handler": "e", "input": "a\\n\\u00e9", "more": [{"input": 1}]} rest', ', "handler": ""}', "}",
                 ', "handler": 1}', ', "handler": "e", "input": 1}', ', "handler": "e"']:
        print(f"json {rest}:", call("object", "eval_json", ('{"script": ' + echo + rest + "\0").encode()))
    for request in ["[]", "x", '{"handler": ""}', '{"script": 1, "handler": ""}']:
        print(f"json {request}:", call("object", "eval_json", request.encode() + b"\0"))
    run("", "return 0", "return 1", "return -1", "return '2'", "return '-2'", "return nil", "return {}", "return 'x'",
        "return 1.5", "return -2, -3", "return -9999", "error({})", "output:append('#') return -o.ERANGE")


def objects():
    run("o.remove()", "o.stat()", "o.read(0, 1)", "o.getxattr('a')", "o.getxattrs()", "o.map_get_val('a')",
        "o.map_get_keys('', 1)", "o.map_get_vals('', '', 1)", "o.map_read_header()", "o.map_clear()",
        "o.map_remove_key('a')", "o.create() error('undone')", "o.create() return -o.EDOM", "o.stat()", name="missing")
    show("pcall(o.stat)", "pcall(function() o.remove() end)", "pcall(pcall, o.stat)", name="missing")
    run("o.create(true)", "o.create(true)", "o.create(false)", "pcall(o.create, true)",
        "local _, code = pcall(o.create, true) return code", "pcall(o.create, true) error('other')", "o.remove()",
        "o.write(2, #input, input)", "o.write(0, 2, input)", "o.write(0, 1, 'x')", "o.write(2 ^ 30, 6, input)")
    print("data:", io.read("object"))
    io.write_full("plain", b"data")
    show("select(2, o.stat()) > 1e9", name="plain")
    show("(o.stat())", "o.read(0, 0):str()",
         "o.read(3, 100):str()", "#o.read(100, 1)", "o.current_version() > 0", "o.current_subop_num()",
         "(o.stat()), o.current_subop_num()", "o.current_subop_version() == o.current_version() .. '.0'")
    run("o.write_full(bl('new'))", "o.setxattr('a', input) o.setxattr(2, bl('')) o.setxattr('b\\0c', bl('v'))",
        "o.getxattr('none')", "o.setxattr('a', 'text')")
    print("data:", io.read("object"), "attributes:", sorted(io.get_xattrs("object")))
    show("o.getxattr('a'):str()", "listed(o.getxattrs())", "listed(o.map_get_keys('', 5))", "#o.map_read_header()")
    run("o.map_set_val('k', input)", "o.map_set_vals({})", "o.map_set_vals({'one', 'two', ka = 'a', kb = 'b'})",
        "o.map_set_vals({a = {}})", "o.map_set_vals({a = 1})", "o.map_set_vals({[true] = 'a'})", "o.map_set_vals(1)",
        "o.map_write_header(bl('header'))", "o.map_get_val('none')", "o.map_remove_key('2')", "o.map_remove_key('x')")
    show("o.map_get_val('k'):str()", "listed(o.map_get_keys('', 2))", "listed(o.map_get_keys('k', -1))",
         "listed(o.map_get_keys('', 0))", "listed(o.map_get_vals('', '', 9))", "listed(o.map_get_vals('k', 'k', 1))",
         "o.map_read_header():str()")
    run("o.map_clear()")
    show("listed(o.map_get_vals('', '', 9))", "#o.map_read_header()",
         "o.log()", "o.log(1)", "o.log(20, 'a', 2, true, nil, {})", "o.log(-1, 'a')", "o.log('20', 'b')",
         "o.EPERM, o.EFAULT, o.EBUSY, o.ENOTTY, o.EFBIG, o.ERANGE, o.ENODATA",
         "bl('') == bl(''), bl('a') == bl('a'), bl('a') == bl('ab'), bl('a') == 'a', type(input), #input",
         "bl('a') < bl('b'), bl('a') <= bl('a'), bl('ab') < bl('a'), bl('\\200') < bl('a')",
         "(bl('a') .. bl('b')):str(), fails(function() return bl('a') .. 'b' end), fails(input.append, input, 1)")


def language():
    show("io, os, require, package, debug, coroutine, dofile, loadfile, xpcall, cls, cmsgpack, luajava, utf8",
         "1 .. '', 0.1 .. '', 1 / 3, -1e100, 2 ^ 0.5, 7 % -3, 4294967296 * 1000, '10' + 1 == 11, 1 / 0, 1e-5",
         "tonumber('0x10'), tonumber(' 1.5 '), tonumber('z', 36), tonumber('x'), select(-1, 1, 2), select('#')",
         "pcall(error, 'a', 0)", "select(2, pcall(error, {7}))[1], pcall(assert, false, 'b')", "pcall(assert, 1, 2)",
         "load('return ...')(4), load('return x', 'n', 't', {x = 5})(), (load('='))",
         "'a' .. 'b' .. setmetatable({}, {__concat = function(l, r) return r .. '!' end}) .. 'c' .. 1",
         "setmetatable({}, {__call = function(_, a) return a end})(3), getmetatable('').__index == string",
         "setmetatable({}, {__tostring = function() return 't' end})",
         "#setmetatable({}, {__len = function() return 4 end})",
         "getmetatable(setmetatable({}, {__metatable = 1})), setmetatable({}, {__index = {a = 2}}).a, rawlen({1})",
         "('hello'):sub(2, -2), ('hello'):sub(-9, 2), ('a'):sub(3), ('ab'):rep(3, '-'), ('a'):rep(-1), ('aB'):upper()",
         "('aB'):lower(), ('abc'):reverse(), string.char(65, 255), ('abc'):len(), ('abc'):byte(-2, 9)",
         "('%5d|%-5d|%05d|%+.3d|%x|%#X|%o|%c|%%'):format(1, 2, -3, 4, -1, 255, 8, 65)",
         "('%f|%.0f|%8.2f|%e|%.1E|%g|%g|%g|%08.3g|%.0e'):format(1.5, 2.5, -1.005, 1234.5, 0, 1e-5, 1e6, 100, 2.5, 25)",
         "('%5s|%-5s|%.2s|%s|%q'):format('a', 'b', 'cde', nil, 'a\\0001\\n\\r\"')",
         "fails(string.format, '%100d', 1), fails(string.format, '%d', 1.5), fails(string.format, '%y', 1)",
         "('a.b'):find('.', 1, true)", "('abc'):find('(b)(c)')", "('abc'):find('', 4)", "('abc'):find('', 5)",
         "('abab'):find('^a', 3)", "('k = 12'):match('^(%a+)%s*=%s*(%d+)$')", "('abc'):match('()b()')",
         "('x(a(b))y'):match('%b()'), ('THE fox'):match('%f[%l]%a+'), ('abab'):match('(ab)%1')",
         "('<a><b>'):match('<.->')",
         "('a]-^'):match('[]^-]+'), ('abc1'):match('[^a-b%d]'), ('ac'):match('ab?c'), ('b'):match('a+')",
         "('$a'):match('$a')",
         "('abc'):gsub('', '-')", "('a b'):gsub('%w*', '<%0>')",
         "('aaa'):gsub('^a', '%1%%')", "('aaa'):gsub('a', 1, 2)",
         "('a b'):gsub('%a', {a = 1})", "('k=v'):gsub('(%a)=(%a)', function(k, v) return v .. k end)",
         "(function() local r = '' for k, v in ('a=1,b=2'):gmatch('(%a)=(%d)') do r = r .. v .. k end return r end)()",
         "fails(string.match, 'a', '['), fails(string.match, 'a', '%'), fails(string.match, 'a', '(a'), "
         "fails(string.gsub, 'a', 'a', '%2')",
         "table.concat({1, 'b', 2.5}, ',', 2), fails(table.concat, {{}}), table.unpack({1, 2, 3}, 2, 4)",
         "(function() local t = {3, 1, 2} table.insert(t, 1, 5) table.insert(t, 4) table.sort(t, function(a, b) "
         "return a > b end) return table.remove(t, 2), table.remove(t), table.concat(t) end)()",
         "table.concat(table.move({1, 2, 3}, 1, 3, 2)), table.remove({}), fails(table.insert, {}, 3, 1)",
         "math.floor(-1.5), math.ceil(1.2), math.max(1, 3, 2), math.min(2, -1), math.fmod(-7, 3), math.pi, math.log(2)",
         "math.type(1), math.type(1.5), math.tointeger(1.5), math.random(4, 4), math.log(8, 2) == 3")


with rados.Rados(conffile=sys.argv[1], conf=TIMEOUTS) as cluster:
    cluster.mon_command(json.dumps({"prefix": "osd pool create", "pool": POOL, "pg_num": 1}), b"")
    cluster.wait_for_latest_osdmap()
    with cluster.open_ioctx(POOL) as io:
        requests()
        objects()
        language()
    cluster.mon_command(json.dumps(
        {"prefix": "osd pool delete", "pool": POOL, "pool2": POOL, "yes_i_really_really_mean_it": True}), b"")
