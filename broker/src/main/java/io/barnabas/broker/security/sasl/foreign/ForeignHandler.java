package io.barnabas.broker.security.sasl.foreign;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;

import io.barnabas.broker.client.security.JaasEntry;
import io.barnabas.broker.plugin.PluginException;
import io.barnabas.broker.plugin.PluginInstance;
import io.barnabas.broker.plugin.PluginLoader;
import org.slf4j.LoggerFactory;

/** An {@code AuthenticateCallbackHandler}. As in Kafka, all logins with its mechanism share it. */
final class ForeignHandler implements AutoCloseable {
    private static final String INTERFACE = "common.security.auth.AuthenticateCallbackHandler";

    private final PluginLoader plugins;
    private final PluginInstance instance;

    ForeignHandler(PluginLoader plugins, String key, String className) {
        this.plugins = plugins;
        instance = plugins.create(key, className, INTERFACE);
    }

    ForeignHandler configure(Map<String, Object> configs, String mechanism, JaasEntry jaas) {
        var entry = new AppConfigurationEntry(
                jaas.module(), LoginModuleControlFlag.REQUIRED, new HashMap<>(jaas.options()));
        var type = plugins.kafka(INTERFACE).type();
        try {
            plugins.call(
                    "Configuring " + instance, () -> type.getMethod("configure", Map.class, String.class, List.class)
                            .invoke(instance.object(), configs, mechanism, List.of(entry)));
            return this;
        } catch (PluginException e) {
            close();
            throw e;
        }
    }

    CallbackHandler callbacks() {
        return (CallbackHandler) instance.object();
    }

    void handle(Callback... callbacks) {
        plugins.call(instance.toString(), () -> {
            callbacks().handle(callbacks);
            return null;
        });
    }

    @Override
    public void close() {
        try {
            plugins.kafka(INTERFACE).method("close").call(instance.object());
        } catch (PluginException e) {
            LoggerFactory.getLogger(ForeignHandler.class).warn("{}: {}", instance, e.getMessage());
        }
    }
}
