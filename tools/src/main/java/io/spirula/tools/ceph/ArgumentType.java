package io.spirula.tools.ceph;

import io.spirula.tools.ceph.ArgumentError.Kind;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;

/** The types of arguments: Ceph's CephInt, CephString and so on. */
enum ArgumentType {
    PREFIX("CephPrefix", ""),
    INT("CephInt", ""),
    FLOAT("CephFloat", ""),
    STRING("CephString", "<string>"),
    SOCKET_PATH("CephSocketpath", "<admin-socket-path>"),
    IP_ADDRESS("CephIPAddr", "<IPaddr[:port]>"),
    ENTITY_ADDRESS("CephEntityAddr", "<EntityAddr>"),
    POOL_NAME("CephPoolname", "<poolname>"),
    OBJECT_NAME("CephObjectname", "<objectname>"),
    PG_ID("CephPgid", "<pgid>"),
    NAME("CephName", "<name (type.id)>"),
    OSD_NAME("CephOsdName", "<osdname (id|osd.id)>"),
    CHOICES("CephChoices", ""),
    BOOL("CephBool", "<bool>"),
    FILE_PATH("CephFilepath", "<outfilename>"),
    FRAGMENT("CephFragment", "<CephFS fragment ID (0xvvv/bbb)>"),
    UUID_TEXT("CephUUID", "<uuid>");

    private static final Pattern IPV4 = Pattern.compile("(\\d{1,3})(\\.\\d{1,3}){3}(:(\\d{1,5}))?");
    private static final Pattern IPV6 =
            Pattern.compile("\\[[0-9a-fA-F:.]+](:(\\d{1,5}))?|[0-9a-fA-F:.]*:[0-9a-fA-F:.]*");

    private final String cephName;

    /**
     * The placeholder that usage messages show for this argument type. Empty if the placeholder depends on the
     * individual argument.
     */
    private final String placeholder;

    ArgumentType(String cephName, String placeholder) {
        this.cephName = cephName;
        this.placeholder = placeholder;
    }

    /**
     * Returns the type with one of Ceph's names.
     *
     * @throws IllegalArgumentException if it is unknown
     */
    static ArgumentType of(String cephName) {
        for (ArgumentType type : values()) {
            if (type.cephName.equals(cephName)) {
                return type;
            }
        }
        throw new IllegalArgumentException("unknown type " + cephName);
    }

    /** Parses a word and returns a String, Long, Double or Boolean. */
    Object value(String word, ArgumentDescriptor argument, boolean partial) throws ArgumentError {
        return switch (this) {
            case PREFIX -> prefix(word, argument.literal(), partial);
            case INT -> integer(word, argument.range());
            case FLOAT -> real(word, argument.range());
            case STRING -> string(word, argument.goodChars());
            case IP_ADDRESS -> address(word);
            case ENTITY_ADDRESS -> entityAddress(word);
            case POOL_NAME, OBJECT_NAME, FILE_PATH -> word;
            case SOCKET_PATH -> socket(word);
            case PG_ID -> pgId(word);
            case NAME -> name(word);
            case OSD_NAME -> osd(word);
            case CHOICES -> choice(word, argument.choices(), partial);
            case BOOL -> bool(word);
            case FRAGMENT -> fragment(word);
            case UUID_TEXT -> uuid(word);
        };
    }

    /** Returns the type of an argument as usage messages show it. */
    String describe(ArgumentDescriptor argument) {
        return switch (this) {
            case PREFIX -> argument.literal();
            case INT -> "<int" + describeRange(argument.range()) + ">";
            case FLOAT -> "<float" + describeRange(asReals(argument.range())) + ">";
            case STRING ->
                argument.goodChars().isEmpty() ? placeholder : "<string(goodchars " + argument.goodChars() + ")>";
            case CHOICES -> String.join("|", argument.choices());
            default -> placeholder;
        };
    }

    private static ArgumentError invalid(String message) {
        return new ArgumentError(Kind.INVALID, message);
    }

    private static void refuseIf(boolean isInvalid, String message) throws ArgumentError {
        if (isInvalid) {
            throw invalid(message);
        }
    }

    private static String prefix(String word, String literal, boolean partial) throws ArgumentError {
        if (partial ? literal.startsWith(word) : literal.equals(word)) {
            return word;
        }
        throw new ArgumentError(Kind.PREFIX, "no match for " + word);
    }

    private static Object integer(String word, List<String> range) throws ArgumentError {
        BigInteger value;
        try {
            String digits = word.replaceFirst("^[+-]", "").toLowerCase(Locale.ROOT);
            value = digits.startsWith("0x")
                    ? new BigInteger(digits.substring(2), 16)
                    : new BigInteger(digits.replace("_", ""));
            value = word.startsWith("-") ? value.negate() : value;
        } catch (NumberFormatException e) {
            throw invalid(word + " doesn't represent an int");
        }
        boolean below = !range.isEmpty() && value.compareTo(new BigInteger(range.get(0))) < 0;
        boolean above = range.size() > 1 && value.compareTo(new BigInteger(range.get(1))) > 0;
        refuseIf(below || above, value + " not in range [" + String.join(", ", range) + "]");
        return value;
    }

    private static Object real(String word, List<String> range) throws ArgumentError {
        double value;
        try {
            value = Double.parseDouble(word);
        } catch (NumberFormatException e) {
            throw invalid(word + " doesn't represent a float");
        }
        if (!range.isEmpty() && value < Double.parseDouble(range.get(0))
                || range.size() > 1 && value > Double.parseDouble(range.get(1))) {
            throw invalid(value + " not in range [" + String.join(", ", asReals(range)) + "]");
        }
        return value;
    }

