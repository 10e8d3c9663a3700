package io.spirula.rgw.s3.lock;

import io.spirula.rgw.xml.XmlElement;

/** The mode of a retention, which determines whether users may end it early. */
enum RetentionMode {
    /** Users with the permission s3:BypassGovernanceRetention may end the retention early. */
    GOVERNANCE,
    /** No user may end the retention early. */
    COMPLIANCE;

    /** Returns the mode with exactly this name. Fails with MalformedXML. */
    static RetentionMode named(String name) {
        for (RetentionMode mode : values()) {
            if (mode.name().equals(name)) {
                return mode;
            }
        }
        throw XmlElement.malformed("The retention mode must be GOVERNANCE or COMPLIANCE.");
    }
}
