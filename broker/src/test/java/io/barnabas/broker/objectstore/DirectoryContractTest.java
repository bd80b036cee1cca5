package io.barnabas.broker.objectstore;

import java.util.Map;

import org.junit.jupiter.api.Tag;

@Tag("slow")
class DirectoryContractTest extends ObjectStoreContract {
    @Override
    Map<String, String> settings(String prefix) {
        return Map.of(StoreKeys.URL, directory.resolve(prefix).toUri().toString());
    }
}
