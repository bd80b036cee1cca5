package io.barnabas.broker.client.security;

import java.util.concurrent.ThreadLocalRandom;

/** After which share of its lifetime a token or ticket is renewed. The jitter keeps clients from asking all at once. */
public record RenewalWindow(double factor, double jitter) {
    public static RenewalWindow of(SecuritySettings settings, String factorKey, String jitterKey) {
        return new RenewalWindow(share(settings, factorKey, 0.8), share(settings, jitterKey, 0.05));
    }

    private static double share(SecuritySettings settings, String key, double byDefault) {
        double share;
        try {
            share = settings.text(key).map(Double::parseDouble).orElse(byDefault);
        } catch (NumberFormatException e) {
            share = Double.NaN;
        }
        if (share >= 0 && share <= 1) {
            return share;
        }
        throw new SettingsException(settings.nameOf(key) + " must be a number from 0 to 1.");
    }

    public long pointIn(long lifetimeMs) {
        double share = factor + jitter * ThreadLocalRandom.current().nextDouble();
        return (long) (lifetimeMs * Math.min(1, share));
    }
}
