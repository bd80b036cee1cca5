package io.barnabas.broker.objectstore;

import java.util.Map;
import java.util.Optional;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.ConfigException;
import io.barnabas.storage.file.Disk;
import io.barnabas.storage.remote.DirectoryObjectStore;
import io.barnabas.storage.remote.ObjectStore;

/** Opens the store of a node. Nothing here uses the network, so a node starts while its store is down. */
public final class ObjectStores {
    private ObjectStores() {}

    /**
     * Returns nothing if no store is configured, or the node is only a controller.
     *
     * @throws ConfigException if the settings are malformed or incomplete
     */
    public static Optional<ObjectStore> open(BrokerConfig config, Disk disk) {
        return open(config, disk, System.getenv());
    }

    static Optional<ObjectStore> open(BrokerConfig config, Disk disk, Map<String, String> environment) {
        return urlOf(config)
                .map(url -> url instanceof StoreUrl.InBucket bucket
                        ? S3Library.open(S3Settings.of(bucket, config, environment))
                        : new DirectoryObjectStore(disk, ((StoreUrl.InDirectory) url).root()));
    }

    /** Refuses what {@link #open} would refuse, and opens nothing. */
    public static void check(BrokerConfig config) {
        if (urlOf(config).orElse(null) instanceof StoreUrl.InBucket bucket) {
            var unused = S3Settings.of(bucket, config, System.getenv());
            S3Library.requirePresent();
        }
    }

    /** Also checks the URLs that this node does not use, because DescribeConfigs would show a password in them. */
    private static Optional<StoreUrl> urlOf(BrokerConfig config) {
        var unused = S3Settings.endpointOf(config);
        return StoreKeys.read(config, StoreKeys.URL).map(StoreUrl::parse).filter(url -> config.isBroker());
    }
}
