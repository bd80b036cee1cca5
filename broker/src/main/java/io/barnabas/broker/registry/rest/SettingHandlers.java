package io.barnabas.broker.registry.rest;

import java.util.concurrent.CompletionStage;

import io.barnabas.broker.registry.rules.SubjectMode;
import io.barnabas.broker.registry.state.JsonFields;

/** Answers the routes of configs, modes and contexts. */
record SettingHandlers(RegistryService service) {
    CompletionStage<?> config(RegistryCall call) {
        return service.read(call.caller(), call.caller().quickThreads(), view -> view.configs()
                .get(call.subject(), inherits(call)));
    }

    CompletionStage<?> updateConfig(RegistryCall call) {
        return service.change(call.caller(), view -> view.configs().update(call.subject(), call.body()));
    }

    CompletionStage<?> deleteConfig(RegistryCall call) {
        return service.change(call.caller(), view -> view.configs().delete(call.subject()));
    }

    CompletionStage<?> mode(RegistryCall call) {
        return service.read(
                call.caller(),
                call.caller().quickThreads(),
                view -> toJson(view.modes().get(call.subject(), inherits(call))));
    }

    CompletionStage<?> updateMode(RegistryCall call) {
        return service.change(call.caller(), view -> view.modes()
                        .update(call.subject(), call.body().text("mode", ""), call.flag("force")))
                .thenApply(SettingHandlers::toJson);
    }

    CompletionStage<?> deleteMode(RegistryCall call) {
        return service.change(call.caller(), view -> view.modes().delete(call.subject()))
                .thenApply(SettingHandlers::toJson);
    }

    CompletionStage<?> contexts(RegistryCall call) {
        return service.read(
                call.caller(), view -> RegistryJson.list(call, view.subjects().contexts()));
    }

    CompletionStage<?> deleteContext(RegistryCall call) {
        return service.change(call.caller(), view -> view.deletions().deleteContext(call.context()))
                .thenApply(name -> null);
    }

    /** A client whose URL ends in a context expects {@code /config} and {@code /mode} to exist. */
    private static boolean inherits(RegistryCall call) {
        return call.flag("defaultToGlobal") || call.http().pathParameter("subject") == null;
    }

    private static JsonFields toJson(SubjectMode mode) {
        return JsonFields.EMPTY.with("mode", mode.name());
    }
}
