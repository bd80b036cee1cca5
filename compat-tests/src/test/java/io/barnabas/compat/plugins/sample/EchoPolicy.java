package io.barnabas.compat.plugins.sample;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Map;

import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;

/** Acts by the name of the resource. Its refusals repeat what it was asked. */
public final class EchoPolicy implements CreateTopicPolicy, AlterConfigPolicy {
    private Object greeting;

    @Override
    public void configure(Map<String, ?> configs) {
        greeting = configs.get("echo.greeting");
    }

    @Override
    public void validate(CreateTopicPolicy.RequestMetadata topic) {
        if (topic.topic().startsWith("new-")) {
            act(topic.topic(), topic);
        }
    }

    @Override
    public void validate(AlterConfigPolicy.RequestMetadata change) {
        if (!change.resource().name().startsWith("new-") && !change.configs().containsKey("segment.ms")) {
            act(change.resource().name(), change);
        }
    }

    private void act(String name, Object asked) {
        var words = name.replace("new-", "").split("-", -1);
        switch (words[0]) {
            case "good" -> {}
            case "invalid" -> throw new InvalidRequestException("not like this");
            case "config" -> throw new ConfigException("not this value");
            case "broken" -> throw new IllegalStateException("a secret");
            case "blocked" -> awaitClosing(Integer.parseInt(words[1]));
            default -> throw new PolicyViolationException(greeting + " " + asked);
        }
    }

    private static void awaitClosing(int port) {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getInputStream().readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {}
}
