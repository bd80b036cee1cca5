package io.barnabas.broker.tool.command;

import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ConfigAdmin;
import io.barnabas.broker.text.Spelling;
import io.barnabas.broker.text.TerminalEscapes;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ListGroupsResponse.ListedGroup;

/** Tells of group settings that brokers accept, but that have no effect. The change is made, so nothing here fails. */
final class GroupConfigAdvice {
    private static final String NAME = "errors.deadletterqueue.topic.name";
    private static final String PREFIX = "errors.deadletterqueue.topic.name.prefix";
    private static final String AUTO_CREATE = "errors.deadletterqueue.auto.create.topics.enable";
    private static final String ENABLE = "errors.deadletterqueue.group.enable";

    private final Call call;

    GroupConfigAdvice(Call call) {
        this.call = call;
    }

    void after(String group, Map<String, String> changes) {
        tryTo("the group exists", () -> checkGroup(group));
        var topic = changes.getOrDefault(NAME, "").trim();
        if (!topic.isEmpty()) {
            tryTo(topic + " takes dead letters", () -> checkLetterTopic(topic));
        }
    }

    private void tryTo(String question, Runnable check) {
        try {
            check.run();
        } catch (ApiException e) {
            say("Note: Could not check whether " + question + ": " + e.getMessage());
        }
    }

    private void checkGroup(String group) {
        // To describe the group would create __consumer_offsets in a new cluster, and wait for it.
        var names = call.client().groups().listAll().stream()
                .map(ListedGroup::groupId)
                .toList();
        if (!names.contains(group)) {
            say("Note: The cluster lists no group " + group + ". The settings apply once it exists."
                    + Spelling.suggestion(group, names));
        }
    }

    private void checkLetterTopic(String topic) {
        var configs = call.client().configs();
        var brokers = call.client().brokerIds();
        if (brokers.isEmpty()) {
            throw new ApiException(ErrorCode.BROKER_NOT_AVAILABLE, "No broker is running.");
        }
        var broker = configs.settings(ConfigAdmin.Type.BROKER, Integer.toString(brokers.get(0)));
        var prefix = broker.getOrDefault(PREFIX, "");
        if (!topic.startsWith(prefix)) {
            warn(topic + " does not begin with \"" + prefix + "\". Choose a name that does, or change the brokers' "
                    + PREFIX + ".");
        }
        short error =
                call.client().metadata(List.of(topic), false).topics().get(0).errorCode();
        if (ErrorCode.of(error) == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
            if (!Boolean.parseBoolean(broker.get(AUTO_CREATE))) {
                warn("the topic " + topic + " does not exist. Create it: barnabas topic create " + topic + " --config "
                        + ENABLE + "=true");
            }
            return;
        }
        Client.check(error, null);
        if (!Boolean.parseBoolean(
                configs.settings(ConfigAdmin.Type.TOPIC, topic).get(ENABLE))) {
            warn("the topic " + topic + " does not take them. Allow it: barnabas config set topic " + topic + " "
                    + ENABLE + "=true");
        }
    }

    private void warn(String why) {
        say("Warning: Dead letters will be lost, because " + why);
    }

    private void say(String line) {
        call.streams().err().println(TerminalEscapes.name(line));
    }
}
