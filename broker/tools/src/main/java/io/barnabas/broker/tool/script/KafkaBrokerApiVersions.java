package io.barnabas.broker.tool.script;

import java.io.IOException;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;

import io.barnabas.broker.client.Client;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ApiVersionsResponse.ApiVersion;
import joptsimple.OptionParser;

/** {@code kafka-broker-api-versions.sh}: prints which versions of which APIs each broker has. */
final class KafkaBrokerApiVersions implements Script {
    /** Our own APIs between nodes have this API key or a higher one. */
    private static final int FIRST_OWN_KEY = 1_000;

    @Override
    public void declare(OptionParser parser) {
        ScriptCall.declareServer(parser);
    }

    @Override
    public int run(ScriptCall call) throws IOException {
        var settings = ClientSettings.read(call, call.value("command-config"), List.of());
        print(call.connectForHealthCheck(settings), call.out());
        return 0;
    }

    /** Prints the APIs of all brokers, or of all controllers. */
    static void print(Client client, PrintStream out) {
        var nodes =
                client.describeCluster().brokers().stream().sorted(Comparator.comparingInt(node -> node.brokerId()));
        for (var node : nodes.toList()) {
            out.print(node.host() + ":" + node.port() + " (id: " + node.brokerId() + " rack: " + node.rack()
                    + " isFenced: false) -> ");
            try {
                out.println(describe(client.versions(node.brokerId()).apiKeys().stream()
                        .filter(api -> api.apiKey() < FIRST_OWN_KEY)
                        .toList()));
            } catch (ApiException e) {
                out.println("ERROR: " + e.getMessage());
            }
        }
    }

    private static String describe(List<ApiVersion> apis) {
        Map<Short, ApiVersion> supported = new HashMap<>();
        apis.forEach(api -> supported.put(api.apiKey(), api));
        var keys = new TreeSet<>(supported.keySet());
        Arrays.stream(ApiKey.values())
                .filter(api -> api.onBroker() && api.highestVersion() >= 0 && api.id() < FIRST_OWN_KEY)
                .forEach(api -> keys.add(api.id()));
        return keys.stream()
                .map(key -> describe(key, supported.get(key)))
                .collect(Collectors.joining(",\n\t", "(\n\t", "\n)"));
    }

    private static String describe(short key, ApiVersion versions) {
        var api = ApiKey.of(key);
        String name = api.map(ApiKey::title).orElse("UNKNOWN") + "(" + key + "): ";
        if (versions == null) {
            return name + "UNSUPPORTED";
        }
        String range = versions.minVersion() == versions.maxVersion()
                ? Short.toString(versions.minVersion())
                : versions.minVersion() + " to " + versions.maxVersion();
        if (api.isEmpty()) {
            return name + range;
        }
        int usable = Math.min(versions.maxVersion(), api.get().highestVersion());
        boolean common = usable >= Math.max(versions.minVersion(), api.get().lowestVersion());
        return name + range + " [usable: " + (common ? usable : "none") + "]";
    }
}
