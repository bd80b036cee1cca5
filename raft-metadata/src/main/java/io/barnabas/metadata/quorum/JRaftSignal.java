package io.barnabas.metadata.quorum;

import java.lang.reflect.Field;

import com.alipay.sofa.jraft.util.SignalHelper;
import org.slf4j.LoggerFactory;

/**
 * Keeps JRaft from handling SIGUSR2. The JVM uses this signal to sample threads for Flight Recorder. With JRaft's
 * handler, a recording has no samples, and each attempt writes three files into the working directory.
 *
 * <p>JRaft has no setting for this, but installs nothing if its {@link SignalHelper} has found no support for signals.
 * Moving the JVM to another signal with _JAVA_SR_SIGNUM would not help brokers that run in the JVM of a test.
 */
final class JRaftSignal {
    private JRaftSignal() {}

    /** Call it before JRaft's {@code NodeImpl} is initialised. */
    static void leaveToTheJvm() {
        if (!SignalHelper.supportSignal()) {
            return;
        }
        try {
            // Only Unsafe, which JRaft needs anyway, can change a static final field.
            var support = SignalHelper.class.getDeclaredField("SIGNAL_ACCESSOR");
            var type = Class.forName("sun.misc.Unsafe");
            var instance = type.getDeclaredField("theUnsafe");
            instance.setAccessible(true);
            var unsafe = instance.get(null);
            var base = type.getMethod("staticFieldBase", Field.class).invoke(unsafe, support);
            var offset = type.getMethod("staticFieldOffset", Field.class).invoke(unsafe, support);
            type.getMethod("putObjectVolatile", Object.class, long.class, Object.class)
                    .invoke(unsafe, base, offset, null);
        } catch (ReflectiveOperationException | RuntimeException e) {
            LoggerFactory.getLogger(JRaftSignal.class)
                    .warn("Set _JAVA_SR_SIGNUM=40 before you use Flight Recorder, because JRaft takes its signal", e);
        }
    }
}
