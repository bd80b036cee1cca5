package io.barnabas.broker.tool.script;

import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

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
        // Health checks call this script, so it must fail at once if there is no broker.
        var client = call.connect(ClientSettings.read(call, call.value("command-config"), List.of()), 0);
        for (var broker : client.brokers()) {
            call.out()
                    .print(broker.host() + ":" + broker.port() + " (id: " + broker.nodeId() + " rack: " + broker.rack()
                            + " isFenced: false) -> (");
            Map<Short, ApiVersion> supported = new HashMap<>();
            client.versions(broker.nodeId()).apiKeys().forEach(api -> supported.put(api.apiKey(), api));
            var keys = new TreeSet<>(supported.keySet());
            Arrays.stream(ApiKey.values())
                    .filter(api -> api.onBroker() && api.highestVersion() >= 0 && api.id() < FIRST_OWN_KEY)
                    .forEach(api -> keys.add(api.id()));
            String separator = "\n\t";
            for (short key : keys) {
                call.out().print(separator + describe(key, supported.get(key)));
                separator = ",\n\t";
            }
            call.out().print("\n)\n");
        }
        return 0;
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
