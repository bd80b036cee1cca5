package io.barnabas.compat.differential;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.telemetry.internals.ClientTelemetryUtils;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ScopeMetrics;

/** GetTelemetrySubscriptions and PushTelemetry, which have one version each. */
final class TelemetryScenarios {
    private static final int MAX_BYTES = 1_000;

    private TelemetryScenarios() {}

    /** Each broker ignores the key that turns on the telemetry of the other. */
    static List<Scenario> all(String endpoint) {
        var settings = Map.of(
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found",
                "true",
                "metric.reporters",
                ReadingReporter.class.getName(),
                "telemetry.otlp.endpoint",
                endpoint,
                "telemetry.max.bytes",
                Integer.toString(MAX_BYTES));
        return List.of(
                new Scenario("telemetry-advertised", settings, ClientScenarios::apiRanges),
                new Scenario("telemetry-ids", settings, TelemetryScenarios::ids),
                new Scenario("telemetry-too-early", settings, TelemetryScenarios::tooEarly),
                new Scenario("telemetry-terminating", settings, TelemetryScenarios::terminating),
                new Scenario("telemetry-payloads", settings, TelemetryScenarios::payloads),
                new Scenario("telemetry-subscriptions", settings, TelemetryScenarios::subscriptions),
                new Scenario("telemetry-without-rights", settings, TelemetryScenarios::withoutRights));
    }

    private static void ids(Session session) {
        subscribe(session, Uuid.ZERO_UUID);
        subscribe(session, Uuid.randomUuid());
        subscribe(session, Uuid.ONE_UUID);
        for (var id : List.of(Uuid.ZERO_UUID, Uuid.ONE_UUID, Uuid.randomUuid())) {
            session.call(new PushTelemetryRequestData().setClientInstanceId(id), 0);
        }
    }

    private static void tooEarly(Session session) {
        var push = newClient(session);
        var id = push.clientInstanceId();
        subscribe(session, id);
        session.call(push, 0);
        session.call(push, 0);
        session.call(push.duplicate().setSubscriptionId(push.subscriptionId() + 1), 0);
        subscribe(session, id);

        // A client is forgotten with its connection, and needs no new subscription on the next one.
        session.connection().close();
        session.reconnect();
        Session.await(
                "the broker has forgotten the client", () -> ask(session, id).errorCode() == 0);
        session.call(push, 0);

        var wrongId = newClient(session);
        var wrongCodec = newClient(session).setCompressionType((byte) 5);
        var wrongBoth = newClient(session).setCompressionType((byte) -1);
        for (var wrong : List.of(
                wrongId.setSubscriptionId(wrongId.subscriptionId() + 1),
                wrongCodec,
                wrongBoth.setSubscriptionId(wrongBoth.subscriptionId() + 1))) {
            session.call(wrong, 0);
            subscribe(session, wrong.clientInstanceId());
            subscribe(session, wrong.clientInstanceId());
            session.call(wrong, 0);
        }
    }

    private static void terminating(Session session) {
        var push = newClient(session);
        session.call(push, 0);
        session.call(push.setTerminating(true), 0);
        session.call(push, 0);
        subscribe(session, push.clientInstanceId());
        session.call(push.setTerminating(false), 0);
        session.call(push, 0);
    }

    /** A push that is too large only when unpacked is left out: docs/internals/differences.md lists the difference. */
    private static void payloads(Session session) throws IOException {
        var data = MetricsData.newBuilder()
                .addResourceMetrics(ResourceMetrics.newBuilder()
                        .addScopeMetrics(ScopeMetrics.newBuilder()
                                .addMetrics(Metric.newBuilder().setName("m"))))
                .build();
        for (var codec : CompressionType.values()) {
            var damaged = ByteBuffer.wrap(new byte[] {10, 100, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16});
            for (var payload : List.of(
                    ClientTelemetryUtils.compress(data, codec),
                    ByteBuffer.allocate(0),
                    damaged,
                    ByteBuffer.allocate(MAX_BYTES + 1))) {
                var push = newClient(session).setCompressionType(codec.id).setMetrics(payload);
                session.transcript().note(codec + ", " + payload.remaining() + " bytes");
                session.call(push, 0);
                subscribe(session, push.clientInstanceId());
            }
        }
        session.call(newClient(session).setCompressionType((byte) 9).setMetrics(ByteBuffer.allocate(MAX_BYTES + 1)), 0);
    }

