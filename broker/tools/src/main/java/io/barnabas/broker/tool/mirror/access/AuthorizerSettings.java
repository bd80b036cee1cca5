package io.barnabas.broker.tool.mirror.access;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ConfigAdmin;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclBinding;
import io.barnabas.protocol.acl.AclResourceType;
import io.barnabas.protocol.acl.AclRules;

/**
 * What the brokers of a cluster tell about their authorizer. A value is empty if they hide it or disagree.
 *
 * @param className the empty text if there is no authorizer
 * @param superUsers those of any broker, because the lists differ while a node is added
 */
public record AuthorizerSettings(
        Optional<String> className, Optional<Boolean> allowsEveryone, Optional<Set<String>> superUsers) {
    public static final String ALLOW_EVERYONE = "allow.everyone.if.no.acl.found";

    static final AuthorizerSettings NO_AUTHORIZER =
            new AuthorizerSettings(Optional.of(""), Optional.of(true), Optional.of(Set.of()));

    /** A name for questions about a resource that does not exist. */
    static final String UNUSED_NAME = "barnabas-permission-check";

    /** Throws ApiException if no broker answers. */
    public static AuthorizerSettings read(Client cluster) {
        var brokers = configs(cluster);
        var className = agreed(brokers, configs -> Optional.of("authorizer.class.name")
                .filter(configs::containsKey)
                .map(key -> configs.get(key).orElse("")));
        // Kafka lists these keys only if they are set. Another authorizer may have other defaults.
        var ofKafka = className.filter(AclRules.KAFKA_AUTHORIZERS::contains);
        return new AuthorizerSettings(
                className,
                agreed(brokers, configs -> configs.getOrDefault(ALLOW_EVERYONE, ofKafka.map(any -> "false"))
                        .map(Boolean::valueOf)),
                brokers.stream()
                        .map(configs -> configs.getOrDefault("super.users", ofKafka.map(any -> "")))
                        .reduce((one, other) -> one.flatMap(users -> other.map(more -> users + ";" + more)))
                        .flatMap(users -> users.map(AclRules::superUsers)));
    }

    /**
     * The settings of a source. The operator's word counts where the source does not show the value.
     *
     * @param acls all of the source
     */
    public static AuthorizerSettings ofSource(
            Client source, Collection<AclBinding> acls, Optional<Boolean> operatorsWord) {
        var shown = read(source);
        var value = shown.allowsEveryone.or(
                () -> shown.isKafkas() && refusesWithoutAcl(source, acls) ? Optional.of(false) : operatorsWord);
        return new AuthorizerSettings(shown.className, value, shown.superUsers);
    }

    /** A refusal shows that not everybody is allowed. An answer shows nothing, as we may be a super user. */
    private static boolean refusesWithoutAcl(Client source, Collection<AclBinding> acls) {
        return !new AclCoverage(acls).covers(AclCoverage.literal(AclResourceType.TRANSACTIONAL_ID, UNUSED_NAME))
                && source.cluster().refusesToDescribeTransaction(UNUSED_NAME);
    }

    /** Whether the authorizer is known to go by ACLs and these settings alone. */
    public boolean isKafkas() {
        return className.filter(AclRules.KAFKA_AUTHORIZERS::contains).isPresent();
    }

    /** The class of an authorizer with rules of its own. */
    public Optional<String> foreignClass() {
        return className.filter(name -> !name.isEmpty() && !isKafkas());
    }

    private static List<Map<String, Optional<String>>> configs(Client cluster) {
        List<Map<String, Optional<String>>> brokers = new ArrayList<>();
        var results = cluster.configs()
                .ofBrokers(cluster.brokerIds(), "authorizer.class.name", ALLOW_EVERYONE, "super.users")
                .values();
        if (results.isEmpty() && !cluster.cluster().answersEverywhere()) {
            throw new ApiException(ErrorCode.NETWORK_EXCEPTION, "No broker tells the settings of its authorizer.");
        }
        for (var result : results) {
            if (result.errorCode() == ErrorCode.NONE.code()) {
                Map<String, Optional<String>> configs = new HashMap<>();
                result.configs()
                        .forEach(config -> configs.put(
                                config.name(),
                                Optional.ofNullable(config.value())
                                        .map(String::strip)
                                        .or(() -> Optional.of("")
                                                .filter(unset ->
                                                        ConfigAdmin.isDefault(config) && !config.isSensitive()))));
                brokers.add(configs);
            }
        }
        return brokers;
    }

    private static <B, V> Optional<V> agreed(List<B> brokers, Function<B, Optional<V>> value) {
        var values = brokers.stream().map(value).distinct().toList();
        return values.size() == 1 ? values.get(0) : Optional.empty();
    }
}
