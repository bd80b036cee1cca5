package io.barnabas.metadata.controller.decision;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.barnabas.protocol.metadata.ConfigRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.junit.jupiter.api.Assertions.assertEquals;

class PolicyAnswersTest {
    private static PolicyQuestion question(String policy) {
        return new PolicyQuestion.OfConfigs((byte) 2, "t", Map.of("cleanup.policy", policy));
    }

    @Test
    @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void namesWithEqualHashCodesTakeNoQuadraticTime() {
        int count = 1 << 16;
        var answers = new PolicyAnswers(question -> true);
        for (int i = count; i < 2 * count; i++) {
            var name = Integer.toBinaryString(i).replace("0", "Aa").replace("1", "BB");
            answers.refusal(new PolicyQuestion.OfConfigs((byte) 32, name, Map.of()));
        }
        assertEquals(count, answers.open().size());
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