    private static void subscriptions(Session session) {
        session.quietly(
                new ApiVersionsRequestData().setClientSoftwareName("app").setClientSoftwareVersion("1.2"), 3);
        var early = newClient(session);
        var app = "client_software_name=app";
        // Subscriptions that select nobody come first: nothing shows when they have arrived.
        alter(session, "part", "no.", 100, "client_software_name=ap");
        alter(session, "half", "no.", 100, app + ",client_software_version=2.*");
        alter(session, "hourly", "a.,b.", 3_600_000, app);
        awaitMetric(session, "a.");
        session.call(early, 0);
        subscribe(session, early.clientInstanceId());

        alter(session, "twice", "b.,c.", 200_000, "client_software_name=other, client_software_name = a.p ");
        awaitMetric(session, "c.");
        alter(session, "socket", "d.", 250_000, app + ",client_source_port=[1-9]\\d+,client_source_address=[0-9.:]+");
        awaitMetric(session, "d.");
        var chosen = new Uuid(5, 5);
        alter(session, "one", "e.", 100_000, "client_instance_id=" + chosen + ",client_id=.*");
        alter(session, "later", "f.", 300_000, app);
        awaitMetric(session, "f.");
        subscribe(session, chosen);
        alter(session, "all", "g.,*", 300_000, app);
        awaitMetric(session, "*");
    }

    /** Must be the last scenario: it leaves everybody only the right on the cluster that the nodes need. */
    private static void withoutRights(Session session) {
        var acl = new AclCreation()
                .setResourceType(ResourceType.CLUSTER.code())
                .setResourceName(Resource.CLUSTER_NAME)
                .setResourcePatternType(PatternType.LITERAL.code())
                .setPrincipal("User:ANONYMOUS")
                .setHost("*")
                .setOperation(AclOperation.CLUSTER_ACTION.code())
                .setPermissionType(AclPermissionType.ALLOW.code());
        session.call(AclScenarios.create(acl), 3);
        Session.await("the ACL is enforced", () -> {
            DescribeAclsResponseData response = session.quietly(AclScenarios.describe(AclScenarios.any()), 3);
            return response.errorCode() == Errors.CLUSTER_AUTHORIZATION_FAILED.code();
        });
        subscribe(session, Uuid.ZERO_UUID);
        session.call(newClient(session), 0);
    }

    private static void alter(Session session, String name, String metrics, int intervalMs, String match) {
        var resource = new AlterConfigsResource()
                .setResourceType(ConfigResource.Type.CLIENT_METRICS.id())
                .setResourceName(name);
        Map.of("metrics", metrics, "interval.ms", Integer.toString(intervalMs), "match", match)
                .forEach((key, value) -> resource.configs()
                        .add(new AlterableConfig().setName(key).setValue(value)));
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        session.call(request, 1);
    }

    private static void awaitMetric(Session session, String metric) {
        Session.await(
                "a subscription to " + metric,
                () -> ask(session, Uuid.ZERO_UUID).requestedMetrics().contains(metric));
        subscribe(session, Uuid.ZERO_UUID);
    }

    /** Returns a push without metrics of a client that has just got its subscription. */
    private static PushTelemetryRequestData newClient(Session session) {
        var subscription = ask(session, Uuid.ZERO_UUID);
        return new PushTelemetryRequestData()
                .setClientInstanceId(subscription.clientInstanceId())
                .setSubscriptionId(subscription.subscriptionId());
    }

    private static GetTelemetrySubscriptionsResponseData ask(Session session, Uuid id) {
        return session.quietly(new GetTelemetrySubscriptionsRequestData().setClientInstanceId(id), 0);
    }

    /** The ids are random or hashes, and Kafka orders the metrics by a hash table. */
    private static void subscribe(Session session, Uuid id) {
        var response = ask(session, id);
        var given = response.clientInstanceId();
        session.transcript().note("has an id: " + !given.equals(Uuid.ZERO_UUID) + ", its own: " + given.equals(id));
        response.setClientInstanceId(Uuid.ZERO_UUID)
                .setSubscriptionId(0)
                .setRequestedMetrics(
                        response.requestedMetrics().stream().sorted().toList());
        session.transcript().add("GetTelemetrySubscriptions", response, (short) 0);
    }
}
