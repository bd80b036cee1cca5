package io.barnabas.compat.operation;

import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.management.JMException;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.harness.FreePorts;

/**
 * Kafka's MBeans on the nodes of a cluster. A key is an object name, with its tags in their order, a blank and an attribute.
 *
 * @param types the declared type and the class of the value, or the unit. Tags that vary between runs have the value *
 * @param sums the whole numbers, added up over all nodes
 */
record BeanSnapshot(SortedMap<String, String> types, SortedMap<String, Long> sums) {
    /** Keeps the quotes, because the rules of exporters see them. */
    private static final Pattern VARYING_TAG = Pattern.compile(
            "(,(?:request|version|error|topic|partition|networkProcessor|processor|logDirectory|client-id|broker[\\w-]*"
                    + "|BrokerId|clientSoftware\\w+|feature-name|featureName)=\"?|ReplicaFetcherThread-)[^,\"]*");
    /** These exist only if a client happened to be too early, or until Kafka unloads a share partition. */
    private static final Pattern BY_CHANCE =
            Pattern.compile("name=(Failed|BytesRejected)\\w+,topic=|SharePartitionMetrics,.*group=");

    /** Opens a JMX port on a node that runs already, as an operator can with jcmd. */
    static JMXServiceURL attach(ChildBroker node) throws IOException, AttachNotSupportedException {
        var port = Integer.toString(FreePorts.take(1).get(0));
        var settings = new Properties();
        Map.of("port", port, "rmi.port", port, "host", "127.0.0.1", "authenticate", "false", "ssl", "false")
                .forEach((key, value) -> settings.setProperty("com.sun.management.jmxremote." + key, value));
        var jvm = VirtualMachine.attach(Long.toString(node.pid()));
        try {
            jvm.startManagementAgent(settings);
        } finally {
            jvm.detach();
        }
        return new JMXServiceURL("service:jmx:rmi:///jndi/rmi://127.0.0.1:" + port + "/jmxrmi");
    }

    @SuppressWarnings("BanJNDI") // The nodes are those that the test has started.
    static BeanSnapshot read(Collection<JMXServiceURL> nodes, Predicate<String> isWanted)
            throws IOException, JMException {
        var snapshot = new BeanSnapshot(new TreeMap<>(), new TreeMap<>());
        for (var node : nodes) {
            try (var connector = JMXConnectorFactory.connect(node)) {
                var server = connector.getMBeanServerConnection();
                for (var name : server.queryNames(new ObjectName("*kafka*:*"), null)) {
                    if (isWanted.test(name.toString())
                            && !BY_CHANCE.matcher(name.toString()).find()) {
                        snapshot.add(server, name);
                    }
                }
            }
        }
        return snapshot;
    }

    private void add(MBeanServerConnection server, ObjectName name) throws IOException, JMException {
        var declared = Stream.of(server.getMBeanInfo(name).getAttributes())
                .collect(Collectors.toMap(MBeanAttributeInfo::getName, MBeanAttributeInfo::getType));
        var general = VARYING_TAG.matcher(name.toString()).replaceAll("$1*");
        for (var attribute : server.getAttributes(name, declared.keySet().toArray(String[]::new))
                .asList()) {
            var key = attribute.getName();
            var value = attribute.getValue();
            boolean isUnit = key.equals("EventType") || key.endsWith("Unit");
            types.put(
                    general + " " + key,
                    declared.get(key) + " " + (isUnit ? value : value.getClass().getName()));
            if (value instanceof Number number && !(value instanceof Double)) {
                sums.merge(name + " " + key, number.longValue(), Long::sum);
            }
        }
    }
}
