package io.spirula.common.auth.caps;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** A part of a parsed POSIX extended regular expression. */
sealed interface RegexSyntax {
    /** Matches one character that is in a set, or that is not in it if {@code inverted} is true. */
    record Set(BitSet members, boolean inverted) implements RegexSyntax {
        boolean has(char c) {
            return members.get(c) != inverted;
        }
    }

    /** Matches the beginning ({@code ^}) or the end ({@code $}) of the text. */
    record Edge(boolean begin) implements RegexSyntax {}

    record Sequence(List<RegexSyntax> parts) implements RegexSyntax {}

    record Choice(List<RegexSyntax> parts) implements RegexSyntax {}

    /**
     * Matches repetitions of a part.
     *
     * @param max the maximum number of repetitions, or -1 for no limit
     */
    record Repeat(RegexSyntax part, int min, int max) implements RegexSyntax {}

    /** Parses an expression. Throws IllegalArgumentException if it is invalid. */
    static RegexSyntax parse(String expression) {
        Parser parser = new Parser(expression);
        RegexSyntax whole = parser.choice(0);
        if (parser.at < expression.length()) {
            throw new IllegalArgumentException("a parenthesis that closes nothing");
        }
        return whole;
    }

    /** A recursive descent parser, with one method for each rule of the grammar. */
    final class Parser {
        private static final int MAX_NESTING = 100;
        private static final int MAX_STACKED = 8;
        /** The highest number of repetitions that an expression may request. POSIX: RE_DUP_MAX. */
        private static final int MAX_REPEATS = 255;

        private final String text;
        private int at;

        private Parser(String text) {
            this.text = text;
        }

        private boolean next(char c) {
            boolean there = at < text.length() && text.charAt(at) == c;
            at += there ? 1 : 0;
            return there;
        }

        private char take() {
            if (at == text.length()) {
                throw new IllegalArgumentException("an expression that breaks off");
            }
            return text.charAt(at++);
        }

        private RegexSyntax choice(int depth) {
            if (depth > MAX_NESTING) {
                throw new IllegalArgumentException("parentheses nested too deeply");
            }
            List<RegexSyntax> branches = new ArrayList<>();
            do {
                branches.add(branch(depth));
            } while (next('|'));
            return branches.size() == 1 ? branches.get(0) : new Choice(List.copyOf(branches));
        }

        private RegexSyntax branch(int depth) {
            List<RegexSyntax> parts = new ArrayList<>();
            while (at < text.length() && text.charAt(at) != '|' && text.charAt(at) != ')') {
                RegexSyntax part = atom(depth);
                for (int i = 0; at < text.length() && "*+?{".indexOf(text.charAt(at)) >= 0; i++) {
                    if (i == MAX_STACKED) {
                        throw new IllegalArgumentException("too many repetitions of one part");
                    }
                    part = repeated(part);
                }
                parts.add(part);
            }
            return new Sequence(List.copyOf(parts));
        }

        private RegexSyntax atom(int depth) {
            char c = take();
            return switch (c) {
                case '(' -> {
                    RegexSyntax inside = choice(depth + 1);
                    if (!next(')')) {
                        throw new IllegalArgumentException("a parenthesis without its end");
                    }
                    yield inside;
                }
                case '[' -> bracket();
                case '.' -> new Set(new BitSet(), true);
                case '^' -> new Edge(true);
                case '$' -> new Edge(false);
                case '\\' -> one(take());
                case '*', '+', '?', '{' -> throw new IllegalArgumentException("a repetition of nothing");
                default -> one(c);
            };
        }

        private static Set one(char c) {
            BitSet members = new BitSet();
            members.set(c);
            return new Set(members, false);
        }

        private RegexSyntax repeated(RegexSyntax part) {
            return switch (take()) {
                case '*' -> new Repeat(part, 0, -1);
                case '+' -> new Repeat(part, 1, -1);
                case '?' -> new Repeat(part, 0, 1);
                default -> {
                    int min = number();
                    int max = !next(',') ? min : next('}') ? -1 : number();
                    boolean closed = max < 0 || next('}');
                    if (!closed || max >= 0 && max < min) {
                        throw new IllegalArgumentException("a repetition that is none");
                    }
                    yield new Repeat(part, min, max);
                }
            };
        }

        private int number() {
            int from = at;
            while (at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9') {
                at++;
            }
            if (at == from || at - from > 3 || Integer.parseInt(text.substring(from, at)) > MAX_REPEATS) {
                throw new IllegalArgumentException("a repetition that is none");
            }
            return Integer.parseInt(text.substring(from, at));
        }

        /**
         * Parses a set of characters after its opening bracket. A closing bracket in the first place is a literal, and
         * so is every backslash.
         */
        private Set bracket() {
            boolean inverted = next('^');
            BitSet members = new BitSet();
            boolean first = true;
            for (char c = take(); first || c != ']'; c = take()) {
                first = false;
                if (c == '[' && at < text.length() && ":.=".indexOf(text.charAt(at)) >= 0) {
                    named(take(), members);
                } else if (at + 1 < text.length() && text.charAt(at) == '-' && text.charAt(at + 1) != ']') {
                    at++;
                    char last = take();
                    if (last < c) {
                        throw new IllegalArgumentException("a range from behind");
                    }
                    members.set(c, last + 1);
                } else {
                    members.set(c);
                }
            }
            return new Set(members, inverted);
        }

        /** Adds the characters of {@code [:alpha:]}, {@code [.x.]} or {@code [=x=]}. */
        private void named(char kind, BitSet members) {
            int end = text.indexOf(kind + "]", at);
            if (end < 0) {
                throw new IllegalArgumentException("a bracket without its end");
            }
            String name = text.substring(at, end);
            at = end + 2;
            if (kind != ':') {
                if (name.length() != 1) {
                    throw new IllegalArgumentException("no character of the name " + name);
                }
                members.set(name.charAt(0));
                return;
            }
            String ranges = switch (name) {
                case "alpha" -> "a-zA-Z";
                case "lower" -> "a-z";
                case "upper" -> "A-Z";
                case "digit" -> "0-9";
                case "alnum" -> "a-zA-Z0-9";
                case "xdigit" -> "0-9a-fA-F";
                case "space" -> " \t-\r";
                case "blank" -> " \t";
                case "punct" -> "!-/:-@[-`{-~";
                case "graph" -> "!-~";
                case "print" -> " -~";
                case "cntrl" -> "\0-\037\177";
                default -> throw new IllegalArgumentException("no class of characters " + name);
            };
            members.or(new Parser(ranges + "]").bracket().members);
        }
    }
}
