package io.barnabas.broker.client.security;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

import io.barnabas.broker.text.TerminalEscapes;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Logs in with a bearer token (RFC 7628). */
public final class OAuthClient implements ClientMechanism {
    private static final String NAME = "OAUTHBEARER";
    private static final String URL = "sasl.oauthbearer.token.endpoint.url";
    private static final String HANDLER = "oauthbearer.OAuthBearerLoginCallbackHandler";
    private static final String OLD_HANDLER = "oauthbearer.secured.OAuthBearerLoginCallbackHandler";
    private static final String UNSIGNED_HANDLER =
            "oauthbearer.internals.unsecured.OAuthBearerUnsecuredLoginCallbackHandler";
    private static final String BEARER_RETRIEVER = "oauthbearer.JwtBearerJwtRetriever";
    private static final String SEPARATOR = "\u0001";
    private static final Pattern TOKEN = Pattern.compile("[-_~+/.a-zA-Z0-9]+=*");

    private final TokenSource tokens;
    private final String extensions;

    private OAuthClient(TokenSource tokens, String extensions) {
        this.tokens = tokens;
        this.extensions = extensions;
    }

    /** Checks the settings. The token endpoint is not asked before the first login. */
    public static ClientMechanism of(SecuritySettings settings, JaasEntry jaas) {
        var own = settings.ofMechanism(NAME);
        checkLoginClasses(own);
        boolean isUnsigned = KafkaClasses.named(
                        own, "sasl.login.callback.handler.class", HANDLER, OLD_HANDLER, UNSIGNED_HANDLER)
                .map(UNSIGNED_HANDLER::equals)
                .orElse(own.text(URL).isEmpty()
                        || !jaas.optionsAfter(UnsignedTokens.PREFIX).isEmpty());
        var extensions =
                extensions(jaas.optionsAfter(isUnsigned ? UnsignedTokens.PREFIX + "Extension_" : "extension_"));
        return new OAuthClient(isUnsigned ? new UnsignedTokens(jaas) : provider(own, jaas), extensions);
    }

    /** Refuses classes that would log in differently. */
    public static void checkLoginClasses(SecuritySettings own) {
        KafkaClasses.named(own, "sasl.login.class", "oauthbearer.internals.OAuthBearerRefreshingLogin");
        KafkaClasses.named(
                own,
                "sasl.client.callback.handler.class",
                "oauthbearer.internals.OAuthBearerSaslClientCallbackHandler");
    }

    /** Whether {@link #of} does what the login callback handler of this name does. */
    public static boolean isKafkasHandler(String className) {
        return KafkaClasses.isOneOf(className, HANDLER, OLD_HANDLER, UNSIGNED_HANDLER);
    }

    /** Logs in with a token that somebody else has obtained. */
    public static ClientMechanism withToken(String token) {
        return withToken(token, Map.of());
    }

    public static ClientMechanism withToken(String token, Map<String, String> extensions) {
        return new OAuthClient(() -> token, extensions(extensions));
    }

    private static TokenSource provider(SecuritySettings settings, JaasEntry jaas) {
        var retriever = KafkaClasses.named(
                settings,
                "sasl.oauthbearer.jwt.retriever.class",
                "oauthbearer.DefaultJwtRetriever",
                "oauthbearer.ClientCredentialsJwtRetriever",
                "oauthbearer.FileJwtRetriever",
                BEARER_RETRIEVER);
        var url = new OAuthUrl(settings, URL, jaas);
        if (url.isFile()) {
            return () -> url.read().trim();
        }
        return new TokenEndpoint(url, settings, jaas, retriever.orElse("").equals(BEARER_RETRIEVER));
    }

    private static String extensions(Map<String, String> byName) {
        var text = new StringBuilder();
        new TreeMap<>(byName).forEach((name, value) -> {
            if (!name.matches("[A-Za-z]+") || name.equals("auth") || !value.matches("[ -~\t\r\n]+")) {
                throw new SettingsException(
                        "The extension " + TerminalEscapes.name(name) + " in the JAAS options needs a name"
                                + " of letters other than auth, and a value of printable ASCII characters.");
            }
            text.append(name).append('=').append(value).append(SEPARATOR);
        });
        return text.toString();
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Dialog begin(String host) throws IOException {
        var token = tokens.token();
        if (!TOKEN.matcher(token).matches()) {
            throw new IOException("The bearer token is empty, or has characters that no token has.");
        }
        return new Login("n,," + SEPARATOR + "auth=Bearer " + token + SEPARATOR + extensions + SEPARATOR);
    }

    @Override
    public void close() {
        tokens.close();
    }

    private final class Login implements Dialog {
        private final String firstMessage;
        private int sent;

        Login(String firstMessage) {
            this.firstMessage = firstMessage;
        }

        @Override
        public byte[] respond(byte[] challenge) throws IOException {
            sent++;
            if (sent == 1) {
                return firstMessage.getBytes(UTF_8);
            }
            if (sent > 2) {
                throw new IOException("The broker has refused the bearer token.");
            }
            if (challenge.length == 0) {
                return null;
            }
            // The broker sends its error code only after the client has acknowledged the refusal.
            tokens.refused();
            return SEPARATOR.getBytes(UTF_8);
        }
    }
}
