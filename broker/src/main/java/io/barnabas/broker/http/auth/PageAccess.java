package io.barnabas.broker.http.auth;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.security.ClientSecurity;
import io.barnabas.broker.client.security.ScramAlgorithm;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.ListenerPlugins;
import io.barnabas.broker.config.SecurityProtocol;
import io.barnabas.broker.controlplane.NodeConfig;
import io.barnabas.broker.security.sasl.oauth.OAuthServer;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.acl.AclBinding;

/**
 * What the page needs to know of the cluster's security.
 *
 * @param isSecured whether the text pages must ask the brokers, too, instead of reading the node's memory
 * @param mechanisms with which visitors log in; empty if they are anonymous
 * @param tls of the connections to brokers, without a login
 * @param acls those that are enforced
 * @param mayGoByAddress whether a plugin decides, and the operator has not named a listener for visitors
 * @param hasBuilder whether ACLs see the principal of a builder, which the page cannot know
 * @param hasScram whether a user has a password for a mechanism in the metadata
 * @param believesUnsigned whether anybody can write a token that the listener accepts
 * @param hasSecuredBroker whether any broker has a listener with TLS or SASL, which this node's configs may not show
 * @param whyClosed empty while the page is open
 */
public record PageAccess(
        boolean isSecured,
        List<String> mechanisms,
        Supplier<ClientSecurity> tls,
        Supplier<Collection<AclBinding>> acls,
        boolean mayGoByAddress,
        boolean hasBuilder,
        BiPredicate<String, String> hasScram,
        BooleanSupplier believesUnsigned,
        BooleanSupplier hasSecuredBroker,
        Supplier<Optional<String>> whyClosed) {
    public static final PageAccess OPEN = new PageAccess(
            false,
            List.of(),
            () -> ClientSecurity.NONE,
            List::of,
            false,
            false,
            (user, mechanism) -> false,
            () -> false,
            () -> false,
            Optional::empty);

    private static final String NO_LOGIN = "This cluster is secured, and users cannot log in here. Open the web UI of"
            + " a broker that has a listener with PLAIN, SCRAM or OAUTHBEARER. See \"Access\" in docs/reference/ui.md.";

    public static PageAccess of(BrokerConfig config, Supplier<MetadataImage> image) {
        return of(config, PageListener.of(config), image);
    }

    static PageAccess of(BrokerConfig config, Optional<PageListener> listener, Supplier<MetadataImage> image) {
        var nodeConfig = new NodeConfig(config);
        // A controller's own configuration does not show whether the brokers are secured.
        boolean asksBrokers = !config.isBroker() && config.pageListenerName().isEmpty();
        boolean hasBuilder = config.enforcesAcls()
                && listener.flatMap(used -> ListenerPlugins.builder(config, used.name()))
                        .isPresent();
        return new PageAccess(
                config.isSecured(),
                listener.map(PageListener::mechanisms).orElse(List.of()),
                listener.isPresent() && listener.get().protocol().usesTls()
                        ? new PageTrust(
                                () -> nodeConfig.at(image.get()), listener.get().name())
                        : OPEN.tls,
                config.enforcesAcls() ? () -> image.get().acls().all() : OPEN.acls,
                (config.hasAuthorizerPlugin() || hasBuilder)
                        && config.pageListenerName().isEmpty(),
                hasBuilder,
                (user, mechanism) -> ScramAlgorithm.named(mechanism)
                        .map(scram -> image.get().scram().credential(user, scram.type()))
                        .isPresent(),
                () -> listener.isPresent() && believesUnsigned(listener.get(), config, image.get()),
                () -> hasSecuredBroker(image.get()),
                () -> listener.isEmpty() || (asksBrokers && hasSecuredBroker(image.get()))
                        ? Optional.of(NO_LOGIN)
                        : Optional.empty());
    }

    /**
     * The mechanisms to try, the likely ones first, because each that fails counts as a failed login. None is left out, so
     * that the time of a refusal does not tell which users exist.
     */
    List<String> mechanismsFor(VisitorCredentials credentials) {
        Predicate<String> isStored =
                mechanism -> credentials.user() != null && hasScram.test(credentials.user(), mechanism);
        return mechanisms.stream()
                .filter(credentials::suit)
                .sorted(Comparator.comparingInt(
                        mechanism -> isStored.test(mechanism) ? 0 : mechanism.equals("PLAIN") ? 1 : 2))
                .toList();
    }

    /** A name that belongs to no user may be a password that was typed into the wrong field. */
    String forLog(VisitorCredentials credentials) {
        boolean isKnown = credentials.user() == null || isScramUser(credentials.user());
        return isKnown ? credentials.toString() : "a name that has no SCRAM password";
    }

    /** Whether visitors reach a secured cluster without a login. */
    public boolean bypassesLogin() {
        return mechanisms.isEmpty() && (isSecured || hasSecuredBroker.getAsBoolean());
    }

    boolean isScramUser(String name) {
        return mechanisms.stream().anyMatch(mechanism -> hasScram.test(name, mechanism));
    }

    boolean acceptsUnsignedTokens() {
        return mechanisms.contains(PageListener.BY_TOKEN) && believesUnsigned.getAsBoolean();
    }

    /** The same, if the certificate at an address is made out to another name. */
    public PageAccess expecting(HostPort address, String name) {
        return new PageAccess(
                isSecured,
                mechanisms,
                () -> tls.get().expecting(address.host(), address.port(), name),
                acls,
                mayGoByAddress,
                hasBuilder,
                hasScram,
                believesUnsigned,
                hasSecuredBroker,
                whyClosed);
    }

    /** A controller may lack the brokers' settings. It cannot reach such a listener except by a loopback address. */
    private static boolean believesUnsigned(PageListener listener, BrokerConfig config, MetadataImage image) {
        return OAuthServer.believesUnsignedTokens(config.securityOf(listener.name()))
                && (config.isBroker()
                        || image.cluster().brokers().stream()
                                .map(broker -> broker.listeners().get(listener.name()))
                                .anyMatch(endpoint -> endpoint != null && OAuthServer.isLoopback(endpoint.host())));
    }

    private static boolean hasSecuredBroker(MetadataImage image) {
        return image.cluster().brokers().stream()
                .flatMap(broker -> broker.listeners().values().stream())
                .anyMatch(listener -> listener.securityProtocol() != SecurityProtocol.PLAINTEXT.id());
    }
}
