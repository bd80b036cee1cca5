package io.barnabas.broker.tool.script;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.tool.security.ClientFile;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.Uuid;

/** The commands add-controller and remove-controller of {@code kafka-metadata-quorum.sh}. */
final class QuorumVoterCommands {
    /** The keys of a controller's configuration that also apply to the client. */
    private static final Pattern CLIENT_KEYS =
            Pattern.compile("client\\.id|(default\\.api|request)\\.timeout\\.ms|security\\.protocol|(ssl|sasl)\\..*");

    private QuorumVoterCommands() {}

    static void add(ScriptCall call) throws IOException {
        String file = call.value("command-config")
                .orElseThrow(() -> new UsageException(
                        "add-controller needs --command-config with the configuration file of the new controller."));
        var config = ClientFile.read(file).values();
        String id = required(config, file, "node.id");
        if (!id.matches("\\d{1,9}") || !required(config, file, "process.roles").contains("controller")) {
            throw new IOException(file + " must have a number as node.id, and controller in process.roles.");
        }
        var directory = directoryId(config, file);
        var listeners = listeners(config, file);
        var settings =
                config.keySet().stream().filter(CLIENT_KEYS.asMatchPredicate()).map(key -> key + "=" + config.get(key));
        var client = call.connect(ClientSettings.read(call, Optional.empty(), settings.toList()));
        if (!call.has("dry-run")) {
            client.cluster().addVoter(Integer.parseInt(id), directory, listeners);
        }
        String endpoints = listeners.keySet().stream()
                .map(name -> name + "://" + listeners.get(name))
                .collect(Collectors.joining(", "));
        call.out()
                .println((call.has("dry-run") ? "DRY RUN of adding" : "Added") + " controller " + id
                        + " with directory id " + directory + " and endpoints: " + endpoints);
    }

    /** Returns the value of the first of the keys that is set. */
    private static String required(Map<String, String> config, String file, String... keys) throws IOException {
        return Stream.of(keys)
                .map(key -> config.getOrDefault(key, "").strip())
                .filter(value -> !value.isEmpty())
                .findFirst()
                .orElseThrow(() -> new IOException(file + " does not set " + String.join(" or ", keys) + "."));
    }

    private static Uuid directoryId(Map<String, String> config, String file) throws IOException {
        String directory = items(required(config, file, "metadata.log.dir", "log.dirs", "log.dir"))
                .get(0);
        String identity = Path.of(directory, "meta.properties").toString();
        String id = required(ClientSettings.properties(Optional.of(identity)), identity, "directory.id");
        try {
            return Uuid.parse(id);
        } catch (IllegalArgumentException e) {
            throw new IOException(identity + " has an invalid directory.id: " + e.getMessage(), e);
        }
    }

    private static Map<String, HostPort> listeners(Map<String, String> config, String file) throws IOException {
        Map<String, HostPort> addresses = new HashMap<>();
        for (var key : List.of("listeners", "advertised.listeners")) {
            for (var listener : items(config.getOrDefault(key, ""))) {
                String[] parts = listener.split("://", 2);
                if (parts.length == 2) {
                    addresses.put(parts[0].toUpperCase(Locale.ROOT), HostPort.parse(parts[1]));
                }
            }
        }
        Map<String, HostPort> listeners = new LinkedHashMap<>();
        for (var name :
                items(required(config, file, "controller.listener.names").toUpperCase(Locale.ROOT))) {
            var address = addresses.get(name);
            if (address == null) {
                throw new IOException(file + " has no listener " + name + "://HOST:PORT.");
            }
            listeners.put(name, address.host().isEmpty() ? new HostPort("localhost", address.port()) : address);
        }
        return listeners;
    }

    private static List<String> items(String list) {
        return Stream.of(list.split(",", -1)).map(String::strip).toList();
    }

    static void remove(ScriptCall call) throws IOException {
        call.require("controller-id", "controller-directory-id");
        int id = call.number("controller-id").orElseThrow();
        if (id < 0) {
            throw new UsageException("--controller-id cannot be negative.");
        }
        Uuid directory;
        try {
            directory = Uuid.parse(call.value("controller-directory-id").orElseThrow());
        } catch (IllegalArgumentException e) {
            throw new UsageException("--controller-directory-id is invalid: " + e.getMessage());
        }
        var client = call.client();
        boolean isDry = call.has("dry-run");
        if (!isDry) {
            client.cluster().removeVoter(id, directory);
        }
        String controller = "KRaft controller " + id;
        call.out()
                .println(
                        (isDry ? "DRY RUN of removing " : "Removed ") + controller + " with directory id " + directory);
        if (call.has("unregister")) {
            if (!isDry) {
                unregister(client, id);
            }
            call.out().println((isDry ? "DRY RUN of unregistering " : "Unregistered ") + controller);
        }
    }

    private static void unregister(Client client, int id) {
        try {
            client.cluster().unregisterController(id);
        } catch (ApiException e) {
            throw new ApiException(
                    e.error(),
                    "Controller " + id + " is still registered: " + e.getMessage()
                            + " Try again with \"kafka-cluster.sh unregister-controller --id " + id + "\".");
        }
    }
}
