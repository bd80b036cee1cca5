package io.barnabas.metadata.controller.decision;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.barnabas.protocol.metadata.ConfigRecord;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class PolicyAnswersTest {
    private static PolicyQuestion question(String policy) {
        return new PolicyQuestion.OfConfigs((byte) 2, "t", Map.of("cleanup.policy", policy));
    }

    @Test
    void nothingIsWrittenUntilExactlyThatChangeIsAccepted() {
        var answers = new PolicyAnswers(question -> true);
        var decision = Decision.of(List.of(new ConfigRecord()), "response");
        answers.answer(question("delete"), Optional.empty());
        answers.refusal(question("delete"));
        assertEquals(decision, answers.ifComplete(decision));

        answers.refusal(question("compact,delete"));
        assertEquals(List.of(), answers.ifComplete(decision).records());
        assertEquals(List.of(question("compact,delete")), answers.open());
    }
}
