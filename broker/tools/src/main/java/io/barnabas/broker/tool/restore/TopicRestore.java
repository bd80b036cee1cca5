package io.barnabas.broker.tool.restore;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.Topics;
import io.barnabas.broker.client.admin.StrayLogAdmin;
import io.barnabas.broker.text.Size;
import io.barnabas.broker.text.Spelling;
import io.barnabas.broker.text.Table;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;

/** One run of {@code barnabas topic restore}. */
public final class TopicRestore {
    private final Client client;
    private final PrintStream out;

    public TopicRestore(Client client, PrintStream out) {
        this.client = client;
        this.out = out;
    }

    /**
     * Prints the plan, and carries it out if it is confirmed.
     *
     * @param names empty for all topics that have stray logs
     * @throws ApiException with all obstacles before anything is changed, or if a topic is not restored whole
     */
    public void run(List<String> names, RestoreOptions options, boolean isConfirmed) {
        var plans = plan(names, options);
        if (plans.isEmpty()) {
            out.println("There is nothing to restore.");
            return;
        }
        print(plans);
        if (!isConfirmed) {
            out.println("Nothing was changed. Add --yes to restore them.");
            return;
        }
        plans.forEach(this::restore);
        out.println("Each restored partition has one replica. `barnabas topic replicate "
                + plans.stream().map(RestorePlan::name).collect(Collectors.joining(" "))
                + " --replicas N` adds more.");
    }

    private List<RestorePlan> plan(List<String> names, RestoreOptions options) {
        var strays = StrayReplica.ofCluster(client).stream()
                .collect(Collectors.groupingBy(stray -> stray.log().topic(), TreeMap::new, Collectors.toList()));
        var topics = new Topics(client).all();
        var plans = new ArrayList<RestorePlan>();
        var obstacles = new ArrayList<String>();
        for (var name :
                names.isEmpty() ? strays.keySet() : names.stream().distinct().toList()) {
            if (!strays.containsKey(name)) {
                obstacles.add("No broker has a stray log of " + name + "." + Spelling.suggestion(name, strays.keySet())
                        + " If a backup has the topic, use `barnabas restore --topics " + name + "`.");
                continue;
            }
            try {
                var plan = RestorePlan.of(strays.get(name), topics, options);
                if (plan.isEmpty()) {
                    explainExisting(plan, names.isEmpty(), obstacles);
                } else {
                    send(plan, true);
                    plans.add(plan);
                }
            } catch (ApiException e) {
                obstacles.add(e.getMessage());
            }
        }
        if (!obstacles.isEmpty()) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, String.join("\n", obstacles) + "\nNothing was changed.");
        }
        // The coordinators forget what they have stored about topics that do not exist.
        plans.sort(Comparator.comparing(RestorePlan::isInternal));
        return plans;
    }

    /** Other replicas of a restored topic stay stray, so these are an obstacle only if they were asked for by name. */
    private void explainExisting(RestorePlan plan, boolean isOneOfAll, List<String> obstacles) {
        var sentence = plan.name() + " has all partitions of which there are stray logs. To read these logs, restore"
                + " them with --as NAME.";
        if (isOneOfAll) {
            out.println(sentence);
        } else {
            obstacles.add(sentence);
        }
    }

    private void print(List<RestorePlan> plans) {
        var table = new Table("topic", "partitions", "offsets", "size", "brokers");
        for (var plan : plans) {
            var logs = plan.logs().values();
            table.row(
                    plan.name(),
                    plan.firstPartition() + " to " + (plan.partitionCount() - 1),
                    logs.stream()
                            .mapToLong(stray ->
                                    stray.log().endOffset() - stray.log().startOffset())
                            .sum(),
                    new Size(logs.stream()
                            .mapToLong(stray -> stray.log().sizeBytes())
                            .sum()),
                    logs.stream().map(StrayReplica::broker).distinct().sorted().toList());
        }
        table.lines().forEach(out::println);
        out.println();
        for (var plan : plans) {
            if (!plan.partitionsWithoutLog().isEmpty()) {
                out.println("The partitions " + plan.partitionsWithoutLog() + " of " + plan.name() + " begin empty.");
            }
            if (plan.logs().values().stream().anyMatch(stray -> stray.log().wasTiered())) {
                out.println(plan.name()
                        + " was tiered, and its stray logs have only the local part. `barnabas restore` brings back"
                        + " the uploaded records from a backup.");
            }
        }
        plans.stream()
                .map(RestorePlan::configs)
                .filter(configs -> !configs.isEmpty())
                .findFirst()
                .ifPresent(configs -> out.println("The old configs are not in the logs. Restored topics get "
                        + configs.entrySet().stream().map(String::valueOf).collect(Collectors.joining(", ")) + "."));
    }

    private void restore(RestorePlan plan) {
        Map<Integer, List<String>> claims = new TreeMap<>();
        for (var stray : plan.logs().values()) {
            claims.computeIfAbsent(stray.broker(), broker -> new ArrayList<>())
                    .add(stray.log().path());
        }
        claims.forEach((broker, paths) -> new StrayLogAdmin(client).claim(broker, paths, plan.topicId()));
        send(plan, false);
        verify(plan);
        out.println("Restored " + plan.name() + ".");
        nameOpenTransactions(plan);
    }

    /** Only the old transaction coordinator knows of them, and it may be lost or may have ended them without this log. */
    private void nameOpenTransactions(RestorePlan plan) {
        var partitions = plan.logs().keySet().stream().map(index -> new TopicPartition(plan.name(), index));
        var stableEnds = new Topics(client).offsetsOrErrors(partitions.toList(), Topics.LATEST, true);
        stableEnds.found().forEach((partition, stable) -> {
            if (stable < plan.logs().get(partition.partition()).log().endOffset()) {
                out.println(partition + " has an open transaction since offset " + stable + ", where read_committed"
                        + " consumers stop. If `barnabas transaction list` shows that it hangs, end it with"
                        + " `barnabas transaction abort`.");
            }
        });
    }

    private void send(RestorePlan plan, boolean validateOnly) {
        new StrayLogAdmin(client).restore(plan.partitions(client.brokerIds().get(0)), validateOnly);
    }

    private void verify(RestorePlan plan) {
        Map<TopicPartition, Long> expected = new HashMap<>();
        plan.logs()
                .forEach((partition, stray) -> expected.put(
                        new TopicPartition(plan.name(), partition), stray.log().endOffset()));
        var topics = new Topics(client);
        topics.ready(plan.name(), false);
        var ends = topics.offsets(expected.keySet(), Topics.LATEST);
        expected.forEach((partition, end) -> {
            if (ends.get(partition) < end) {
                throw new ApiException(
                        ErrorCode.KAFKA_STORAGE_ERROR,
                        partition + " ends at offset " + ends.get(partition) + ", but its stray log at " + end
                                + ". The log of its broker says why.");
            }
        });
    }
}
