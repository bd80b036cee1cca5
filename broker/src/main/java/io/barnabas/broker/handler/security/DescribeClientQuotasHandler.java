package io.barnabas.broker.handler.security;

import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.request.AbstractHandler;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.metadata.image.QuotaEntity;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.DescribeClientQuotasRequest;
import io.barnabas.protocol.message.DescribeClientQuotasRequest.ComponentData;
import io.barnabas.protocol.message.DescribeClientQuotasResponse;
import io.barnabas.protocol.message.DescribeClientQuotasResponse.EntityData;
import io.barnabas.protocol.message.DescribeClientQuotasResponse.EntryData;
import io.barnabas.protocol.message.DescribeClientQuotasResponse.ValueData;

/** API 48 · DescribeClientQuotas · v0–1. Lists the quotas of the entities that a filter matches. */
final class DescribeClientQuotasHandler extends AbstractHandler<DescribeClientQuotasRequest> {
    private static final byte EXACT = 0;
    private static final byte DEFAULT = 1;
    private static final byte SPECIFIED = 2;
    private static final Set<String> ENTITY_TYPES = Set.of(QuotaEntity.USER, QuotaEntity.CLIENT_ID, QuotaEntity.IP);

    private final Cluster cluster;

    DescribeClientQuotasHandler(Cluster cluster) {
        super(
                ApiKey.DESCRIBE_CLIENT_QUOTAS,
                Access.cluster(AclOperation.DESCRIBE_CONFIGS),
                Cost.HIGH,
                Ordering.ONE_AT_A_TIME);
        this.cluster = cluster;
    }

    @Override
    public CompletionStage<DescribeClientQuotasResponse> handle(
            RequestContext context, DescribeClientQuotasRequest request) {
        return CompletableFuture.completedFuture(answer(request));
    }

    private DescribeClientQuotasResponse answer(DescribeClientQuotasRequest request) {
        var types = new HashSet<String>();
        for (var component : request.components()) {
            var type = component.entityType();
            if (type.isEmpty()) {
                return refused("Invalid empty entity type.");
            }
            if (types.contains(type)) {
                return refused("Entity type " + type + " cannot appear more than once in the filter.");
            }
            if (!ENTITY_TYPES.contains(type)) {
                return refused("Unsupported entity type " + type).errorCode(ErrorCode.UNSUPPORTED_VERSION.code());
            }
            var reason = matchError(component);
            if (reason != null) {
                return refused(reason);
            }
            types.add(type);
        }
        return types.contains(QuotaEntity.IP) && types.size() > 1
                ? refused(
                        "Invalid entity filter component combination. IP filter component should not be used with user or"
                                + " clientId filter component.")
                : new DescribeClientQuotasResponse()
                        .entries(cluster.image().clientQuotas().all().entrySet().stream()
                                .filter(quotas -> matches(request, quotas.getKey()))
                                .map(quotas -> entry(quotas.getKey(), quotas.getValue()))
                                .toList());
    }

    private static boolean matches(DescribeClientQuotasRequest request, QuotaEntity entity) {
        return (!request.strict()
                        || entity.names().size() == request.components().size())
                && request.components().stream()
                        .allMatch(component -> entity.has(component.entityType())
                                && (component.matchType() == SPECIFIED
                                        || Objects.equals(component.match(), entity.name(component.entityType()))));
    }

    private static EntryData entry(QuotaEntity entity, Map<String, Double> quotas) {
        var entry = new EntryData();
        entity.names().forEach((type, name) -> entry.entity()
                .add(new EntityData().entityType(type).entityName(name)));
        quotas.forEach(
                (key, value) -> entry.values().add(new ValueData().key(key).value(value)));
        return entry;
    }

    private static String matchError(ComponentData component) {
        boolean named = component.match() != null;
        return switch (component.matchType()) {
            case EXACT -> named ? null : "Request specified MATCH_TYPE_EXACT, but set match string to null.";
            case DEFAULT -> named ? "Request specified MATCH_TYPE_DEFAULT, but also specified a match string." : null;
            case SPECIFIED ->
                named ? "Request specified MATCH_TYPE_SPECIFIED, but also specified a match string." : null;
            default -> "Unknown match type " + component.matchType();
        };
    }

    private static DescribeClientQuotasResponse refused(String reason) {
        return new DescribeClientQuotasResponse()
                .errorCode(ErrorCode.INVALID_REQUEST.code())
                .errorMessage(reason)
                .entries(null);
    }

    @Override
    public DescribeClientQuotasResponse failure(
            RequestContext context, DescribeClientQuotasRequest request, ErrorCode error) {
        return new DescribeClientQuotasResponse()
                .errorCode(error.code())
                .errorMessage(error.message())
                .entries(null);
    }
}
