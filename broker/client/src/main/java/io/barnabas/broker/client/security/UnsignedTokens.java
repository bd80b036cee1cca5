package io.barnabas.broker.client.security;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Makes up tokens without a signature from the JAAS options {@code unsecuredLogin*}, for development. */
final class UnsignedTokens implements TokenSource {
    static final String PREFIX = "unsecuredLogin";

    private final Map<String, Object> claims = new HashMap<>();
    private final double lifetimeSeconds;

    UnsignedTokens(JaasEntry jaas) {
        claims.putAll(jaas.optionsAfter(PREFIX + "StringClaim_"));
        jaas.optionsAfter(PREFIX + "NumberClaim_")
                .forEach((name, text) -> claims.put(name, number("NumberClaim_" + name, text)));
        jaas.optionsAfter(PREFIX + "ListClaim_").forEach((name, text) -> claims.put(name, list(text)));
        if (claims.containsKey("iat") || claims.containsKey("exp")) {
            throw new SettingsException(
                    "JAAS options cannot set the claims iat and exp. Set " + PREFIX + "LifetimeSeconds.");
        }
        var subject = jaas.text(PREFIX + "PrincipalClaimName").orElse("sub");
        if (!(claims.get(subject) instanceof String name) || name.isBlank()) {
            throw new SettingsException("OAUTHBEARER needs sasl.oauthbearer.token.endpoint.url or, for an unsigned"
                    + " token, the JAAS option " + PREFIX + "StringClaim_" + subject + ".");
        }
        lifetimeSeconds =
                number("LifetimeSeconds", jaas.text(PREFIX + "LifetimeSeconds").orElse("3600"));
    }

    private static double number(String option, String text) {
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException e) {
            throw new SettingsException("The JAAS option " + PREFIX + option + " must be a number.");
        }
    }

    /** The first character separates the entries. */
    private static List<String> list(String text) {
        return text.length() < 2
                ? List.of()
                : List.of(text.substring(1).split(Pattern.quote(text.substring(0, 1)), -1));
    }

    @Override
    public String token() {
        var all = new HashMap<>(claims);
        double now = System.currentTimeMillis() / 1000.0;
        all.put("iat", now);
        all.put("exp", now + lifetimeSeconds);
        return JsonWebTokens.content(Map.of("alg", "none"), all) + ".";
    }
}
