package io.spirula.common.oidc;

/** A refused token or login. The message is a sentence without tokens, codes or secrets, so it may be logged. */
public final class OidcException extends RuntimeException {
    /** The cause of the refusal. */
    public enum Kind {
        INVALID,
        EXPIRED,
        /** The provider cannot be reached, or its answer is unusable. A later attempt may succeed. */
        UNAVAILABLE
    }

    private static final int MAX_MESSAGE = 500;

    private final Kind kind;

    /** Creates the exception. The message may quote a provider, so it is cut to one short line. */
    public OidcException(Kind kind, String message) {
        super(
                message.substring(0, Math.min(message.length(), MAX_MESSAGE)).replaceAll("\\p{C}", "?"),
                null,
                false,
                false);
        this.kind = kind;
    }

    public static OidcException invalid(String message) {
        return new OidcException(Kind.INVALID, message);
    }

    public static OidcException unavailable(String message) {
        return new OidcException(Kind.UNAVAILABLE, message);
    }

    public Kind kind() {
        return kind;
    }
}
