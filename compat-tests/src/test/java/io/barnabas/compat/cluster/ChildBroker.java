package io.barnabas.compat.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;

import io.barnabas.broker.client.security.KeyStores;
import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.testing.ClusterPlan;
import io.barnabas.harness.TestProcesses;

/**
 * A broker in a JVM of its own. Its data folder survives {@link #kill()} and {@link #stop()}. This class runs Apache Kafka and Barnabas with the same {@code server.properties};
 * {@link Product} has the differences.
 */
public final class ChildBroker implements AutoCloseable {
    static final List<String> FOR_LITTLE_WORK = List.of("-XX:TieredStopAtLevel=1");
    static final Map<String, String> FOR_ONE_BROKER = Map.of(
            "offsets.topic.replication.factor", "1",
            "transaction.state.log.replication.factor", "1",
            "transaction.state.log.min.isr", "1",
            "share.coordinator.state.topic.replication.factor", "1",
            "share.coordinator.state.topic.min.isr", "1",
            "group.initial.rebalance.delay.ms", "0");

    private static final Duration START_DEADLINE = Duration.ofSeconds(180);
    private static final Duration STOP_DEADLINE = Duration.ofSeconds(60);

    private final Product product;
    private final Path home;
    private final Map<String, String> properties = new LinkedHashMap<>();
    private final List<String> jvmOptions;
    private final ClusterPlan plan;
    private final int id;
    private final int port;
    private final int controllerPort;

    private final List<String> launcher = new ArrayList<>();
    private boolean keepsLog;
    private Path distribution;
    /** The node whose controller listener the tests use. */
    private ChildBroker controller = this;

    private Process process;

    /**
     * Prepares a broker without starting it.
     *
     * @param home an empty folder for configuration, data and output
     * @param overrides broker properties that replace the defaults of the tests
     */
    public ChildBroker(Product product, Path home, Map<String, String> overrides, List<String> jvmOptions)
            throws IOException {
        this(product, home, jvmOptions, new ClusterPlan(home), 1);
        plan.combined(id).disks("data").listener("PLAINTEXT", "PLAINTEXT").advertised();
        properties.putAll(plan.settings(id));
        properties.putAll(FOR_ONE_BROKER);
        properties.putAll(product.properties());
        properties.putAll(overrides);
        writeConfigFile();
        product.format(configFile(), dataDirs());
    }

    private ChildBroker(Product product, Path home, List<String> jvmOptions, ClusterPlan plan, int id)
            throws IOException {
        this.product = product;
        this.home = Files.createDirectories(home);
        this.jvmOptions = new ArrayList<>(jvmOptions);
        this.plan = plan;
        this.id = id;
        port = plan.brokerPort(id);
        controllerPort = plan.controllerPort(id);
    }

    private ChildBroker(ChildBroker before, Product product) throws IOException {
        this.product = product;
        home = before.home;
        jvmOptions = before.jvmOptions;
        plan = before.plan;
        id = before.id;
        port = before.port;
        controllerPort = before.controllerPort;
        properties.putAll(before.properties);
        properties.putAll(product.properties());
        writeConfigFile();
    }

    /**
     * Prepares a broker with an existing configuration, without adding the settings of the tests. {@code PORT} and
     * {@code CONTROLLER_PORT} in it are replaced by ports, and {@code DATA} by a folder.
     */
    public static ChildBroker configured(Product product, Path home, Properties configuration) throws IOException {
        var broker = new ChildBroker(product, home, FOR_LITTLE_WORK, new ClusterPlan(home), 1);
        for (var key : configuration.stringPropertyNames()) {
            var value = configuration
                    .getProperty(key)
                    .replace("CONTROLLER_PORT", Integer.toString(broker.controllerPort))
                    .replace("PORT", Integer.toString(broker.port))
                    .replace("DATA", home.toString());
            broker.properties.put(key, value);
        }
        broker.properties.putAll(product.properties());
        broker.writeConfigFile();
        product.format(broker.configFile());
        return broker;
    }

