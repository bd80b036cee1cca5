package io.barnabas.broker.tool.balance;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ConfigAdmin;
import io.barnabas.broker.client.Layouts;
import io.barnabas.broker.client.OwnConfigs;
import io.barnabas.broker.client.OwnConfigs.Setting;
import io.barnabas.broker.client.Reassignments;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;

/**
 * Cordons the brokers that leave, and lifts that if their removal is given up. The {@link Note} tells these cordons
 * from an operator's. Unlike the throttle, they stay in it when a command ends.
 */
public final class Cordons {
    public static final String KEY = "cordoned.log.dirs";

    private static final Optional<String> ALL = Optional.of("*");

    private final Client client;
    private final OwnConfigs configs;
    private final Claim claim;
    private final Retries retries;
    private final Report report;
    private final Set<Integer> added = new TreeSet<>();

    Cordons(Client client, Claim claim, Retries retries, Report report) {
        this.client = client;
        configs = new OwnConfigs(client);
        this.claim = claim;
        this.retries = retries;
        this.report = report;
    }

    static boolean is(Setting setting) {
        return setting.key().equals(KEY) && setting.broker().isPresent();
    }

    private static Setting of(int broker) {
        return Setting.ofBroker(broker, KEY);
    }

    /** The brokers that this command has cordoned, and no earlier one. */
    Set<Integer> added() {
        return added;
    }

    /** Cordons those of some brokers that run. */
    void set(Set<Integer> leaving) {
        for (int broker : leaving) {
            try {
                if (isUnfenced(broker)) {
                    set(broker);
                }
            } catch (ApiException e) {
                if (e.error() == ErrorCode.CLUSTER_AUTHORIZATION_FAILED) {
                    throw e;
                }
                // Without a response, the change may have taken effect.
                if (!Reassignments.isTemporary(e) && added.remove(broker)) {
                    forget(broker);
                }
                report.notice(
                        "Node " + broker + " is not cordoned, so it may get replicas of new topics. " + e.getMessage());
            }
        }
    }

    private void set(int broker) {
        var current = own(broker);
        if (!current.equals(ALL)) {
            if (current.filter(dirs -> dirs.contains(";")).isPresent()) {
                throw new ApiException(
                        ErrorCode.INVALID_CONFIG, "Its " + KEY + " has a semicolon, and could not be restored.");
            }
            var next = Map.of(of(broker), ALL);
            claim.write(claim.note().with(Map.of(of(broker), current), next), Map.of());
            added.add(broker);
            configs.write(next);
        }
        report.step("Node " + broker + " is cordoned.");
    }

    /** Gives brokers the cordon that they had before their removal. */
    void lift(Collection<Integer> brokers) {
        for (int broker : brokers) {
            var earlier = claim.note().earlier().get(of(broker));
            boolean isRestored = isUnfenced(broker) && restore(broker, earlier);
            if (!isRestored && earlier.isEmpty()) {
                // Any broker deletes the cordon of another, but sets none.
                claim.change(() -> new ConfigAdmin(client)
                        .alterAtController(
                                ConfigAdmin.Type.BROKER,
                                Integer.toString(broker),
                                Collections.singletonMap(KEY, null)));
            } else if (!isRestored) {
                report.notice("Node " + broker + " is down, and stays cordoned. When it is back, \"barnabas cluster"
                        + " balance --cancel\" restores its " + KEY + ".");
                continue;
            }
            forget(broker);
            report.notice("Node " + broker
                    + earlier.map(dirs -> " has " + KEY + "=" + dirs + " again.")
                            .orElse(" is no longer cordoned."));
        }
    }

    /** Returns whether the broker has answered. */
    private boolean restore(int broker, Optional<String> earlier) {
        retries.run(claim::check);
        try {
            configs.write(Map.of(of(broker), earlier));
            return true;
        } catch (ApiException e) {
            if (!Reassignments.isTemporary(e)) {
                throw e;
            }
            return false;
        }
    }

    /** Forgets the cordons of brokers that are gone, and those that an operator has lifted or changed. */
    void forgetOutdated() {
        for (int broker : claim.note().cordoned()) {
            boolean isGone =
                    retries.get(new Layouts(client)::registered).stream().noneMatch(node -> node.brokerId() == broker);
            if (isGone || (isUnfenced(broker) && hasOtherValue(broker))) {
                forget(broker);
            }
        }
    }

    private boolean hasOtherValue(int broker) {
        try {
            return !own(broker).equals(ALL);
        } catch (ApiException e) {
            if (!Reassignments.isTemporary(e)) {
                throw e;
            }
            return false;
        }
    }

    void forget(int broker) {
        claim.write(claim.note().without(List.of(of(broker))), Map.of());
    }

    /** A sentence, after a space, for each cordon of a removal. */
    String staying() {
        return claim.note().cordoned().stream()
                .map(broker -> " Node " + broker + " stays cordoned.")
                .collect(Collectors.joining());
    }

    private boolean isUnfenced(int broker) {
        return retries.get(new Layouts(client)::registered).stream()
                .anyMatch(node -> node.brokerId() == broker && !node.isFenced());
    }

    private Optional<String> own(int broker) {
        return Optional.ofNullable(configs.read(List.of(of(broker))).get(of(broker)))
                .filter(OwnConfigs.Value::isOwn)
                .map(OwnConfigs.Value::text);
    }
}
