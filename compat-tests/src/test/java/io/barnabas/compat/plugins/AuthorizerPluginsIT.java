package io.barnabas.compat.plugins;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;

import io.barnabas.compat.cluster.BrokerPair;
import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.KafkaAnswers;
import io.barnabas.compat.plugins.sample.ClientIdAuthorizer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Kafka's clients get the same answers from both brokers if these have the same authorizer plugin. */
@Tag("slow")
class AuthorizerPluginsIT {
    private static final String OPEN = "public-news";
    private static final String CLOSED = "salaries";

    @TempDir
    Path home;

    @Test
    void anAuthorizerWithRulesAndAclsOfItsOwn() {
        compare(
                "own",
                SamplePlugins.with(Map.of(
                        "authorizer.class.name", ClientIdAuthorizer.class.getName(), "sample.confined", "guest")));
    }

    @Test
    void aSubclassOfKafkasAuthorizer() {
        compare("subclass", SamplePlugins.withAuthorizerSubclass(Map.of("allow.everyone.if.no.acl.found", "true")));
    }

    private void compare(String name, Map<String, String> settings) {
        try (var pair = BrokerPair.started(KafkaAnswers.of(AuthorizerPluginsIT.class), home, settings)) {
            var both = pair.play(name, AuthorizerPluginsIT::play);
            assertEquals(String.join("\n", both.kafka()), String.join("\n", both.peer()));
        }
    }

    private static List<String> play(ChildBroker broker) {
        var lines = new ArrayList<String>();
        Map<String, Object> ofGuest = Map.of("bootstrap.servers", broker.bootstrapServers(), "client.id", "guest");
        try (var admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers(), "client.id", "operator"));
                var guest = Admin.create(ofGuest);
                var producer = new KafkaProducer<>(ofGuest, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(ofGuest, new StringDeserializer(), new StringDeserializer())) {
            lines.add(outcome("create", () -> admin.createTopics(
                            List.of(new NewTopic(OPEN, 1, (short) 1), new NewTopic(CLOSED, 1, (short) 1)))
                    .all()
                    .get()));
            var acls = List.of(
                    acl(ResourceType.TOPIC, OPEN, "User:ann"),
                    acl(ResourceType.TOPIC, "", "User:ann"),
                    acl(ResourceType.TOPIC, CLOSED, "User:ann"),
                    acl(ResourceType.CLUSTER, "other", "User:ann"),
                    acl(ResourceType.GROUP, "g", "ann"));
            var created = admin.createAcls(acls).values();
            acls.forEach(acl -> lines.add(acl + ": "
                    + created.get(acl)
                            .toCompletionStage()
                            .handle((done, failure) -> failure)
                            .toCompletableFuture()
                            .join()));
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> admin.describeAcls(AclBindingFilter.ANY)
                                            .values()
                                            .get()
                                            .size()
                                    == 2
                            && guest.listTopics().names().get().contains(OPEN));
            lines.add(outcome(
                    "ACLs",
                    () -> admin.describeAcls(acls.get(0).toFilter()).values().get()));
            lines.add(outcome("topics", () -> sorted(guest.listTopics().names().get())));
            lines.add(outcome(
                    "cluster",
                    () -> sorted(guest.describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true))
                            .authorizedOperations()
                            .get())));
            for (var topic : List.of(OPEN, CLOSED)) {
                lines.add(outcome("produce " + topic, () -> producer.send(new ProducerRecord<>(topic, "hello"))
                        .get()));
                consumer.assign(List.of(new TopicPartition(topic, 0)));
                consumer.seek(new TopicPartition(topic, 0), 0);
                lines.add(outcome("consume " + topic, () -> consumer.poll(Duration.ofMinutes(1))
                        .count()));
            }
            for (var topic : List.of(OPEN, CLOSED, "bug", "violation")) {
                lines.add(outcome(
                        "delete " + topic,
                        () -> guest.deleteTopics(List.of(topic)).all().get()));
            }
            lines.add(outcome(
                    "delete ACLs",
                    () -> sorted(admin.deleteAcls(List.of(AclBindingFilter.ANY))
                            .all()
                            .get())));
        }
        return lines;
    }

    private static AclBinding acl(ResourceType type, String name, String principal) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry(principal, "*", AclOperation.READ, AclPermissionType.ALLOW));
    }

    private static List<String> sorted(Collection<?> items) {
        return items.stream().map(String::valueOf).sorted().toList();
    }

    private static String outcome(String step, Callable<?> call) {
        try {
            return step + ": " + call.call();
        } catch (Exception e) {
            return step + ": "
                    + (e instanceof ExecutionException ? e.getCause() : e)
                            .getClass()
                            .getSimpleName();
        }
    }
}
