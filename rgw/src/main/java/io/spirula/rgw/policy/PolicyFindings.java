package io.spirula.rgw.policy;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The names in a policy that the parser has accepted with a reservation. Only the parser adds to the sets.
 *
 * @param unsupported the actions, resources, principals and condition keys of AWS that the gateway lacks
 * @param misspelledKeys the condition keys that AWS lacks, too
 */
record PolicyFindings(Set<String> unsupported, Set<String> misspelledKeys) {
    PolicyFindings() {
        this(new LinkedHashSet<>(), new LinkedHashSet<>());
    }

    void addUnsupported(String name) {
        unsupported.add(name);
    }

    /** Classifies a condition key or a variable, and returns whether the gateway cannot know its value. */
    boolean addKey(String key, boolean ofSessions) {
        ConditionKeys.Support support = ConditionKeys.support(key, ofSessions);
        switch (support) {
            case SUPPORTED -> {}

            case UNSUPPORTED -> addUnsupported(key);
            case MISSPELLED -> misspelledKeys.add(key);
        }
        return support == ConditionKeys.Support.UNSUPPORTED;
    }
}
