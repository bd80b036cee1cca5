package io.barnabas.broker.tool.command;

import java.util.HashMap;
import java.util.Optional;
import java.util.regex.Pattern;

import io.barnabas.broker.schema.RegistryClient;
import io.barnabas.broker.schema.RegistryUrls;
import io.barnabas.broker.schema.SchemaRegistry;
import io.barnabas.broker.schema.SubjectAdmin;
import joptsimple.OptionParser;

/** The rule by which all commands choose their registry: the option, else the client file's, else the built-in one. */
record RegistryChoice(Call call) {
    static final String OPTION = "schema-registry";
    static final String URL_KEY = "schema.registry.url";
    static final String BUILT_IN = "cluster";
    static final String NONE = "none";

    /** The keys that say how to check a server. Any other key may be a credential. */
    private static final Pattern HARMLESS_KEY = Pattern.compile("schema\\.registry\\.ssl\\.(?!key).*");

    private static final Pattern CREDENTIAL_KEY =
            Pattern.compile("(schema\\.registry\\.)?(basic|bearer)\\.auth\\..*|schema\\.registry\\.ssl\\.key.*");

    static void declare(OptionParser parser) {
        parser.accepts(
                        OPTION,
                        "a registry, or \"" + BUILT_IN + "\" for the built-in one; if not given, the client file's "
                                + URL_KEY + ", or else the built-in one")
                .withRequiredArg()
                .describedAs("URL");
    }

    Optional<String> ofClientFile() {
        return call.clientFile().get(URL_KEY).filter(text -> !text.isBlank());
    }

    /** URLs, {@link #BUILT_IN} or {@link #NONE}. */
    String place() {
        return call.value(OPTION).or(this::ofClientFile).orElse(BUILT_IN);
    }

    /** False if nothing names a registry and the cluster has none, which most clusters can tell without a request. */
    boolean exists() {
        return call.has(OPTION) || ofClientFile().isPresent() || RegistryClient.isBuiltInUsed(call.client());
    }

    SubjectAdmin admin() {
        return new SubjectAdmin(client(place()));
    }

    /** Takes URLs, or {@link #BUILT_IN}. */
    RegistryClient client(String place) {
        return place.equals(BUILT_IN) ? new RegistryClient(call.client()) : at(place);
    }

    /** Takes URLs, or {@link #BUILT_IN}. */
    SchemaRegistry lookups(String place) {
        if (place.equals(BUILT_IN)) {
            call.client();
            return SchemaRegistry.ofCommand(() -> new RegistryClient(call.connect()));
        }
        var client = at(place);
        return SchemaRegistry.ofCommand(() -> client);
    }

    /** A file that names no registry has its credentials for the one of the command line. */
    private RegistryClient at(String urls) {
        var keys = new HashMap<>(call.clientFile().values());
        if (ofClientFile().filter(own -> !RegistryUrls.include(own, urls)).isPresent()) {
            if (keys.keySet().stream().anyMatch(CREDENTIAL_KEY.asMatchPredicate())) {
                call.streams()
                        .err()
                        .println("Warning: This registry does not get the client file's credentials, which are for its "
                                + URL_KEY + ". To send them here, use a file without that key, or with this URL.");
            }
            keys.keySet().removeIf(HARMLESS_KEY.asMatchPredicate().negate());
        }
        return new RegistryClient(urls, keys);
    }
}
