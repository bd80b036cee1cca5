package io.barnabas.compat.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.barnabas.compat.cluster.Product;
import io.barnabas.harness.TestProcesses;

/** A node of the cluster: a broker and controller in a process, with its own network namespace and two disks. */
final class Node implements AutoCloseable {
    static final int PORT = 9092;
    static final int CONTROLLER_PORT = 9093;

    /** No node has this address, so everything sent to it is lost without an error. */
    private static final String NOWHERE = "02:00:00:00:00:ff";

    private static final long STOP_SECONDS = 60;

    private final int id;
    private final int nodes;
    private final Product product;
    private final Security security;
    private final Path home;
    private final List<Disk> disks = new ArrayList<>();
    /**
     * Keeps the network namespace while no broker runs. The process ends with this JVM, because its standard input is
     * then closed.
     */
    private final Process namespace;

    private final HostsFile hosts;
    private final List<Proxy> proxies = new ArrayList<>();

    private final Map<String, String> environment = new HashMap<>();

    private int host;
    private Process broker;
    private List<Node> others = List.of();

    Node(Product product, int id, int nodes, Path home, Map<String, String> settings, Security security)
            throws IOException {
        this.security = security;
        this.id = id;
        this.nodes = nodes;
        this.product = product;
        this.home = Files.createDirectories(home);
        hosts = new HostsFile(home.resolve("hosts"));
        namespace = TestProcesses.start(new ProcessBuilder("unshare", "--net", "sh", "-c", "echo && exec cat"));
        namespace.getInputStream().read();
        plugIn();
        for (int i = 1; i <= 2; i++) {
            disks.add(new Disk(home.resolve("disk-" + i + ".img"), home.resolve("disk-" + i)));
        }
        configure(settings);
    }

    private void plugIn() throws IOException {
        Shell.run("ip link add node" + id + " type veth peer name eth0 netns " + namespace.pid());
        Shell.run("ip link set node" + id + " master hub up");
        inside("ip link set lo up");
        moveTo(id);
        inside("ip link set eth0 up");
    }

    /** Gives the node another address. Nobody knows it yet. Precondition: the node is not running. */
    void moveTo(int newHost) throws IOException {
        host = newHost;
        inside("ip -4 addr flush dev eth0");
        inside("ip link set eth0 address " + Network.hardwareAddress(host));
        inside("ip addr add " + ip() + "/24 dev eth0");
    }

    /** Starts a proxy for each listener. The node's name then stands for their address. */
    void addProxies() throws IOException {
        for (int port : List.of(PORT, CONTROLLER_PORT)) {
            proxies.add(new Proxy(Network.proxyIp(id), ip(), port));
        }
    }

    /** Makes {@link #diskSwitch} work from the next start on. */
    void installDiskSwitch() throws IOException {
        environment.putAll(
                diskSwitch().install(home.toRealPath().resolve("disk-").toString()));
    }

    DiskSwitch diskSwitch() {
        return new DiskSwitch(home);
    }

    /** Makes {@link #clockSwitch} work from the next start on. */
    void installClockSwitch() throws IOException {
        environment.putAll(clockSwitch().install());
    }

    ClockSwitch clockSwitch() {
        return new ClockSwitch(home);
    }

    List<Proxy> proxies() {
        return proxies;
    }

    private void inside(String command) throws IOException {
        Shell.run("nsenter -n -t " + namespace.pid() + " " + command);
    }

    private void configure(Map<String, String> settings) throws IOException {
        var voters = new ArrayList<String>();
        for (int voter = 1; voter <= nodes; voter++) {
            voters.add(voter + "@" + name(voter) + ":" + CONTROLLER_PORT);
        }
        var lines = new ArrayList<>(List.of(
                "process.roles=broker,controller",
                "node.id=" + id,
                "controller.quorum.voters=" + String.join(",", voters),
                "listeners=PLAINTEXT://:" + PORT + ",CONTROLLER://:" + CONTROLLER_PORT,
                "advertised.listeners=PLAINTEXT://" + address() + ",CONTROLLER://" + name() + ":" + CONTROLLER_PORT,
                "controller.listener.names=CONTROLLER",
                "log.dirs=" + disks.get(0).logDir() + "," + disks.get(1).logDir()));
        settings.forEach((key, value) -> lines.add(key + "=" + value));
        security.ofNode(name()).forEach((key, value) -> lines.add(key + "=" + value));
        if (product == Product.BARNABAS) {
            lines.add("admin.listeners=");
        }
        Files.write(configFile(), lines);
        product.format(configFile(), null, security.firstUsers());
    }

