package io.spirula.rgw.auth;

/** The ways to sign a request. */
public enum AuthType {
    ANONYMOUS("", ""),
    HEADER_V4("REST-HEADER", "AWS4-HMAC-SHA256"),
    QUERY_V4("REST-QUERY-STRING", "AWS4-HMAC-SHA256"),
    FORM_V4("POST", "AWS4-HMAC-SHA256"),
    HEADER_V2("REST-HEADER", "AWS"),
    QUERY_V2("REST-QUERY-STRING", "AWS"),
    FORM_V2("POST", "AWS");

    private final String policyAuthType;
    private final String version;

    AuthType(String policyAuthType, String version) {
        this.policyAuthType = policyAuthType;
        this.version = version;
    }

    /** Returns the value of the policy condition key {@code s3:authType}; empty for anonymous requests. */
    public String policyAuthType() {
        return policyAuthType;
    }

    /** Returns the value of the policy condition key {@code s3:signatureversion}; empty for anonymous requests. */
    public String version() {
        return version;
    }
}
