package io.barnabas.compat.bench;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.management.JMException;
import javax.management.ObjectName;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.Product;
import io.barnabas.harness.FreePorts;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Reads how many requests of any kind the nodes of a cluster have served: from the MBeans of Kafka, and from {@code /metrics}
 * of Barnabas, where JMX would add to the memory and the CPU that are measured.
 */
record ServedRequests(Product product, List<Integer> ports) {
    private static final String TOKEN = "token-of-the-benchmark";
    /** These are counted as Fetch too. */
    private static final Pattern KINDS_OF_FETCH = Pattern.compile("request=\"?Fetch(Consumer|Follower)");

    /** Gives a port to each of these nodes, which have not started. */
    static ServedRequests exposedBy(List<ChildBroker> nodes) throws IOException {
        var ports = FreePorts.take(nodes.size());
        for (int i = 0; i < nodes.size(); i++) {
            expose(nodes.get(i), ports.get(i));
        }
        return new ServedRequests(nodes.get(0).product(), ports);
    }

    private static void expose(ChildBroker node, int port) throws IOException {
        if (node.product() == Product.APACHE_KAFKA) {
            node.addJvmOption("-Djava.rmi.server.hostname=127.0.0.1");
            Stream.of("host=127.0.0.1", "port=" + port, "rmi.port=" + port, "authenticate=false", "ssl=false")
                    .forEach(setting -> node.addJvmOption("-Dcom.sun.management.jmxremote." + setting));
        } else {
            node.configure(Map.of("admin.listeners", "127.0.0.1:" + port, "admin.metrics.token", TOKEN));
        }
    }

    long total() throws IOException, JMException {
        long total = 0;
        for (int port : ports) {
            long ofNode = product == Product.APACHE_KAFKA ? fromBeans(port) : inPage(page(port));
            if (ofNode == 0) {
                throw new IOException("The metrics of " + product + " on port " + port + " count no requests.");
            }
            total += ofNode;
        }
        return total;
    }

    /** What the scans for damage of all nodes have read. Kafka and earlier releases have none. */
    long scannedBytes() throws IOException {
        long total = 0;
        for (int port : product == Product.APACHE_KAFKA ? List.<Integer>of() : ports) {
            total += sum(page(port).lines().filter(line -> line.startsWith("barnabas_log_scan_bytes_total")));
        }
        return total;
    }

    @SuppressWarnings("BanJNDI") // The benchmark has started the node.
    private static long fromBeans(int port) throws IOException, JMException {
        var url = new JMXServiceURL("service:jmx:rmi:///jndi/rmi://127.0.0.1:" + port + "/jmxrmi");
        try (var connector = JMXConnectorFactory.connect(url)) {
            var server = connector.getMBeanServerConnection();
            long total = 0;
            for (var name : server.queryNames(
                    new ObjectName("kafka.network:type=RequestMetrics,name=RequestsPerSec,*"), null)) {
                if (!KINDS_OF_FETCH.matcher(name.toString()).find()) {
                    total += (Long) server.getAttribute(name, "Count");
                }
            }
            return total;
        }
    }

    private static String page(int port) throws IOException {
        var connection =
                URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openConnection();
        connection.setRequestProperty("Authorization", "Bearer " + TOKEN);
        connection.setReadTimeout(OrderClients.PATIENCE_MS);
        try (var body = connection.getInputStream()) {
            return new String(body.readAllBytes(), UTF_8);
        }
    }

    static long inPage(String page) {
        return sum(page.lines()
                .filter(line -> line.startsWith("kafka_network_requestmetrics_requests_total{"))
                .filter(KINDS_OF_FETCH.asPredicate().negate()));
    }

    private static long sum(Stream<String> samples) {
        return samples.mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }
}
