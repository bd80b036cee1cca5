package io.barnabas.broker.handler.controller;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.PluginConfigs;
import io.barnabas.broker.plugin.ForeignCall;
import io.barnabas.broker.plugin.ForeignClass;
import io.barnabas.broker.plugin.PluginException;
import io.barnabas.broker.plugin.PluginInstance;
import io.barnabas.broker.plugin.PluginLoader;
import io.barnabas.broker.plugin.PluginThreads;
import io.barnabas.metadata.controller.decision.PolicyQuestion;
import io.barnabas.metadata.controller.decision.Refusal;
import io.barnabas.protocol.ErrorCode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A user's CreateTopicPolicy or AlterConfigPolicy. It has one thread, because Kafka never calls it from two. */
final class PolicyPlugin implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PolicyPlugin.class);
    private static final int MOST_WAITING = 100;
    private static final int MOST_MESSAGE_CHARS = 4_000;

    private final Function<PolicyQuestion, Object> translation;
    private final ForeignCall validate;
    private final Function<Throwable, Refusal> errors;
    private final PluginInstance instance;
    private final AtomicLong failures = new AtomicLong();
    private final PluginThreads thread = new PluginThreads("policy", 1, MOST_WAITING);

    /** @param translator gets the class of the policy's argument */
    private PolicyPlugin(
            BrokerConfig config,
            String key,
            String kind,
            Function<ForeignClass, Function<PolicyQuestion, Object>> translator) {
        var loader = config.plugins();
        instance = loader.create(key, config.text(key).orElseThrow(), kind);
        var argument = loader.kafka(kind + "$RequestMetadata");
        translation = translator.apply(argument);
        validate = loader.kafka(kind).method("validate", argument.type());
        errors = errors(loader);
        instance.configure(PluginConfigs.originals(config)).monitor(Map.of());
    }

    static PolicyPlugin ofTopics(BrokerConfig config, String key) {
        return new PolicyPlugin(config, key, "server.policy.CreateTopicPolicy", argument -> {
            var create = argument.constructor(String.class, Integer.class, Short.class, Map.class, Map.class);
            return question -> {
                var topic = (PolicyQuestion.OfTopic) question;
                return create.call(
                        topic.name(),
                        topic.partitions(),
                        topic.replicationFactor(),
                        topic.assignments(),
                        new HashMap<>(topic.configs()));
            };
        });
    }

    static PolicyPlugin ofConfigs(BrokerConfig config, String key) {
        return new PolicyPlugin(config, key, "server.policy.AlterConfigPolicy", argument -> {
            var types = config.plugins().kafka("common.config.ConfigResource$Type");
            var resources = config.plugins().kafka("common.config.ConfigResource");
            var type = types.method("forId", byte.class);
            var resource = resources.constructor(types.type(), String.class);
            var create = argument.constructor(resources.type(), Map.class);
            return question -> {
                var configs = (PolicyQuestion.OfConfigs) question;
                return create.call(
                        resource.call(type.call(configs.resourceType()), configs.name()),
                        new HashMap<>(configs.changed()));
            };
        });
    }

    /** Kafka's own table says which error an exception means, and whether the client may read its text. */
    private static Function<Throwable, Refusal> errors(PluginLoader loader) {
        var apiErrors = loader.kafka("common.requests.ApiError");
        var convert = apiErrors.method("fromThrowable", Throwable.class);
        var error = apiErrors.method("error");
        var message = apiErrors.method("message");
        var code = loader.kafka("common.protocol.Errors").method("code");
        var invalidConfig = loader.kafka("common.config.ConfigException").type();
        return thrown -> {
            if (invalidConfig.isInstance(thrown)) {
                return Refusal.invalidConfig(shortened(thrown.getMessage()));
            }
            var converted = convert.call(thrown);
            return new Refusal(ErrorCode.of((Short) code.call(error.call(converted))), shortened((String)
                    message.call(converted)));
        };
    }

    private static String shortened(String message) {
        return message == null ? null : message.substring(0, Math.min(message.length(), MOST_MESSAGE_CHARS));
    }

    /** @param principal principals take turns */
    CompletableFuture<Optional<Refusal>> ask(String principal, PolicyQuestion question) {
        return thread.call(principal, () -> {
            try {
                validate.call(instance.object(), translation.apply(question));
                return Optional.empty();
            } catch (PluginException e) {
                var refusal = errors.apply(e.getCause());
                if (refusal.error() == ErrorCode.UNKNOWN_SERVER_ERROR
                        && Long.bitCount(failures.incrementAndGet()) == 1) {
                    LOG.error(
                            "{} has failed {} times, and these changes were refused. The next line comes at twice as many",
                            instance,
                            failures,
                            e.getCause());
                }
                return Optional.of(refusal);
            }
        });
    }

    @Override
    public void close() {
        thread.closeWith(instance::close);
    }
}
