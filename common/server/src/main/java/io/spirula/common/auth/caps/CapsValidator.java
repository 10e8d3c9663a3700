package io.spirula.common.auth.caps;

/** Checks the syntax of capabilities for any service. */
public final class CapsValidator {
    private CapsValidator() {}

    /**
     * Checks the syntax of a caps string for a service: {@code mon}, {@code osd}, {@code mgr} or {@code mds}.
     *
     * @throws CapsSyntaxException with Ceph's message if the text is invalid or the service unknown
     */
    public static void check(String service, String text) {
        switch (service) {
            case "mon" -> MonCaps.check(text);
            case "osd" -> OsdCaps.check(text);
            case "mgr" -> MgrCaps.check(text);
            case "mds" -> MdsCaps.check(text);
            default -> throw new CapsSyntaxException("unknown cap type '" + service + "'");
        }
    }
}
