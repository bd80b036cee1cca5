package io.barnabas.broker.controlplane.quorum;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import io.barnabas.broker.client.security.ScramAlgorithm;
import io.barnabas.broker.client.security.SettingsException;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataHistory;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.ScramImage;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.UserScramCredentialRecord;
import io.barnabas.protocol.wire.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets controllers log in to each other with SCRAM, although its users are in the metadata on which they must agree
 * first. A controller keeps the file of the {@link InitialUsers} up to date, and checks logins against it until it has
 * loaded the metadata. Any thread.
 */
public final class QuorumUsers {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumUsers.class);
    private static final String MECHANISM = "sasl.mechanism.controller.protocol";

    private final BrokerConfig config;
    private final Consumer<MetadataChange> logins;
    /** The content of the file; null on a node that needs no other controller's login to load the metadata. */
    private ScramImage stored;

    private String storedEra;

    private MetadataChange newest;
    /** Whether the metadata may still have former passwords, so that its changes wait in {@link #newest}. */
    private boolean isBehind;

    /**
     * Passes on the users of the file.
     *
     * @param logins gets the metadata whose users count
     * @throws SettingsException if no other controller could log in to this one
     */
    public QuorumUsers(BrokerConfig config, Consumer<MetadataChange> logins) {
        this.config = config;
        this.logins = logins;
        isBehind = config.isController();
        if (config.isController() && !config.isSingleVoter()) {
            var change = MetadataChange.of(MetadataImage.EMPTY, read(config), 0);
            stored = change.after().scram();
            storedEra = change.after().history().oldestEra();
            logins.accept(change);
        }
    }

    private static List<? extends ApiMessage> read(BrokerConfig config) {
        try {
            var records = InitialUsers.read(config);
            // A controller that joins a cluster fetches the metadata itself, as brokers do.
            if (!config.quorumVoters().isEmpty() || !InitialVoters.isNone(config)) {
                requireUser(config, InitialUsers.users(records));
            }
            return records;
        } catch (IOException e) {
            throw new SettingsException("The users of this controller cannot be read: " + e.getMessage(), e);
        }
    }

    private static void requireUser(BrokerConfig config, List<UserScramCredentialRecord> users) {
        var listener = config.controllerListenerNames().get(0);
        var scram = config.securityOf(listener).text(MECHANISM).flatMap(ScramAlgorithm::named);
        if (scram.isPresent()
                && config.securityProtocol(listener).usesSasl()
                && users.stream()
                        .noneMatch(user -> user.mechanism() == scram.get().type())) {
            throw new SettingsException("The controllers log in to each other with "
                    + scram.get().mechanism()
                    + ", but this one knows no such user, so it cannot join the quorum. Format"
                    + " each controller with --add-scram for the controllers' users, or set " + MECHANISM
                    + " to another mechanism until they exist.");
        }
    }

    public synchronized void apply(MetadataChange change) {
        if (isBehind) {
            newest = change;
            return;
        }
        logins.accept(change);
        if (stored != null) {
            store(change.after().scram(), change.after().history().oldestEra());
        }
    }

    /**
     * The controller has replayed its own log. One without the file cannot wait until it is {@link #loaded}: it may have
     * got more voters, and then needs their logins in order to load.
     */
    public synchronized void started() {
        if (stored == null) {
            loaded();
        }
    }

    /** The node has the metadata that was committed when it started. */
    public synchronized void loaded() {
        isBehind = false;
        if (newest != null) {
            apply(newest);
            newest = null;
        }
    }

    @SuppressWarnings("ReferenceEquality") // An image keeps the same object until it changes.
    private void store(ScramImage users, String era) {
        boolean isSame = (users == stored || users.equals(stored)) && era.equals(storedEra);
        stored = users;
        storedEra = era;
        if (isSame) {
            return;
        }
        var records = new ArrayList<ApiMessage>();
        users.users().forEach(user -> records.addAll(users.credentials(user)));
        if (!era.equals(MetadataHistory.FIRST_ERA)) {
            records.addAll(MetadataImage.EMPTY.history().begin(Uuid.parse(era)));
        }
        try {
            InitialUsers.write(config, records);
        } catch (IOException e) {
            LOG.warn("After its next start, this controller will know the former users until it has the metadata", e);
        }
    }
}
