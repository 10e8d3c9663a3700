package io.spirula.mon.session;

import io.spirula.common.command.CommandInvocation;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Formats a command without its secrets, for the audit log and the op tracker. Secret arguments are recognized by their
 * names, so they are also omitted from commands that are misspelled, unknown or new.
 */
public final class RedactedCommandText {
    private static final int VERBATIM_CHARACTERS_MAX = 2048;
    private static final String CREDENTIALS = "(?<!force_)password|passphrase|secret|secret_key|token";

    /**
     * A regular expression for the end of an argument's name: the end of the text, or the closing quote and colon of a
     * JSON key.
     */
    private static final String END = "(\"\\s*:|$)";

    private static final Pattern CREDENTIAL = Pattern.compile("(" + CREDENTIALS + ")" + END);
    private static final Pattern CREDENTIAL_OR_VALUE =
            Pattern.compile("(" + CREDENTIALS + "|(?<![a-z])(val|value|args))" + END);

    /** Matches the commands whose values are not secret, because they go into maps that every client can read. */
    private static final Pattern PUBLIC = Pattern.compile("osd |mon |mds freeze|fs (set|flag|required_client)");

    /**
     * The arguments of a {@link MonOpTracker#SECRET} command that name the option or key, and may therefore be logged.
     */
    private static final Set<String> NOT_SECRET = Set.of("who", "name", "key", "var");

    private RedactedCommandText() {}

    /**
     * Returns a command as one line without secrets. A short command without secret arguments is returned as its
     * original JSON. Otherwise the line has the prefix and the arguments that are not secret.
     */
    public static String of(CommandInvocation call) {
        Pattern secret = PUBLIC.matcher(call.prefix()).lookingAt() ? CREDENTIAL : CREDENTIAL_OR_VALUE;
        // A careless client puts the arguments into the prefix.
        String setter = MonOpTracker.SECRET.stream()
                .filter(call.prefix()::startsWith)
                .findAny()
                .orElse(null);
        String received = String.join("", call.words());
        if (setter == null
                && received.length() <= VERBATIM_CHARACTERS_MAX
                && !secret.matcher(received).find()) {
            return received.replaceAll("\\p{Cntrl}", " ");
        }
        String prefix = setter == null ? CommandInvocation.shown(call.prefix()) : setter;
        // Each argument is shortened by itself, so that a long one cannot hide the others.
        return call.arguments().entrySet().stream()
                .filter(e -> setter == null ? !secret.matcher(e.getKey()).find() : NOT_SECRET.contains(e.getKey()))
                .map(e -> ", " + e.getKey() + "="
                        + CommandInvocation.shown(e.getValue().toString()))
                .collect(Collectors.joining("", "{prefix=" + prefix, "}"));
    }
}
