package io.spirula.osd.cls.lua;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.luaj.vm2.Lua;
import org.luaj.vm2.LuaClosure;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Prototype;
import org.luaj.vm2.Varargs;
import org.luaj.vm2.lib.DebugLib;

/**
 * Charges a script for each instruction before LuaJ executes it, as LuaJ's debugger.
 *
 * <p>LuaJ would concatenate strings and create tables without a charge, so this class executes these two instructions
 * itself. {@link #prepare} replaces them with instructions that do nothing, and keeps the original code behind the
 * function's end.
 */
final class Metering extends DebugLib {
    /** Moves the first register to itself. */
    private static final int NO_OPERATION = Lua.OP_MOVE;

    /** A call of a Lua function in progress. */
    private static final class Frame {
        final Prototype function;
        final LuaValue[] registers;
        int counter;

        /** The register into which the previous instruction has put a new closure, or -1. */
        int newClosure = -1;

        Frame(Prototype function, LuaValue[] registers) {
            this.function = function;
            this.registers = registers;
        }

        LuaValue operand(int index) {
            return Lua.ISK(index) ? function.k[Lua.INDEXK(index)] : registers[index];
        }
    }

    private final Sandbox lua;
    private final ScriptBudget budget;
    private final List<Frame> frames = new ArrayList<>();

    Metering(Sandbox lua, ScriptBudget budget) {
        this.lua = lua;
        this.budget = budget;
    }

    /** Changes a compiled function, and the functions within it, for execution with this class. */
    static void prepare(Prototype function) {
        int length = function.code.length;
        int[] code = Arrays.copyOf(function.code, 2 * length);
        System.arraycopy(function.code, 0, code, length, length);
        int at = 0;
        while (at < length) {
            int operation = Lua.GET_OPCODE(code[at]);
            if (operation == Lua.OP_CONCAT || operation == Lua.OP_NEWTABLE) {
                code[at] = NO_OPERATION;
            }
            boolean operandFollows = operation == Lua.OP_SETLIST && Lua.GETARG_C(code[at]) == 0;
            at += operandFollows ? 2 : 1;
        }
        function.code = code;
        for (Prototype inner : function.p) {
            prepare(inner);
        }
    }

    @Override
    public void onCall(LuaClosure closure, Varargs arguments, LuaValue[] registers) {
        budget.enter();
        budget.step(1 + registers.length / 8);
        frames.add(new Frame(closure.p, registers));
    }

    @Override
    public void onReturn() {
        frames.removeLast();
        budget.leave();
    }

    @Override
    public void onInstruction(int counter, Varargs open, int top) {
        budget.step(1);
        Frame frame = frames.getLast();
        frame.counter = counter;
        LuaValue[] registers = frame.registers;
        if (frame.newClosure >= 0) {
            LuaClosure created = registers[frame.newClosure].checkclosure();
            registers[frame.newClosure] = lua.closure(created.p, created.upValues);
            frame.newClosure = -1;
        }
        int instruction = frame.function.code[frame.function.code.length / 2 + counter];
        int a = Lua.GETARG_A(instruction);
        int b = Lua.GETARG_B(instruction);
        int c = Lua.GETARG_C(instruction);
        switch (Lua.GET_OPCODE(instruction)) {
            case Lua.OP_NEWTABLE -> registers[a] = lua.table();
            case Lua.OP_CONCAT -> registers[a] = concatenate(registers, b, c);
            case Lua.OP_CLOSURE -> frame.newClosure = a;
            case Lua.OP_ADD,
                    Lua.OP_SUB,
                    Lua.OP_MUL,
                    Lua.OP_DIV,
                    Lua.OP_MOD,
                    Lua.OP_POW,
                    Lua.OP_EQ,
                    Lua.OP_LT,
                    Lua.OP_LE -> {
                budget.scan(frame.operand(b));
                budget.scan(frame.operand(c));
            }
            case Lua.OP_UNM -> budget.scan(registers[b]);
            case Lua.OP_FORPREP -> {
                for (int i = a; i < a + 3; i++) {
                    budget.scan(registers[i]);
                }
            }
            case Lua.OP_CALL, Lua.OP_TAILCALL, Lua.OP_SETLIST -> budget.values(b == 0 ? top - a - 1 : b / 8);
            case Lua.OP_RETURN -> budget.values(b == 0 ? top - a : b / 8);
            default -> {}
        }
    }

    /** Concatenates from the right, and joins each run of strings and numbers at once. */
    private LuaValue concatenate(LuaValue[] registers, int first, int last) {
        LuaValue right = registers[last];
        int end = last;
        while (end > first) {
            int start = end;
            while (right.isstring() && start > first && registers[start - 1].isstring()) {
                start--;
            }
            if (start == end) {
                right = registers[--end].concatmt(right);
            } else {
                Text joined = lua.text();
                for (int i = start; i < end; i++) {
                    joined.add(registers[i]);
                }
                right = joined.add(right).string();
                end = start;
            }
        }
        return right;
    }

    @Override
    public String traceback(int level) {
        return "";
    }

    /**
     * Returns the line of the call {@code level} steps up the stack as a prefix, or nothing if there is no such call.
     */
    String position(long level) {
        if (level < 1 || level > frames.size()) {
            return "";
        }
        Frame frame = frames.get(frames.size() - (int) level);
        return "script:" + frame.function.lineinfo[frame.counter] + ": ";
    }
}
