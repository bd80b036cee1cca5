package io.barnabas.compat.age;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;

import io.barnabas.storage.testing.Wait;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Every few days a new SCRAM user gets an ACL and a quota, logs in and writes. An older one loses all three. */
final class PassingUsers implements Activity {
    private static final String TOPIC = "logins";
    private static final String PASSWORD = "secret";
    private static final ScramMechanism MECHANISM = ScramMechanism.SCRAM_SHA_256;
    private static final int PERIOD_DAYS = 3;
    private static final int LIFE_DAYS = 2 * PERIOD_DAYS;

    private final AgingCluster cluster;

    PassingUsers(AgingCluster cluster) {
        this.cluster = cluster;
        cluster.createTopic(TOPIC, "delete", Map.of());
    }

    @Override
    public void live(int day) {
        if (day % PERIOD_DAYS == 0) {
            add(PassingNames.of("user", day));
        } else if (day % PERIOD_DAYS == 1) {
            var user = PassingNames.of("user", day - 1);
            Wait.until(user + " can write", AgingCluster.PATIENCE, () -> writesAs(user));
        } else if (day >= LIFE_DAYS) {
            remove(PassingNames.of("user", day - day % PERIOD_DAYS - LIFE_DAYS));
        }
    }

    private void add(String user) {
        var credential = new UserScramCredentialUpsertion(user, new ScramCredentialInfo(MECHANISM, 4096), PASSWORD);
        cluster.change(
                admin -> admin.alterUserScramCredentials(List.of(credential)).all());
        cluster.change(admin -> admin.createAcls(List.of(aclOf(user))).all());
        setQuota(user, 1e6);
    }

    private void remove(String user) {
        var deletion = new UserScramCredentialDeletion(user, MECHANISM);
        cluster.change(
                admin -> admin.alterUserScramCredentials(List.of(deletion)).all(), ResourceNotFoundException.class);
        cluster.change(
                admin -> admin.deleteAcls(List.of(aclOf(user).toFilter())).all());
        setQuota(user, null);
    }

    private static AclBinding aclOf(String user) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, TOPIC, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", AclOperation.WRITE, AclPermissionType.ALLOW));
    }

    private void setQuota(String user, Double bytesPerSecond) {
        var change = new ClientQuotaAlteration(
                new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, user)),
                List.of(new ClientQuotaAlteration.Op("producer_byte_rate", bytesPerSecond)));
        cluster.change(admin -> admin.alterClientQuotas(List.of(change)).all());
    }

    private boolean writesAs(String user) throws Exception {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                cluster.nodes().bootstrapServers(AgingCluster.USERS),
                "client.id",
                user,
                "enable.idempotence",
                false,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                MECHANISM.mechanismName(),
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"" + user + "\" password=\""
                        + PASSWORD + "\";");
        try (var producer = cluster.producer(settings)) {
            producer.send(new ProducerRecord<>(TOPIC, user)).get();
            return true;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof AuthenticationException || e.getCause() instanceof AuthorizationException) {
                // That node does not know the user or the ACL yet.
                return false;
            }
            throw e;
        }
    }
}
