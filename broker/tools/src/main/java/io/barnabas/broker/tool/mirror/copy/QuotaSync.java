package io.barnabas.broker.tool.mirror.copy;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.tool.mirror.Migration;
import io.barnabas.broker.tool.mirror.MirrorState;
import io.barnabas.broker.tool.mirror.Remote;
import io.barnabas.broker.tool.mirror.copy.SyncReport.Copied;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.AlterClientQuotasRequest;
import io.barnabas.protocol.message.AlterClientQuotasResponse;
import io.barnabas.protocol.message.DescribeClientQuotasRequest;
import io.barnabas.protocol.message.DescribeClientQuotasResponse;

/** Lets the quotas here follow those of the source. */
final class QuotaSync {
    private static final int QUOTAS_AT_ONCE = 1_000;

    /** One limit of a user, a client id or an address. The entity has the name of each part; null for the default. */
    private record Quota(SortedMap<String, String> entity, String key) {
        List<String> identity() {
            List<String> parts = new ArrayList<>(List.of(key));
            entity.forEach((type, name) -> {
                parts.add(type);
                parts.add(name);
            });
            return parts;
        }

        @Override
        public String toString() {
            return key + " of "
                    + entity.keySet().stream()
                            .map(type ->
                                    entity.get(type) == null ? "the default " + type : type + " " + entity.get(type))
                            .collect(Collectors.joining(" and "));
        }
    }

    private final Migration migration;
    private final SyncReport report;

    QuotaSync(Migration migration, SyncReport report) {
        this.migration = migration;
        this.report = report;
    }

    void run(MirrorState state) {
        var imports = new Imports("quotas", state.notes());
        var listed = ofSource();
        if (listed.isEmpty() || (listed.get().isEmpty() && imports.isEmpty())) {
            return;
        }
        var theirs = listed.get();
        var ours = list(migration.target());
        Map<Quota, Double> changes = new LinkedHashMap<>();
        theirs.forEach((quota, value) -> {
            if (!ours.containsKey(quota) || (imports.contains(quota.identity()) && !value.equals(ours.get(quota)))) {
                imports.add(quota.identity());
                changes.put(quota, value);
            } else if (!value.equals(ours.get(quota))) {
                report.warnings().add("The quota " + quota + " was set here, and does not follow the source.");
            }
        });
        ours.keySet().stream()
                .filter(quota -> !theirs.containsKey(quota) && imports.contains(quota.identity()))
                .forEach(quota -> changes.put(quota, null));
        imports.save(migration);
        if (alter(changes)) {
            imports.retain(theirs.keySet().stream().map(Quota::identity));
            imports.save(migration);
        }
    }

    private Optional<Map<Quota, Double>> ofSource() {
        try {
            return Optional.of(list(migration.source()));
        } catch (ApiException e) {
            if (e.error() == ErrorCode.CLUSTER_AUTHORIZATION_FAILED) {
                report.warnings()
                        .add("Quotas are not copied: the source's user needs the permission"
                                + " DESCRIBE_CONFIGS on the cluster.");
            } else if (e.error() != ErrorCode.UNSUPPORTED_VERSION) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private static Map<Quota, Double> list(Remote cluster) {
        DescribeClientQuotasResponse response = cluster.ask(new DescribeClientQuotasRequest());
        Client.check(response.errorCode(), response.errorMessage());
        Map<Quota, Double> quotas = new LinkedHashMap<>();
        for (var entry : response.entries()) {
            SortedMap<String, String> entity = new TreeMap<>();
            entry.entity().forEach(part -> entity.put(part.entityType(), part.entityName()));
            entry.values().forEach(value -> quotas.put(new Quota(entity, value.key()), value.value()));
        }
        return quotas;
    }

    /** Null removes a quota. Returns whether all changes were made. */
    private boolean alter(Map<Quota, Double> changes) {
        int before = report.problems().size();
        for (var some : Portions.of(changes.keySet(), QUOTAS_AT_ONCE)) {
            Map<Map<String, String>, AlterClientQuotasRequest.EntryData> entries = new LinkedHashMap<>();
            for (var quota : some) {
                var change = new AlterClientQuotasRequest.OpData().key(quota.key());
                entries.computeIfAbsent(quota.entity(), QuotaSync::entry)
                        .ops()
                        .add(changes.get(quota) == null ? change.remove(true) : change.value(changes.get(quota)));
            }
            AlterClientQuotasResponse response =
                    migration.target().ask(new AlterClientQuotasRequest().entries(List.copyOf(entries.values())));
            for (var result : response.entries()) {
                SortedMap<String, String> entity = new TreeMap<>();
                result.entity().forEach(part -> entity.put(part.entityType(), part.entityName()));
                var asked = entries.get(entity).ops();
                if (result.errorCode() == ErrorCode.NONE.code()) {
                    report.count(Copied.QUOTAS, asked.size());
                } else {
                    // A quota that only a vendor knows must not hold up the cut-over for ever.
                    boolean isUnknown = result.errorCode() == ErrorCode.INVALID_REQUEST.code();
                    (isUnknown ? report.warnings() : report.problems())
                            .add("The quota " + new Quota(entity, asked.get(0).key()) + " is not copied: "
                                    + Words.reason(result.errorCode(), result.errorMessage()));
                }
            }
        }
        return report.problems().size() == before;
    }

    private static AlterClientQuotasRequest.EntryData entry(Map<String, String> entity) {
        var entry = new AlterClientQuotasRequest.EntryData();
        entity.forEach((type, name) -> entry.entity()
                .add(new AlterClientQuotasRequest.EntityData().entityType(type).entityName(name)));
        return entry;
    }
}
