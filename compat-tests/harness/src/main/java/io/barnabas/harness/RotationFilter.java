package io.barnabas.harness;

import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/** In CI, leaves out the tests with the tag {@code long} whose class is in another part of the {@link RotationShare}. */
public final class RotationFilter implements PostDiscoveryFilter {
    private static final TestTag LONG = TestTag.create("long");

    @Override
    public FilterResult apply(TestDescriptor test) {
        var rotation = RotationShare.current();
        if (rotation.isPresent()
                && test.getTags().contains(LONG)
                && test.getSource().orElse(null) instanceof MethodSource method) {
            return FilterResult.includedIf(rotation.get().includes(TestNames.simple(method.getClassName())));
        }
        return FilterResult.included("It does not rotate");
    }
}
