/**
 * The object class {@code lua}: runs scripts that clients send. LuaJ compiles and interprets them. The libraries are
 * this package's own, because LuaJ's cannot be stopped while they work. No other package may import LuaJ. Ceph:
 * cls_lua.
 */
package io.spirula.osd.cls.lua;
