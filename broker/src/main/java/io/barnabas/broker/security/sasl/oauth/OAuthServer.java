package io.barnabas.broker.security.sasl.oauth;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

import io.barnabas.broker.client.security.JaasEntry;
import io.barnabas.broker.client.security.JaasLookup;
import io.barnabas.broker.client.security.KafkaClasses;
import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.client.security.SettingsException;
import io.barnabas.broker.config.Listener;
import io.barnabas.broker.request.ClientPrincipal;
import io.barnabas.broker.security.sasl.mechanism.ServerMechanism;
import io.barnabas.storage.runtime.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets clients log in with a bearer token (RFC 7628). */
public final class OAuthServer implements ServerMechanism {
    public static final String VALIDATOR = "sasl.oauthbearer.jwt.validator.class";

    private static final Logger LOG = LoggerFactory.getLogger(OAuthServer.class);
    private static final String NAME = "OAUTHBEARER";
    private static final String HANDLER = "sasl.server.callback.handler.class";
    private static final String DEFAULT_VALIDATOR = "oauthbearer.DefaultJwtValidator";
    private static final String BROKER_VALIDATOR = "oauthbearer.BrokerJwtValidator";
    private static final String SIGNED_HANDLER = "oauthbearer.OAuthBearerValidatorCallbackHandler";
    private static final String OLD_SIGNED_HANDLER = "oauthbearer.secured.OAuthBearerValidatorCallbackHandler";
    private static final String UNSIGNED_HANDLER =
            "oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler";
    private static final byte[] ACKNOWLEDGEMENT = {1};

    /** A name goes into logs, forwarded requests and refusals, whose strings hold 32,767 bytes. */
    private static final int MAX_NAME_LENGTH = 4096;

    private final TokenCheck check;
    private final Clock clock;

    private OAuthServer(TokenCheck check, Clock clock) {
        this.check = check;
        this.clock = clock;
    }

    /** Checks the settings, and waits for the provider's keys. */
    public static ServerMechanism of(SecuritySettings listenerSettings, Listener listener, Clock clock) {
        var settings = listenerSettings.ofMechanism(NAME);
        var jaas = JaasLookup.findOfServer(listenerSettings, listener.name(), NAME)
                .orElse(new JaasEntry(JaasLookup.OAUTH_MODULE, Map.of()));
        boolean isUnsigned = kafkasHandler(settings, listener).equals(UNSIGNED_HANDLER);
        return new OAuthServer(isUnsigned ? new UnsignedTokenCheck(jaas) : new SignedTokenCheck(settings, jaas), clock);
    }

    /** The callback handler of a mechanism's settings, unless it is one of Kafka's. */
    public static Optional<String> usersHandler(SecuritySettings settings) {
        return settings.specificText(HANDLER)
                .filter(name -> !KafkaClasses.isOneOf(name, SIGNED_HANDLER, OLD_SIGNED_HANDLER, UNSIGNED_HANDLER));
    }

    /** The token validator of a mechanism's settings, unless it is one of Kafka's. */
    public static Optional<String> usersValidator(SecuritySettings settings) {
        return settings.text(VALIDATOR)
                .filter(name -> !KafkaClasses.isOneOf(
                        name, DEFAULT_VALIDATOR, BROKER_VALIDATOR, "oauthbearer.ClientJwtValidator"));
    }

    /**
     * Which of Kafka's handlers a mechanism's settings ask for, named as for {@link KafkaClasses}.
     *
     * @throws SettingsException if strangers could then log in without a signature
     */
    public static String kafkasHandler(SecuritySettings settings, Listener listener) {
        if (wantsSignatures(settings)) {
            if (usersValidator(settings).isEmpty()) {
                KafkaClasses.named(settings, VALIDATOR, DEFAULT_VALIDATOR, BROKER_VALIDATOR);
            }
            return SIGNED_HANDLER;
        }
        if (!isLoopback(listener.host())) {
            throw new SettingsException("OAUTHBEARER on the listener " + listener.name() + " would believe unsigned"
                    + " tokens, with which anybody can be anybody. Set " + SigningKeys.URL + " and no " + HANDLER
                    + " for unsigned tokens, or bind the listener to 127.0.0.1.");
        }
        LOG.warn("The listener {} believes unsigned tokens: every local user can be anybody.", listener.name());
        return UNSIGNED_HANDLER;
    }

    /** Whether OAUTHBEARER with these settings lets anybody be anybody. */
    public static boolean believesUnsignedTokens(SecuritySettings listenerSettings) {
        var settings = listenerSettings.ofMechanism(NAME);
        return usersHandler(settings).isEmpty() && !wantsSignatures(settings);
    }

    /** Without the handler's class, Kafka ignores the keys and believes unsigned tokens. Nobody can want that. */
    private static boolean wantsSignatures(SecuritySettings settings) {
        if (settings.specificText(HANDLER).isEmpty()) {
            return settings.text(SigningKeys.URL).isPresent()
                    || usersValidator(settings).isPresent();
        }
        return KafkaClasses.named(settings, HANDLER, SIGNED_HANDLER, OLD_SIGNED_HANDLER, UNSIGNED_HANDLER)
                .filter(UNSIGNED_HANDLER::equals)
                .isEmpty();
    }

    /** Whether a listener on this host can only be reached from its own machine. */
    public static boolean isLoopback(String host) {
        try {
            return !host.isEmpty() && InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
        }
    }

    @Override
    public Dialog begin() {
        return new Login();
    }

    @Override
    public void close() {
        check.close();
    }

    private final class Login implements Dialog {
        /** Null until the client has been told that its token is no good. It gets no second try. */
        private TokenCheck.Rejected rejected;

        @Override
        public Step accept(byte[] bytes) {
            if (rejected != null) {
                return Arrays.equals(bytes, ACKNOWLEDGEMENT)
                        ? new Refusal(rejected.json(), rejected.reason())
                        : Refusal.invalid(rejected.reason());
            }
            return FirstMessage.parse(bytes)
                    .map(this::judge)
                    .orElseGet(() -> Refusal.invalid("the first message is malformed or too large"));
        }

        private Step judge(FirstMessage message) {
            var verdict = check.check(message.token(), clock.nowMs());
            if (!(verdict instanceof TokenCheck.Accepted accepted)) {
                rejected = (TokenCheck.Rejected) verdict;
                return new Challenge(ByteBuffer.wrap(rejected.json().getBytes(StandardCharsets.UTF_8)));
            }
            var wanted = message.authorizationId();
            if (Math.max(wanted.length(), accepted.subject().length()) > MAX_NAME_LENGTH) {
                return Refusal.invalid("the name has more than " + MAX_NAME_LENGTH + " characters");
            }
            if (!wanted.isEmpty() && !wanted.equals(accepted.subject())) {
                return new Refusal(
                        "Authentication failed: Client requested an authorization id (" + wanted
                                + ") that is different from the token's principal name (" + accepted.subject() + ")",
                        accepted.subject() + " wants to act as somebody else");
            }
            var principal = ClientPrincipal.user(accepted.subject(), ClientPrincipal.Proof.CREDENTIALS);
            return new Success(ByteBuffer.allocate(0), principal, accepted.expiresAtMs());
        }
    }
}
