package io.barnabas.broker.audit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.broker.admin.AdminEndpoint;
import io.barnabas.broker.http.HttpReply;
import io.barnabas.broker.http.HttpRoutes;
import io.barnabas.broker.registry.rest.RegistryRoutes;
import io.barnabas.broker.telemetry.CheckResult;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.web.WebPageEntrance;
import io.barnabas.protocol.message.ApiKey;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Each API and each route says whether it is audited, and the manual agrees. */
class AuditDeclarationsTest {
    @Test
    void eachApiIsDeclaredAndTheManualListsTheActions() throws IOException {
        var actions = new TreeSet<>(RouteAudits.CHANGES.values());
        actions.addAll(List.of("TerminateTransaction", "WebUiAction", "Authenticate", "Stop"));
        Stream.of(ApiKey.values())
                .filter(api -> ApiAudit.of(api).rule() != null)
                .forEach(api -> actions.add(api.title()));

        var page = Files.readString(Path.of("../docs/reference/audit.md"));
        var table = page.substring(page.indexOf("## What gets a line"), page.indexOf("## What gets no line"));
        var listed = table.lines()
                .filter(line -> line.startsWith("| `"))
                .flatMap(row -> Pattern.compile("`(\\w+)`")
                        .matcher(row.split("\\|", -1)[1])
                        .results())
                .map(found -> found.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
        assertEquals(actions, listed);
    }

    @Test
    void eachRouteIsDeclared() throws IOException {
        var registry = new HttpRoutes(HttpReply::text);
        new RegistryRoutes(null, new RegistryRoutes.ServerIdentity("", "", "")).addTo(registry, call -> null);
        var routes = new ArrayList<>(registry.all());
        var pages = new WebPageEntrance(true, () -> null);
        Supplier<CheckResult> check = () -> CheckResult.pass("ok");
        try (var endpoint = AdminEndpoint.open("127.0.0.1", 0, new Telemetry(), check, check, pages::addTo)) {
            routes.addAll(endpoint.routes().all());
        }
        var served = routes.stream()
                .map(route -> route.method() + " " + route.path().replaceFirst("^/contexts/\\{context}/", "/"))
                .filter(route -> !route.equals("GET /contexts/{context}"))
                .collect(Collectors.toCollection(TreeSet::new));

        var declared = Stream.of(RouteAudits.CHANGES.keySet(), RouteAudits.AUDITED_BY_BROKERS, RouteAudits.NOT_AUDITED)
                .flatMap(Set::stream)
                .sorted()
                .toList();
        assertEquals(List.copyOf(served), declared, "Declare each route once in RouteAudits");
    }
}
