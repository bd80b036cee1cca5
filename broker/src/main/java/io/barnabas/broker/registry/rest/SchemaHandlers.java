package io.barnabas.broker.registry.rest;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

import io.barnabas.broker.registry.rules.RegistryView;
import io.barnabas.broker.registry.state.JsonFields;
import io.barnabas.broker.registry.state.RegistryImage;
import io.barnabas.broker.registry.state.StoredVersion;
import io.barnabas.broker.text.Json;

/** Answers the routes below {@code /schemas}. */
record SchemaHandlers(RegistryService service) {
    private record FoundSchema(RegistryImage image, StoredVersion version) {}

    CompletionStage<?> list(RegistryCall call) {
        return service.read(
                call.caller(),
                view -> RegistryJson.list(
                        call,
                        view.subjects().listVersions(call.subjectPrefix(), call.listFilter(), call.flag("latestOnly")),
                        version -> RegistryJson.version(version, version.content())));
    }

    CompletionStage<JsonFields> byId(RegistryCall call) {
        int id = call.id();
        var hint = call.subjectHint();
        Function<RegistryView, FoundSchema> query =
                view -> new FoundSchema(view.image(), view.schemas().byId(id, hint));
        if (call.flag("fetchMaxId")) {
            return service.read(call.caller(), query).thenCompose(found -> toJson(call, found)
                    .thenApply(json -> json.with(
                            "maxId",
                            found.image().highestId(found.version().subject().context()))));
        }
        return service.readById(call.caller(), id, hint, query).thenCompose(found -> toJson(call, found));
    }

    CompletionStage<?> text(RegistryCall call) {
        return byId(call).thenApply(schema -> new Json.Verbatim(schema.text("schema")));
    }

    CompletionStage<?> subjects(RegistryCall call) {
        return service.read(
                call.caller(),
                view -> RegistryJson.list(
                        call,
                        usersOfId(call, view)
                                .map(version -> version.subject().toString())
                                .distinct()));
    }

    CompletionStage<?> versions(RegistryCall call) {
        return service.read(
                call.caller(), view -> RegistryJson.list(call, usersOfId(call, view), RegistryJson::subjectAndVersion));
    }

    CompletionStage<?> byGuid(RegistryCall call) {
        var guid = call.guid();
        return service.readUnchanging(
                        call.caller(),
                        view -> new FoundSchema(view.image(), view.schemas().byGuid(guid)))
                .thenCompose(found -> toJson(call, found));
    }

    CompletionStage<?> idsOfGuid(RegistryCall call) {
        return service.read(
                call.caller(),
                view -> RegistryJson.list(
                        call,
                        view.schemas()
                                .usersOf(call.guid())
                                .map(SchemaHandlers::contextAndId)
                                .distinct()));
    }

    private static JsonFields contextAndId(StoredVersion version) {
        return JsonFields.EMPTY.with("context", version.subject().context()).with("id", version.id());
    }

    private static Stream<StoredVersion> usersOfId(RegistryCall call, RegistryView view) {
        return view.schemas().usersOf(call.id(), call.subjectHint(), call.listFilter());
    }

    private CompletionStage<JsonFields> toJson(RegistryCall call, FoundSchema found) {
        return call.form()
                .map(form -> service.print(call.caller(), found.image(), found.version(), form))
                .orElseGet(
                        () -> CompletableFuture.completedStage(found.version().content()))
                .thenApply(content -> RegistryJson.schema(found.version(), content));
    }
}
