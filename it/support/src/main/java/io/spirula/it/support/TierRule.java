package io.spirula.it.support;

import java.util.List;
import org.junit.platform.commons.JUnitException;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * Fails a run unless each test is in exactly one {@link Tier}. JUnit applies this rule to all tests of a module, before
 * it selects some by their tags.
 */
public final class TierRule implements PostDiscoveryFilter {
    private static final List<String> SUITES = Tier.Nightly.suites();

    @Override
    public FilterResult apply(TestDescriptor test) {
        if (test.getSource().orElse(null) instanceof MethodSource method) {
            List<String> tags = test.getTags().stream().map(TestTag::getName).toList();
            List<String> tiers =
                    tags.stream().filter(tag -> !tag.equals(Tier.SYSTEM)).toList();
            if (!tags.isEmpty() && (tiers.size() != 1 || !isKnown(tiers.getFirst()))) {
                throw new JUnitException("%s#%s has the tags %s, but needs either Tier.CI or one of Tier.Nightly"
                        .formatted(method.getClassName(), method.getMethodName(), tags));
            }
        }
        return FilterResult.included(null);
    }

    private static boolean isKnown(String tier) {
        return tier.equals(Tier.CI) || SUITES.contains(tier);
    }
}
