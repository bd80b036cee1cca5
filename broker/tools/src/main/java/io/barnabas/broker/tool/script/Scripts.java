package io.barnabas.broker.tool.script;

import java.io.IOException;
import java.util.List;

import io.barnabas.broker.tool.terminal.Help;
import io.barnabas.broker.tool.terminal.Streams;
import io.barnabas.protocol.ApiException;
import joptsimple.OptionException;
import joptsimple.OptionParser;

/** Runs the programs that have the names of Apache Kafka's scripts. */
public final class Scripts {
    private static final String HELP = "help";

    private Scripts() {}

    private static Script named(String name) {
        return switch (name) {
            case "kafka-topics" -> new KafkaTopics();
            case "kafka-broker-api-versions" -> new KafkaBrokerApiVersions();
            case "kafka-consumer-groups" -> new KafkaConsumerGroups();
            case "kafka-configs" -> new KafkaConfigs();
            case "kafka-cluster" -> new KafkaCluster();
            case "kafka-metadata-quorum" -> new KafkaMetadataQuorum();
            case "kafka-get-offsets" -> new KafkaGetOffsets();
            case "kafka-console-producer" -> new KafkaConsoleProducer();
            case "kafka-console-consumer" -> new KafkaConsoleConsumer();
            default -> throw new IllegalArgumentException("There is no script " + name);
        };
    }

    /** Whether there is a program with this name, which has no ".sh" at its end. */
    public static boolean has(String name) {
        return name.startsWith("kafka-");
    }

    /** @return the exit code */
    public static int run(String name, List<String> arguments, Streams raw) {
        var streams = raw.escaping(name.equals("kafka-console-consumer"));
        var script = named(name);
        var parser = new OptionParser();
        script.declare(parser);
        parser.accepts(HELP, "shows this help");
        String problem;
        try (var call = new ScriptCall(name, parser.parse(arguments.toArray(String[]::new)), streams)) {
            if (!call.has(HELP) && !arguments.isEmpty()) {
                return script.run(call);
            }
            problem = name + ".sh has these options:";
        } catch (UsageException | OptionException e) {
            problem = e.getMessage();
        } catch (ApiException | IOException | UnsupportedOperationException e) {
            streams.out().flush();
            streams.err().println(e.getMessage());
            return 1;
        } finally {
            streams.out().flush();
        }
        streams.err().println(problem);
        Help.print(parser, streams.err());
        return 1;
    }
}
