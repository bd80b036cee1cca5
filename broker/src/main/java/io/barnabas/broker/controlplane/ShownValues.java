package io.barnabas.broker.controlplane;

import io.barnabas.broker.config.ConfigSynonyms;
import io.barnabas.broker.config.ConfigTable;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;

/** The values of configs as the log may show them: without passwords. */
public final class ShownValues {
    private ShownValues() {}

    public static String of(ResourceType type, String key, String value) {
        if (value == null) {
            return "(unset)";
        }
        return isSecret(type, key) ? "[hidden]" : value;
    }

    /** An unknown broker key may hold a password, so its value is not logged. */
    private static boolean isSecret(ResourceType type, String key) {
        if (type != ResourceType.BROKER) {
            return false;
        }
        var base = ConfigSynonyms.listenerBase(key);
        return ConfigTable.BROKER
                .find(base == null ? key : base)
                .map(definition -> definition.sensitive())
                .orElseGet(() -> !ConfigTable.BROKER_DYNAMIC_ONLY.contains(key));
    }
}
