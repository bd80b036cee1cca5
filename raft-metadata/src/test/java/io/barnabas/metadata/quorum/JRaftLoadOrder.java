package io.barnabas.metadata.quorum;

import java.lang.invoke.MethodHandles;

import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Loads {@link JRaftQuorum} before JRaft's own classes, as a node does. JRaft reads the sizes of its pools once, so a
 * test that uses it directly would otherwise leave permanent threads to the later tests of its JVM.
 */
public final class JRaftLoadOrder implements LauncherSessionListener {
    @Override
    public void launcherSessionOpened(LauncherSession session) {
        try {
            MethodHandles.lookup().ensureInitialized(JRaftQuorum.class);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
