package io.spirula.rgw.policy;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The names in a policy that the parser has accepted with a reservation. Only the parser adds to the sets.
 *
 * @param unsupported the actions, resources, principals and condition keys of AWS that the gateway lacks
 * @param misspelledKeys the condition keys that AWS lacks, too
 * @param newSinceFirstRelease the names that release 0.1 cannot parse, or would evaluate less strictly
 */
record PolicyFindings(Set<String> unsupported, Set<String> misspelledKeys, Set<String> newSinceFirstRelease) {
    PolicyFindings() {
        this(new LinkedHashSet<>(), new LinkedHashSet<>(), new LinkedHashSet<>());
    }

    void addUnsupported(String name) {
        unsupported.add(name);
        newSinceFirstRelease.add(name);
    }

    /** Classifies a condition key or a variable, and returns whether the gateway cannot know its value. */
    boolean addKey(String key, boolean ofSessions) {
        ConditionKeys.Support support = ConditionKeys.support(key, ofSessions);
        switch (support) {
            case SUPPORTED -> {}
            case NEW -> newSinceFirstRelease.add(key);
            case UNSUPPORTED -> addUnsupported(key);
            case MISSPELLED -> misspelledKeys.add(key);
        }
        return support == ConditionKeys.Support.UNSUPPORTED;
    }
}
