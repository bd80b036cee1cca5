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
import io.barnabas.broker.client.RequestPortions;
import io.barnabas.broker.client.access.QuotaAdmin;
import io.barnabas.broker.tool.mirror.ImportedEntries;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.MirrorState;
import io.barnabas.broker.tool.mirror.copy.SyncReport.Copied;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;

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

    private final MirrorClusters migration;
    private final SyncReport report;

    QuotaSync(MirrorClusters migration, SyncReport report) {
        this.migration = migration;
        this.report = report;
    }

    void run(MirrorState state) {
        var imports = new ImportedEntries("quotas", state.notes());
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

    private static Map<Quota, Double> list(Client cluster) {
        Map<Quota, Double> quotas = new LinkedHashMap<>();
        for (var found : new QuotaAdmin(cluster).all()) {
            var entity = new TreeMap<>(found.names());
            found.values().forEach((key, value) -> quotas.put(new Quota(entity, key), value));
        }
        return quotas;
    }

    /** Null removes a quota. Returns whether all changes were made. */
    private boolean alter(Map<Quota, Double> changes) {
        int before = report.problems().size();
        for (var some : RequestPortions.of(changes.keySet(), QUOTAS_AT_ONCE)) {
            Map<SortedMap<String, String>, Map<String, Double>> entities = new LinkedHashMap<>();
            some.forEach(quota -> entities.computeIfAbsent(quota.entity(), first -> new LinkedHashMap<>())
                    .put(quota.key(), changes.get(quota)));
            new QuotaAdmin(migration.target()).alterAll(entities).forEach((entity, result) -> {
                var asked = List.copyOf(entities.get(entity).keySet());
                if (result.errorCode() == ErrorCode.NONE.code()) {
                    report.count(Copied.QUOTAS, asked.size());
                } else {
                    // A quota that only a vendor knows must not hold up the cut-over for ever.
                    boolean isUnknown = result.errorCode() == ErrorCode.INVALID_REQUEST.code();
                    (isUnknown ? report.warnings() : report.problems())
                            .add("The quota " + new Quota(entity, asked.get(0)) + " is not copied: "
                                    + SyncPhrases.reason(result.errorCode(), result.errorMessage()));
                }
            });
        }
        return report.problems().size() == before;
    }
}
