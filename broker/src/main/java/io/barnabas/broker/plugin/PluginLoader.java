package io.barnabas.broker.plugin;

import java.lang.reflect.InvocationTargetException;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** The user's jars of one node. They are not looked at until a class is needed. Any thread. All methods throw {@link PluginException}. */
public final class PluginLoader {
    public static final String KEY = "plugin.path";
    static final String KAFKA = "org.apache.kafka.";

    private final String pluginPath;
    private final String classPath;
    private volatile ClassLoader classes;

    /** @param file the keys of the node's file. Those of a request must never choose code */
    public PluginLoader(Map<String, String> file, Map<String, String> environment) {
        pluginPath = file.getOrDefault(KEY, "");
        classPath = environment.getOrDefault("CLASSPATH", "");
    }

    public ClassLoader classLoader() {
        var known = classes;
        return known != null ? known : open();
    }

    private synchronized ClassLoader open() {
        if (classes == null) {
            classes = new PluginClassLoader(
                    Stream.of(pluginPath.split(",", -1))
                            .map(String::strip)
                            .filter(entry -> !entry.isEmpty())
                            .toList(),
                    classPath);
        }
        return classes;
    }

    /** Loads a class of Kafka by its name without {@code org.apache.kafka.}, such as {@code common.acl.AclOperation}. */
    public ForeignClass kafka(String name) {
        return load(KAFKA + name);
    }

    public ForeignClass load(String name) {
        return new ForeignClass(this, call("Loading " + name, () -> Class.forName(name, false, classLoader())));
    }

    /**
     * Creates the plugin that a key names. It is not configured yet.
     *
     * @param kafkaInterface what it must implement, named as for {@link #kafka}
     */
    public PluginInstance create(String key, String className, String kafkaInterface) {
        var setting = key + "=" + className.strip();
        var type = call("Loading " + setting, () -> Class.forName(className.strip(), true, classLoader()));
        if (!kafka(kafkaInterface).type().isAssignableFrom(type)) {
            throw new PluginException(
                    setting + " cannot be used, because it does not implement " + KAFKA + kafkaInterface + ".");
        }
        return new PluginInstance(this, key, call("Creating " + setting, () -> type.getConstructor()
                .newInstance()));
    }

    /**
     * Runs foreign code on this thread. Kafka's classes and service loaders look for classes through the thread.
     *
     * @param action begins the message of a failure
     */
    public <T> T call(String action, Callable<T> code) {
        var thread = Thread.currentThread();
        var ours = thread.getContextClassLoader();
        thread.setContextClassLoader(classLoader());
        try {
            return code.call();
        } catch (PluginException e) {
            throw e;
        } catch (InvocationTargetException e) {
            throw PluginException.of(action, e.getCause());
        } catch (Exception | Error e) {
            throw PluginException.of(action, e);
        } finally {
            thread.setContextClassLoader(ours);
        }
    }
}
