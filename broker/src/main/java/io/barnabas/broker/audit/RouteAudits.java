package io.barnabas.broker.audit;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Declares for each HTTP route whether it is audited. A route is its method and its path; those of the registry also
 * stand for their twins below {@code /contexts/C}.
 */
public final class RouteAudits {
    /** The actions in the lines of the registry. */
    static final Map<String, String> CHANGES = Map.ofEntries(
            Map.entry("POST /subjects/{subject}/versions", "RegisterSchema"),
            Map.entry("DELETE /subjects/{subject}", "DeleteSubject"),
            Map.entry("DELETE /subjects/{subject}/versions/{version}", "DeleteSchemaVersion"),
            Map.entry("PUT /config", "SetSchemaConfig"),
            Map.entry("PUT /config/{subject}", "SetSchemaConfig"),
            Map.entry("DELETE /config", "DeleteSchemaConfig"),
            Map.entry("DELETE /config/{subject}", "DeleteSchemaConfig"),
            Map.entry("PUT /mode", "SetSchemaMode"),
            Map.entry("PUT /mode/{subject}", "SetSchemaMode"),
            Map.entry("DELETE /mode", "DeleteSchemaMode"),
            Map.entry("DELETE /mode/{subject}", "DeleteSchemaMode"),
            Map.entry("DELETE /contexts/{context}", "DeleteSchemaContext"));

    /**
     * The web UI sends Kafka's requests as its user, so the broker that gets them writes the lines. The UI adds one for an
     * action that does not succeed.
     */
    static final Set<String> AUDITED_BY_BROKERS = Set.of("POST /api/actions/{action...}", "POST /api/login");

    /** These change nothing in the cluster. */
    static final Set<String> NOT_AUDITED = Set.of(
            // The registry.
            "GET /",
            "GET /schemas",
            "GET /schemas/types",
            "GET /schemas/ids/{id}",
            "GET /schemas/ids/{id}/schema",
            "GET /schemas/ids/{id}/subjects",
            "GET /schemas/ids/{id}/versions",
            "GET /schemas/guids/{guid}",
            "GET /schemas/guids/{guid}/ids",
            "GET /subjects",
            "POST /subjects/{subject}",
            "GET /subjects/{subject}/metadata",
            "GET /subjects/{subject}/versions",
            "GET /subjects/{subject}/versions/{version}",
            "GET /subjects/{subject}/versions/{version}/schema",
            "GET /subjects/{subject}/versions/{version}/referencedby",
            "POST /compatibility/subjects/{subject}/versions",
            "POST /compatibility/subjects/{subject}/versions/{version}",
            "GET /config",
            "GET /config/{subject}",
            "GET /mode",
            "GET /mode/{subject}",
            "GET /contexts",
            "GET /v1/metadata/id",
            "GET /v1/metadata/version",
            "GET /associations/resources/{resource...}",
            // The admin port.
            "GET /metrics",
            "GET /healthz",
            "GET /readyz",
            "GET /insyncz",
            "GET /groups",
            "GET /groups/{rest...}",
            "GET /web/{file...}",
            "GET /docs",
            "GET /docs/{page...}",
            "POST /api/logout",
            "GET /api/features",
            "GET /api/subjects",
            "GET /api/doctor",
            "GET /api/first-findings",
            "GET /api/pulse",
            "GET /api/schemas",
            "GET /api/schema",
            "GET /api/{view...}",
            // These only refuse.
            "* /",
            "* /groups",
            "* /groups/{rest...}",
            "* /web/{file...}",
            "* /docs",
            "* /docs/{page...}",
            "* /api/{view...}",
            "* /{path...}");

    private RouteAudits() {}

    /** The action of a route of the registry; empty if it changes nothing. */
    public static Optional<String> actionOf(String method, String path) {
        return Optional.ofNullable(CHANGES.get(method + " " + path));
    }
}