    /** Replaces the failed disks by new ones. Precondition: the node is not running. */
    void replaceDisks() throws IOException {
        for (var disk : disks) {
            if (disk.hasFailed()) {
                disk.replace();
            }
        }
        product.format(configFile(), null, security.firstUsers());
    }

    private Path configFile() {
        return home.resolve("server.properties");
    }

    int id() {
        return id;
    }

    Security security() {
        return security;
    }

    List<Node> others() {
        return others;
    }

    void meet(List<Node> cluster) {
        others = cluster.stream().filter(node -> node != this).toList();
    }

    private static String name(int node) {
        return "node-" + node;
    }

    String name() {
        return name(id);
    }

    /** The last part of the IP address. */
    int host() {
        return host;
    }

    String ip() {
        return Network.ip(host);
    }

    /** The address for which the node's name stands. */
    String advertisedIp() {
        return proxies.isEmpty() ? ip() : Network.proxyIp(id);
    }

    String address() {
        return name() + ":" + PORT;
    }

    /** Where this node looks up names. */
    HostsFile hosts() {
        return hosts;
    }

    Path output() {
        return home.resolve("output.log");
    }

    List<Path> logDirs() {
        return disks.stream().map(Disk::logDir).toList();
    }

    boolean isRunning() {
        return broker != null && broker.isAlive();
    }

    long pid() {
        return broker.pid();
    }

    void start() throws IOException {
        var command = product.command(configFile(), List.of("-Xmx256m", hosts.jvmOption()), true);
        command.command().addAll(0, List.of("nsenter", "-n", "-t", Long.toString(namespace.pid())));
        command.environment().put("LOG_DIR", home.resolve("logs").toString());
        command.environment().putAll(environment);
        broker = TestProcesses.start(
                command.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(output().toFile())));
    }

    void kill() throws IOException {
        broker.destroyForcibly();
        awaitEnd();
    }

    void terminate() {
        broker.destroy();
    }

    void awaitEnd() throws IOException {
        try {
            if (!broker.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException("Node " + id + " does not end within " + STOP_SECONDS + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }

    /** Ends the process in any state. */
    void stop() throws IOException {
        terminate();
        awaitEnd();
    }

    void pause() throws IOException {
        Shell.run("kill -STOP " + broker.pid());
    }

    void resume() throws IOException {
        Shell.run("kill -CONT " + broker.pid());
    }

    /** Drops everything that this node sends to the other nodes and, if {@code clientsToo}, to the clients. */
    void loseWhatIsSent(boolean clientsToo) throws IOException {
        for (var other : others) {
            loseWhatIsSentTo(other.ip());
        }
        if (clientsToo) {
            loseWhatIsSentTo(Network.CLIENTS);
        }
    }

    void loseWhatIsSentTo(String ip) throws IOException {
        inside("ip neigh replace " + ip + " lladdr " + NOWHERE + " dev eth0 nud permanent");
    }

    /** Ends {@link #loseWhatIsSentTo} for one address. */
    void deliverTo(String ip) throws IOException {
        inside("ip neigh del " + ip + " dev eth0");
    }

    /** Delivers everything again that this node sends. */
    void loseNothing() throws IOException {
        inside("ip neigh flush dev eth0 nud permanent");
    }

    Disk disk(int index) {
        return disks.get(index);
    }

    List<Disk> disks() {
        return disks;
    }

    @Override
    public void close() throws IOException {
        if (isRunning()) {
            kill();
        }
        for (var proxy : proxies) {
            proxy.stop();
        }
        Shell.run("ip link del node" + id);
        namespace.destroyForcibly();
        for (var disk : disks) {
            disk.eject();
        }
    }

    @Override
    public String toString() {
        return "node " + id;
    }
}