    /**
     * Prepares the nodes of a cluster, with the ids 1, 2 and so on. Each is a broker and controller. A node is ready
     * only when more than half of them run, so {@link #launch} all of them and then call {@link #awaitStart}.
     *
     * @param overrides broker properties that replace the defaults of the tests
     */
    public static List<ChildBroker> cluster(
            Product product, Path home, int nodes, Map<String, String> overrides, List<String> jvmOptions)
            throws IOException {
        return cluster(product, home, nodes, null, overrides, jvmOptions);
    }

    /** @param release see {@link Product#format(Path, String)} */
    static List<ChildBroker> cluster(
            Product product,
            Path home,
            int nodes,
            String release,
            Map<String, String> overrides,
            List<String> jvmOptions)
            throws IOException {
        var cluster = unformatted(product, home, Collections.nCopies(nodes, Role.BOTH), overrides, jvmOptions);
        for (var node : cluster) {
            product.format(node.configFile(), release);
        }
        return cluster;
    }

    /**
     * Prepares the configurations of nodes with these roles, with the ids 1, 2 and so on. The caller formats their
     * directories.
     */
    public static List<ChildBroker> unformatted(
            Product product, Path home, List<Role> roles, Map<String, String> overrides, List<String> jvmOptions)
            throws IOException {
        return unformatted(
                product,
                home,
                roles,
                new ClusterPlan(home).set(product.properties()).set(overrides),
                jvmOptions);
    }

    /** @param plan has the listeners and settings, and no nodes yet */
    static List<ChildBroker> unformatted(
            Product product, Path home, List<Role> roles, ClusterPlan plan, List<String> jvmOptions)
            throws IOException {
        plan.disks("node-{id}/data");
        for (int id = 1; id <= roles.size(); id++) {
            switch (roles.get(id - 1)) {
                case BROKER -> plan.brokers(id);
                case CONTROLLER -> plan.controllers(id);
                case BOTH -> plan.combined(id);
            }
        }
        var cluster = new ArrayList<ChildBroker>();
        for (int id : plan.ids()) {
            var node = new ChildBroker(product, home.resolve("node-" + id), jvmOptions, plan, id);
            node.configure(plan.settings(id));
            cluster.add(node);
        }
        for (var node : cluster) {
            if (!plan.isController(node.id) && roles.contains(Role.CONTROLLER)) {
                node.controller = cluster.get(roles.indexOf(Role.CONTROLLER));
            }
        }
        return cluster;
    }

    private boolean isBroker() {
        return !"controller".equals(properties.get("process.roles"));
    }

    /** Changes the configuration, from the next start on. */
    public void configure(Map<String, String> overrides) throws IOException {
        properties.putAll(overrides);
        writeConfigFile();
    }

    private void writeConfigFile() throws IOException {
        for (var dir : dataDirs()) {
            Files.createDirectories(dir);
        }
        List<String> lines = new ArrayList<>();
        properties.forEach((key, value) ->
                lines.add(key + "=" + value.replace("\\", "\\\\").replace("\n", "\\n")));
        Files.write(configFile(), lines);
    }

    /**
     * Adds a setting so that the retention is never applied. Requests that are compared have fixed timestamps, which are
     * older than the retention allows.
     */
    public static Map<String, String> keepingOldRecords(Map<String, String> settings) {
        var all = new LinkedHashMap<>(settings);
        all.putIfAbsent("log.initial.task.delay.ms", Integer.toString(Integer.MAX_VALUE));
        return all;
    }

    public static ChildBroker started(Product product, Path home, Map<String, String> overrides) throws IOException {
        ChildBroker broker = new ChildBroker(product, home, overrides, List.of());
        broker.start();
        return broker;
    }

