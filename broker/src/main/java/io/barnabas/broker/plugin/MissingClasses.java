package io.barnabas.broker.plugin;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Tells the operator which jar a plugin lacks. */
final class MissingClasses {
    private static final int MOST_CAUSES = 10;

    /** Packages that kafka-clients has, although their names suggest the server. */
    private static final List<String> OF_CLIENTS =
            List.of("common.", "clients.", "server.authorizer.Auth", "server.policy.");

    private MissingClasses() {}

    /** Empty if the failure has another reason. */
    static Optional<String> explain(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MOST_CAUSES)
                .filter(cause -> cause instanceof ClassNotFoundException && cause.getMessage() != null)
                .findFirst()
                .map(cause -> advice(cause.getMessage()));
    }

    private static String advice(String name) {
        var missing = "the class " + name + " is missing. ";
        var places = " to a folder of " + PluginLoader.KEY + ", or to CLASSPATH.";
        if (OF_CLIENTS.stream().anyMatch(prefix -> name.startsWith(PluginLoader.KAFKA + prefix))) {
            return missing + "Add kafka-clients-VERSION.jar from the libs folder of your Kafka" + places;
        }
        if (name.startsWith(PluginLoader.KAFKA) || name.startsWith("kafka.")) {
            return missing + "It belongs to Kafka's server. Add its jar from Kafka's libs folder" + places
                    + " That helps only if the plugin uses it as a library, and does not reach into a running Kafka.";
        }
        return missing + "Check its name, or add the jar that has it" + places
                + " Plugins do not see Barnabas's libs folder.";
    }
}
