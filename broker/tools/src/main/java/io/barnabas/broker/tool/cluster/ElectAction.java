package io.barnabas.broker.tool.cluster;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.Topics;
import io.barnabas.broker.client.admin.PartitionLeaders;
import io.barnabas.broker.client.admin.TopicAdmin;
import io.barnabas.broker.client.doctor.LockedOutVoters;
import io.barnabas.broker.text.Table;
import io.barnabas.broker.tool.launch.CommandRefusedException;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponseTopic;

/** {@code barnabas cluster elect}: elects the preferred leaders, or lets partitions go on without the nodes that they wait for. */
public final class ElectAction {
    private static final String WITHOUT = "--without";
    private static final String PREFERRED = "--preferred";
    private static final String TOPIC = "--topic";

    /** The exit code if some partitions have not got the leader that was asked for. */
    private static final int SOME_LEFT = 2;
    /** A controller that has just become active elects only once the brokers have reported their logs again. */
    private static final int REPORTS_MS = 15_000;

    private ElectAction() {}

    public static int run(ClusterCall call) {
        var givenUp = givenUp(call);
        if (call.options().has(PREFERRED)) {
            if (!givenUp.isEmpty()) {
                throw call.options().wrong("Give either --preferred or --without.");
            }
            return new PreferredElection(topics(call)).run(call) ? 0 : SOME_LEFT;
        }
        var report = call.report();
        var leaderless = LeaderlessPartition.among(topics(call), call.client());
        var lockedOut = leaderless.isEmpty() ? LockedOutVoters.NONE : LockedOutVoters.ask(call.client());
        if (lockedOut.containsAny(givenUp)) {
            throw new CommandRefusedException("Nothing was changed.\n" + String.join("\n", lockedOut.sentences()));
        }
        var canGoOn = leaderless.stream()
                .collect(Collectors.partitioningBy(
                        partition -> partition.hasLiveReplica() && givenUp.containsAll(partition.away())));
        var chosen = canGoOn.get(true);
        var others = canGoOn.get(false);
        if (chosen.isEmpty()) {
            report.tell(
                    "elected",
                    others.isEmpty() ? "No partition waits for a leader." : "Nothing was changed.",
                    Map.of("count", 0));
        } else {
            carryOut(chosen, call);
        }
        lockedOut.sentences().forEach(report::note);
        LeaderlessPartition.advice(others, lockedOut, call.quotedClusterOptions())
                .forEach(report::note);
        return others.isEmpty() ? 0 : SOME_LEFT;
    }

    private static Set<Integer> givenUp(ClusterCall call) {
        return listed(call, WITHOUT).stream().map(ClusterCall::nodeId).collect(Collectors.toSet());
    }

    private static List<String> listed(ClusterCall call, String option) {
        return call.options().values(option).stream()
                .flatMap(list -> Stream.of(list.split(",", -1)))
                .map(String::strip)
                .distinct()
                .toList();
    }

    private static List<MetadataResponseTopic> topics(ClusterCall call) {
        var client = call.client();
        var names = listed(call, TOPIC);
        if (names.isEmpty()) {
            ClusterQuestions.needAllTopics(client);
        }
        var topics = client.metadata(names.isEmpty() ? null : names, false).topics();
        topics.forEach(topic -> Client.check(
                topic.errorCode(),
                "The topic " + Table.visible(topic.name()) + " does not exist, or you may not describe it."));
        return topics;
    }

    private static void carryOut(List<LeaderlessPartition> chosen, ClusterCall call) {
        var report = call.report();
        var names = chosen.stream().map(LeaderlessPartition::name).toList();
        report.plan(
                "Elect the running replica with the most complete log for:",
                names.stream().map(TopicPartition::toString).toList(),
                Map.of(
                        "partitions",
                        chosen.stream().map(LeaderlessPartition::facts).toList()));
        report.note(
                "Records that only other nodes have are lost to consumers. A node that returns keeps them as stray logs."
                        + " Nodes of release 0.4.0 or older erase them, and their logs are not compared, so upgrade those first.");
        if (!call.isConfirmed("Elect these replicas, although records may be lost?")) {
            report.askForYes();
            return;
        }
        var attempts = call.client().retryFor(REPORTS_MS);
        var errors = new TopicAdmin(call.client()).electUncleanly(names);
        while (!errors.isEmpty() && attempts.another()) {
            errors = new TopicAdmin(call.client()).electUncleanly(errors.keySet());
        }
        var elected = new TreeSet<>(names);
        elected.removeAll(errors.keySet());
        nameLeaders(elected, call);
        if (!errors.isEmpty()) {
            var first = errors.entrySet().iterator().next();
            throw new CommandRefusedException(errors.size() + " of these partitions still have no leader, such as "
                    + first.getKey() + ": " + first.getValue().message());
        }
        report.tell("elected", "These partitions have leaders now.", Map.of("count", names.size()));
    }

    /** The response to an election names no leaders, and a broker may learn them a moment later. */
    private static void nameLeaders(Set<TopicPartition> elected, ClusterCall call) {
        var topics = new Topics(call.client());
        var attempts = call.client().retryFor(REPORTS_MS);
        var leaders = PartitionLeaders.of(topics);
        while (!elected.stream().allMatch(leaders::isLed) && attempts.another()) {
            leaders = PartitionLeaders.of(topics);
        }
        for (var name : elected) {
            if (!leaders.isLed(name)) {
                throw new CommandRefusedException("A leader was elected for " + name + ", but the brokers name none.");
            }
            call.report().leader(name, leaders.leader(name));
        }
    }
}