    /** Starts a broker that has little to do. This saves a third of the CPU time, but makes the broker slower. */
    public static ChildBroker startedForLittleWork(Product product, Path home, Map<String, String> overrides)
            throws IOException {
        ChildBroker broker = new ChildBroker(product, home, overrides, FOR_LITTLE_WORK);
        broker.start();
        return broker;
    }

    /**
     * Prepares the other product with the same configuration, ports and data. This broker must not run at the same
     * time.
     */
    public ChildBroker as(Product other) throws IOException {
        return new ChildBroker(this, other);
    }

    public Product product() {
        return product;
    }

    public int port() {
        return port;
    }

    /** The port of one of the listeners of {@link Extras}. */
    public int port(String listener) {
        return plan.port(id, listener);
    }

    /** The port of the controller listener; that of the first separate controller if this node is only a broker. */
    public int controllerPort() {
        return controller.controllerPort;
    }

    public String bootstrapServers() {
        return "127.0.0.1:" + port;
    }

    /** The address of one of the listeners of {@link Extras}. */
    public String bootstrapServers(String listener) {
        return plan.address(id, listener);
    }

    /** The first data directory. */
    public Path dataDir() {
        return dataDirs().get(0);
    }

    public List<Path> dataDirs() {
        return Stream.of(properties.get("log.dirs").split(",")).map(Path::of).toList();
    }

    public Path output() {
        return home.resolve("output.log");
    }

    public long pid() {
        return process.pid();
    }

    /** After a full collection, and without the arrays with which the collector fills gaps. */
    public long liveHeapBytes() throws IOException {
        return TestProcesses.succeed(TestProcesses.ofJdk("jcmd"), Long.toString(pid()), "GC.class_histogram")
                .lines()
                .map(line -> line.trim().split(" +"))
                .filter(row -> row.length > 3 && row[0].matches("\\d+:"))
                .filter(row -> !row[3].equals("[I") && !row[3].contains("Filler"))
                .mapToLong(row -> Long.parseLong(row[2]))
                .sum();
    }

    public void addJvmOption(String option) {
        jvmOptions.add(option);
    }

    /** Limits the open files of the broker from its next start on, like {@code ulimit -n}. */
    public void limitOpenFiles(int count) {
        launcher.addAll(List.of("sh", "-c", "ulimit -n " + count + " && exec \"$@\"", "sh"));
    }

    /** Puts words before the broker's command from its next start on. They must end with exec, to keep the pid. */
    public void launchBy(List<String> words) {
        launcher.addAll(words);
    }

    /**
     * Makes file permissions apply to the broker from its next start on, even if root runs the tests. The broker then
     * runs as root without privileges. Unlike another user, it can still read the class path.
     */
    public void obeyPermissions() {
        if (System.getProperty("user.name").equals("root")) {
            launcher.addAll(List.of("setpriv", "--bounding-set=-all", "--inh-caps=-all"));
        }
    }

    /** Also writes the log of Apache Kafka to {@link #output} from the next start on. This makes the start slower. */
    public void keepLog() {
        keepsLog = true;
    }

    /**
     * Runs another version of Barnabas from the next start on.
     *
     * @param distribution an unpacked distribution; null for the broker of this source tree
     */
    public void install(Path distribution) {
        this.distribution = distribution;
    }

