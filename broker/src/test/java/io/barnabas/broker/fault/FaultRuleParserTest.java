package io.barnabas.broker.fault;

import java.util.List;

import io.barnabas.broker.client.fault.RuleWords;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class FaultRuleParserTest {
    private static ParsedRule parse(String line) {
        return FaultRuleParser.parse(RuleWords.split(line));
    }

    @Test
    void readsAnUntidyLine() {
        var rule = parse(
                "\uFEFF Error_After  request-timed-out\tAPI=offset_commit topic=orders\u00a0partition=2 group='my shop' user=\"CN=O'Neil, O=shop\" client=shop-* node=3 skip=4 times=5\r\n");
        var selectors =
                new RuleSelectors(ApiKey.OFFSET_COMMIT, "orders", 2, "my shop", "shop-*", "CN=O'Neil, O=shop", 3);
        assertEquals(
                new ParsedRule(rule.text(), FaultAction.ERROR_AFTER, ErrorCode.REQUEST_TIMED_OUT, 0, selectors, 4, 5),
                rule);
        assertEquals(rule, parse(rule.text()));
        assertEquals(1_500, parse("delay 1.5s").delayMs());
    }

    @Test
    void theTextShowsTheCountAndNoControlCharacters() {
        assertEquals(
                "hold client=a\\u001b times=1", parse("hold client=a\u001b").text());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                                | A rule begins with error,
            loose-response                                    | Did you mean lose-response?
            api=Produce hold                                  | A rule begins with error,
            error api=Produce                                 | error needs a further word
            error NOT_ENOGH_REPLICAS api=Produce              | Did you mean NOT_ENOUGH_REPLICAS?
            error NotEnoughReplicasException api=Produce      | Did you mean NOT_ENOUGH_REPLICAS?
            error NONE api=Produce                            | There is no error "NONE".
            error NOT_ENOUGH_REPLICAS                         | error needs an API
            error-after REQUEST_TIMED_OUT api=Fetch           | only for Produce, OffsetCommit and EndTxn
            error UNKNOWN_SERVER_ERROR api=Metadata           | needs a topic
            hold api=Prodcue                                  | Did you mean Produce?
            hold api=FaultRules                               | There is no API
            hold api=SaslAuthenticate                         | do not apply to authentication
            hold topik=orders                                 | Did you mean topic?
            hold client.id=shop                               | Did you mean client?
            hold topic = orders                               | topic needs a value
            hold topic=a,b                                    | the name of one topic
            hold topic=a topic=b                              | topic is given twice
            hold partition=0                                  | partition needs a topic
            hold api=Fetch group=shop                         | Fetch has no selector group. Select by topic, client
            hold api=EndTxn topic=orders                      | EndTxn has no selector topic
            hold api=Metadata topic=orders partition=0        | Metadata has no selector partition
            hold group="my shop                               | The quote after group= is not closed
            hold times=0                                      | times needs a whole number from 1
            hold skip=99999999999                             | skip needs a whole number from 0
            hold always=false                                 | always takes no value
            hold always times=2                               | either times or always
            delay 500                                         | such as 500ms or 2s, not 500
            delay -2s                                         | from 1ms to 1h
            delay 2h                                          | from 1ms to 1h
            delay 2x                                          | from 1ms to 1h
            """)
    void saysWhatIsWrong(String line, String expected) {
        var refusal =
                assertThrows(IllegalArgumentException.class, () -> parse(line)).getMessage();
        assertTrue(refusal.contains(expected), refusal);
    }

    @Test
    void rulesAreLimited() {
        var rules = new ActiveRules(node -> node == 1);
        for (var word : List.of("node=2", "client=" + "x".repeat(2_000))) {
            assertThrows(IllegalArgumentException.class, () -> rules.add(List.of("hold", word), 1, true));
        }
        for (int id = 1; id <= 100; id++) {
            assertEquals(id, rules.add(List.of("hold"), 1, true).id());
        }
        assertThrows(IllegalArgumentException.class, () -> rules.add(List.of("hold"), 1, true));
        rules.remove(100);
        assertEquals(101, rules.add(List.of("hold"), 1, true).id());
    }
}
