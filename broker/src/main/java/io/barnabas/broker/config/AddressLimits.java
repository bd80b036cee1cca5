package io.barnabas.broker.config;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * How many connections an address may have.
 *
 * @param general {@code max.connections.per.ip}
 * @param overrides {@code max.connections.per.ip.overrides}, by host name or address
 */
public record AddressLimits(int general, Map<String, Integer> overrides) {
    public static final String GENERAL = "max.connections.per.ip";
    public static final String OVERRIDES = "max.connections.per.ip.overrides";
    public static final AddressLimits NONE = new AddressLimits(Integer.MAX_VALUE, Map.of());

    /**
     * Reads the limits. There are none if they keep addresses out or are malformed, and the operator has accepted that
     * such settings are not enforced.
     *
     * @throws ConfigException if they are malformed, or if no address could connect
     */
    public static AddressLimits of(BrokerConfig config) {
        boolean unenforced = config.booleanValue(UnenforcedSecurity.ACCEPTED);
        try {
            var limits = new AddressLimits(
                    config.intValue(GENERAL), parse(config.text(OVERRIDES).orElse("")));
            if (limits.general == 0 && limits.overrides.isEmpty()) {
                throw new ConfigException(GENERAL + " can be set to zero only if " + OVERRIDES + " property is set.");
            }
            return unenforced && limits.keepsAddressesOut() ? NONE : limits;
        } catch (ConfigException e) {
            if (unenforced) {
                return NONE;
            }
            throw e;
        }
    }

    /** Whether some address may have no connection at all. */
    public boolean keepsAddressesOut() {
        return general == 0 || overrides.containsValue(0);
    }

    private static Map<String, Integer> parse(String text) {
        if (text.isBlank()) {
            return Map.of();
        }
        var form = Pattern.compile("\\[?([0-9a-zA-Z%._:-]+)]?\\s*:\\s*\\+?(\\d{1,10})");
        var overrides = new HashMap<String, Integer>();
        for (var entry : text.split(",", -1)) {
            var parts = form.matcher(entry.trim());
            if (parts.matches() && Long.parseLong(parts.group(2)) <= Integer.MAX_VALUE) {
                overrides.put(parts.group(1), Integer.valueOf(parts.group(2)));
            } else if (!entry.isBlank()) {
                throw new ConfigException(
                        OVERRIDES, text, "Each entry must be a host and a number of connections, as in 10.0.0.7:100");
            }
        }
        return Map.copyOf(overrides);
    }
}