    /** Starts the JVM and does not wait for the broker. */
    public void launch() throws IOException {
        var command = distribution == null
                ? product.command(configFile(), withClassArchive(), keepsLog)
                : Product.commandOfDistribution(distribution, configFile(), jvmOptions);
        command.command().addAll(0, launcher);
        process = TestProcesses.start(command.directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output().toFile())));
    }

    private List<String> withClassArchive() throws IOException {
        return Stream.concat(ClassArchive.options(product).stream(), jvmOptions.stream())
                .toList();
    }

    /** Starts the JVM, waits for it to end by itself, and returns its exit code. */
    public int startInVain() throws IOException {
        launch();
        await(process);
        return process.exitValue();
    }

    /** Starts the JVM and waits until the broker responds to an ApiVersions request. */
    public void start() throws IOException {
        startUntil(this::answers);
    }

    /** Starts the JVM and waits until its output contains these words. */
    public void startUntilItSays(String words) throws IOException {
        startUntil(() -> Files.readString(output()).contains(words));
    }

    private interface Condition {
        boolean isMet() throws IOException;
    }

    private void startUntil(Condition condition) throws IOException {
        launch();
        await(condition);
    }

    /** Waits after {@link #launch} until the broker responds to an ApiVersions request. */
    public void awaitStart() throws IOException {
        await(this::answers);
    }

    private void await(Condition condition) throws IOException {
        long deadline = System.nanoTime() + START_DEADLINE.toNanos();
        while (!condition.isMet()) {
            if (!process.isAlive()) {
                throw new IllegalStateException(
                        product + " exited with " + process.exitValue() + ":\n" + Files.readString(output()));
            }
            if (System.nanoTime() > deadline) {
                process.destroyForcibly();
                throw new IllegalStateException(product + " did not start:\n" + Files.readString(output()));
            }
            sleep();
        }
    }

    /** Kills the process with SIGKILL and waits until it has ended. */
    public void kill() {
        process.destroyForcibly();
        await(process);
    }

    /** Stops the process with SIGTERM, waits until it has ended, and returns its exit code. */
    public int stop() {
        return stop(STOP_DEADLINE);
    }

    public int stop(Duration deadline) {
        process.destroy();
        await(process, deadline);
        return process.exitValue();
    }

    /** Freezes the process with SIGSTOP. Its connections stay open. */
    public void pause() throws IOException {
        signal("STOP");
    }

    public void resume() throws IOException {
        signal("CONT");
    }

    private void signal(String name) throws IOException {
        TestProcesses.succeed("kill", "-" + name, Long.toString(pid()));
    }

    /** Waits until the process has ended, and returns its exit code. */
    public int awaitEnd() {
        await(process);
        return process.exitValue();
    }

    public boolean isRunning() {
        return process != null && process.isAlive();
    }

    @Override
    public void close() {
        if (isRunning()) {
            kill();
        }
    }

    public Path configFile() {
        return home.resolve("server.properties");
    }

    /** Whether the broker responds to an ApiVersions request. Its port may be open before it does. */
    private boolean answers() {
        int asked = isBroker() ? port : controllerPort;
        try (Socket socket = socketFor(isBroker() ? "PLAINTEXT" : "CONTROLLER")) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), asked), 500);
            socket.setSoTimeout(5_000);
            ByteBuffer request =
                    ByteBuffer.allocate(14).putInt(10).putShort((short) 18).putShort((short) 0);
            request.putInt(1).putShort((short) -1);
            socket.getOutputStream().write(request.array());
            return socket.getInputStream().readNBytes(4).length == 4;
        } catch (IOException notYet) {
            return false;
        }
    }

    /** Under TLS the socket uses the listener's own certificate and truststore, as another node would. */
    private Socket socketFor(String listener) throws IOException {
        var protocols = properties.getOrDefault("listener.security.protocol.map", "");
        if (!protocols.matches("(.*,)?" + listener + ":(SASL_)?SSL(,.*)?")) {
            return new Socket();
        }
        var settings = SecuritySettings.of(properties).ofListener(listener);
        try {
            var context = SSLContext.getInstance("TLS");
            context.init(KeyStores.keyManagers(settings), KeyStores.trustManagers(settings), null);
            return context.getSocketFactory().createSocket();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void await(Process process) {
        await(process, STOP_DEADLINE);
    }

    private static void await(Process process, Duration deadline) {
        try {
            if (!process.waitFor(deadline.toSeconds(), TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new IllegalStateException("process " + process.pid() + " did not stop in " + deadline);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private static void sleep() {
        try {
            TimeUnit.MILLISECONDS.sleep(20);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