    private static String string(String word, String goodChars) throws ArgumentError {
        if (goodChars.isEmpty()) {
            return word;
        }
        try {
            Pattern good = Pattern.compile(goodChars.replaceFirst("\\[(.*)\\[", "[$1\\\\["));
            String bad = word.codePoints()
                    .distinct()
                    .mapToObj(Character::toString)
                    .filter(good.asMatchPredicate().negate())
                    .collect(Collectors.joining());
            refuseIf(!bad.isEmpty(), "invalid chars " + bad + " in " + word);
        } catch (PatternSyntaxException e) {
            return word; // Java does not support this class of characters. The cluster checks the argument again.
        }
        return word;
    }

    private static String address(String word) throws ArgumentError {
        String bare = word.replaceFirst("^(v1|v2|any):", "");
        Matcher v4 = IPV4.matcher(bare);
        Matcher v6 = IPV6.matcher(bare);
        boolean isV4 = v4.matches();
        refuseIf(
                !isV4 && !v6.matches(),
                word + (bare.indexOf('.') >= 0 ? ": invalid IPv4 address" : " not valid IPv6 address"));
        String port = isV4 ? v4.group(4) : v6.group(2);
        refuseIf(port != null && Integer.parseInt(port) > 65535, port + ": invalid IPv4 port");
        return word;
    }

    private static String entityAddress(String word) throws ArgumentError {
        int slash = word.indexOf('/');
        if (slash < 0) {
            return address(word);
        }
        String nonce = word.substring(slash + 1).replace("]", "");
        refuseIf(!nonce.matches("\\d+"), word + ": invalid entity, nonce " + nonce + " not integer > 0");
        address(word.substring(0, slash) + (word.endsWith("]") ? "]" : ""));
        return word;
    }

    private static String socket(String word) throws ArgumentError {
        refuseIf(
                !Files.exists(Path.of(word)) || Files.isRegularFile(Path.of(word)),
                "socket path " + word + " is not a socket");
        return word;
    }

    private static String pgId(String word) throws ArgumentError {
        int dot = word.indexOf('.');
        refuseIf(dot < 0, "pgid has no .");
        String pool = word.substring(0, dot);
        refuseIf(!pool.matches("[+-]?\\d+"), "pool " + pool + " not integer");
        refuseIf(pool.startsWith("-"), "pool " + pool + " < 0");
        refuseIf(
                !word.substring(dot + 1).matches("(0x)?[0-9a-fA-F]+"),
                "pgnum " + word.substring(dot + 1) + " not hex integer");
        return word;
    }

    private static String name(String word) throws ArgumentError {
        if (List.of("*", "mgr", "mon").contains(word)) {
            return word;
        }
        int dot = word.indexOf('.');
        refuseIf(dot < 0, "CephName: no . in " + word);
        String type = word.substring(0, dot);
        refuseIf(!List.of("osd", "mon", "client", "mds", "mgr").contains(type), "unknown type " + type);
        String id = word.substring(dot + 1);
        refuseIf(type.equals("osd") && !id.equals("*") && !id.matches("[+-]?\\d+"), "osd id " + id + " not integer");
        return word;
    }

    private static Object osd(String word) throws ArgumentError {
        if (word.equals("*")) {
            return word;
        }
        int dot = word.indexOf('.');
        String type = dot < 0 ? "osd" : word.substring(0, dot);
        refuseIf(!type.equals("osd"), "unknown type " + type);
        String id = word.substring(dot + 1);
        refuseIf(!id.matches("[+-]?\\d{1,18}"), "osd id " + id + " not integer");
        long number = Long.parseLong(id);
        refuseIf(number < 0, "osd id " + number + " is less than 0");
        return number;
    }

    private static String choice(String word, List<String> choices, boolean partial) throws ArgumentError {
        boolean isKnown = partial ? choices.stream().anyMatch(c -> c.startsWith(word)) : choices.contains(word);
        refuseIf(!isKnown, word + " not in " + String.join("|", choices));
        return word;
    }

    private static Boolean bool(String word) throws ArgumentError {
        return switch (word.toLowerCase(Locale.ROOT)) {
            case "true", "1" -> true;
            case "false", "0" -> false;
            default -> throw invalid(word + " not one of 'true', 'false'");
        };
    }

    private static String fragment(String word) throws ArgumentError {
        refuseIf(!word.matches("0x[0-9a-fA-F]+/\\d+"), word + ": not of the form 0xvvv/bbb");
        return word;
    }

    private static String uuid(String word) throws ArgumentError {
        try {
            UUID.fromString(word);
            return word;
        } catch (IllegalArgumentException e) {
            throw invalid("invalid UUID " + word + ": badly formed hexadecimal UUID string");
        }
    }

    private static List<String> asReals(List<String> range) {
        return range.stream().map(r -> Double.toString(Double.parseDouble(r))).toList();
    }

    private static String describeRange(List<String> shown) {
        return switch (shown.size()) {
            case 0 -> "";
            case 1 -> "[" + shown.get(0) + "-]";
            default -> "[" + shown.get(0) + "-" + shown.get(1) + "]";
        };
    }

    static List<String> split(String bars) {
        return bars.isEmpty() ? List.of() : Arrays.asList(bars.split("\\|", -1));
    }
}
