package io.barnabas.broker.tool.command;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.access.AclQuestion;
import io.barnabas.broker.text.Json;

/** {@code barnabas acl check}: prints the answers to an {@link AclQuestion}. */
final class AclCheck {
    static final Command CHECK = new Command(
            "acl check",
            "USER OPERATION RESOURCE",
            "Says whether a user may do something, and which rule decides. The exit code is 0 if so, and 2 if not.",
            parser -> {
                Call.json(parser);
                parser.accepts(AclCommands.HOST, "the IP address of the client")
                        .withRequiredArg()
                        .describedAs("ADDRESS");
            },
            AclCheck::run);

    private static final int DENIED = 2;

    private AclCheck() {}

    private static void run(Call call) {
        var words = call.words();
        var answers = AclQuestion.of(words.get(0), words.get(1), words.get(2), call.value(AclCommands.HOST)).stream()
                .map(question -> question.ask(call.client()))
                .toList();
        var denial = answers.stream().filter(answer -> !answer.allows()).findFirst();
        if (call.wantsJson()) {
            printJson(call, denial.orElse(answers.get(0)));
        } else {
            for (var answer : answers) {
                call.out().println(answer.sentence());
                answer.notes().forEach(call.out()::println);
            }
        }
        if (denial.isPresent()) {
            call.endWith(DENIED);
        }
    }

    private static void printJson(Call call, AclQuestion.AclAnswer verdict) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("allowed", verdict.allows());
        fields.put("decidedBy", verdict.decidedBy());
        fields.put(
                "acl",
                verdict.acl()
                        .map(acl -> AclCommands.forPrograms(List.of(acl)).maps().get(0))
                        .orElse(null));
        fields.put("notes", verdict.notes());
        var text = new StringBuilder();
        Json.write(fields, text);
        call.out().println(text);
    }
}
