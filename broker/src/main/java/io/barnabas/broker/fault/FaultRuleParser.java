package io.barnabas.broker.fault;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.broker.client.fault.RuleWords;
import io.barnabas.broker.text.DurationParser;
import io.barnabas.broker.text.Spelling;
import io.barnabas.broker.text.TerminalEscapes;
import io.barnabas.metadata.controller.decision.TopicNames;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;

/** Reads the words of one rule. It throws IllegalArgumentException with a sentence for the user. */
final class FaultRuleParser {
    private static final int MAX_CHARS = 2_000;
    private static final long MAX_DELAY_MS = 3_600_000;
    private static final int FIRST_OWN_KEY = 1_000;
    private static final String ALWAYS = "always";
    private static final List<String> KEYS =
            List.of("api", "topic", "partition", "group", "client", "user", "node", "times", "skip", ALWAYS);
    private static final String ACTIONS =
            "A rule begins with error, error-after, lose-response, disconnect, delay or hold. An outage is \"disconnect always\".";

    private final Deque<String> unread;
    private final Map<String, String> values = new LinkedHashMap<>();

    private FaultRuleParser(List<String> words) {
        unread = new ArrayDeque<>(words);
    }

    static ParsedRule parse(List<String> words) {
        require(
                words.stream().mapToLong(word -> word.length() + 1).sum() - 1 <= MAX_CHARS,
                "A rule has at most " + MAX_CHARS + " characters.");
        require(!words.isEmpty(), ACTIONS);
        return new FaultRuleParser(words).rule(TerminalEscapes.name(RuleWords.join(words)));
    }

    private ParsedRule rule(String text) {
        var action = find("action", unread.remove(), Stream.of(FaultAction.values()), FaultAction::word, ACTIONS);
        var error = action.hasError() ? error(argumentOf(action, "NOT_ENOUGH_REPLICAS")) : ErrorCode.NONE;
        long delayMs = action == FaultAction.DELAY ? delayMs(argumentOf(action, "2s")) : 0;
        unread.forEach(this::readValue);
        var selectors = new RuleSelectors(
                api(),
                topic(),
                number("partition", 0),
                values.get("group"),
                values.get("client"),
                values.get("user"),
                number("node", 0));
        checkSelectors(action, selectors.api());
        require(
                selectors.api() != ApiKey.METADATA
                        || !action.hasError()
                        || error == ErrorCode.REBOOTSTRAP_REQUIRED
                        || selectors.topic() != null,
                "An error in Metadata needs a topic, unless it is REBOOTSTRAP_REQUIRED.");
        boolean isAlways = values.containsKey(ALWAYS);
        var times = number("times", 1);
        require(!isAlways || times == null, "Give either times or always.");
        return new ParsedRule(
                isAlways || times != null ? text : text + " times=1",
                action,
                error,
                delayMs,
                selectors,
                Objects.requireNonNullElse(number("skip", 0), 0),
                isAlways ? ParsedRule.ALWAYS : Objects.requireNonNullElse(times, 1));
    }

    private String argumentOf(FaultAction action, String example) {
        require(
                !unread.isEmpty() && !unread.peek().contains("="),
                action.word() + " needs a further word, as in \"" + action.word() + " " + example + "\".");
        return unread.remove();
    }

    private static ErrorCode error(String name) {
        return find(
                "error",
                name,
                Stream.of(ErrorCode.values()).filter(error -> error != ErrorCode.NONE),
                ErrorCode::name,
                "Use a name of Kafka's protocol, such as NOT_ENOUGH_REPLICAS or REQUEST_TIMED_OUT.");
    }

    private static long delayMs(String text) {
        var problem = "delay needs a time from 1ms to 1h, such as 500ms or 2s, not " + text + ".";
        require(DurationParser.looksLikeOne(text) && !text.startsWith("-"), problem);
        double ms;
        try {
            ms = DurationParser.millis(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(TerminalEscapes.name(problem), e);
        }
        require(ms >= 1 && ms <= MAX_DELAY_MS, problem);
        return Math.round(ms);
    }

    private void readValue(String word) {
        var parts = word.split("=", 2);
        var key = find(
                "selector",
                parts[0],
                KEYS.stream(),
                name -> name,
                "A rule can have " + String.join(", ", KEYS) + ", as in api=Produce.");
        var value = parts.length == 1 ? "" : parts[1];
        require(
                value.isEmpty() == key.equals(ALWAYS),
                value.isEmpty()
                        ? key + " needs a value. Write " + key + "=VALUE, without blanks."
                        : "always takes no value.");
        require(values.put(key, value) == null, key + " is given twice. Add a rule for each value.");
    }

    private ApiKey api() {
        if (!values.containsKey("api")) {
            return null;
        }
        var api = find(
                "API",
                values.get("api"),
                Stream.of(ApiKey.values()).filter(each -> each.onBroker() && each.id() < FIRST_OWN_KEY),
                ApiKey::title,
                "Use a name of Kafka's protocol, such as Produce, Fetch or OffsetCommit.");
        require(
                api != ApiKey.SASL_HANDSHAKE && api != ApiKey.SASL_AUTHENTICATE,
                "Rules do not apply to authentication. To make it fail, use a wrong password.");
        return api;
    }

    private String topic() {
        var topic = values.get("topic");
        require(
                topic == null || TopicNames.refusal(topic) == null,
                "topic needs the name of one topic, not " + topic + ".");
        return topic;
    }

    private Integer number(String key, int lowest) {
        var text = values.get(key);
        if (text == null) {
            return null;
        }
        long number = text.matches("[0-9]{1,10}") ? Long.parseLong(text) : -1;
        require(
                number >= lowest && number <= Integer.MAX_VALUE,
                key + " needs a whole number from " + lowest + " to " + Integer.MAX_VALUE + ", not " + text + ".");
        return (int) number;
    }

    private void checkSelectors(FaultAction action, ApiKey api) {
        require(!values.containsKey("partition") || values.containsKey("topic"), "partition needs a topic too.");
        if (api == null) {
            require(!action.hasError(), action.word() + " needs an API, such as api=Produce.");
            return;
        }
        require(
                action != FaultAction.ERROR_AFTER || FaultAction.WRITES.contains(api),
                "error-after is only for Produce, OffsetCommit and EndTxn. Use error or lose-response.");
        for (var key : values.keySet()) {
            var apis = RequestSubjects.apisWith(key);
            require(
                    apis.isEmpty() || apis.contains(api),
                    api.title() + " has no selector " + key + ". Select by "
                            + (RequestSubjects.apisWith("topic").contains(api) ? "topic, " : "")
                            + "client or user, or choose one of "
                            + apis.stream().map(ApiKey::title).collect(Collectors.joining(", ")) + ".");
        }
    }

    /** Case, hyphens and underscores do not matter, because each client spells Kafka's names in its own way. */
    private static <T> T find(String kind, String word, Stream<T> choices, Function<T, String> name, String advice) {
        var byName = new LinkedHashMap<String, T>();
        choices.forEach(choice -> byName.put(plain(name.apply(choice)), choice));
        var typed = plain(word);
        if (byName.containsKey(typed)) {
            return byName.get(typed);
        }
        var help = Spelling.nearest(typed, byName.keySet())
                .or(() -> byName.keySet().stream()
                        .filter(known -> typed.length() > 2 && (known.startsWith(typed) || typed.contains(known)))
                        .findFirst())
                .map(known -> "Did you mean " + name.apply(byName.get(known)) + "?")
                .orElse(advice);
        throw new IllegalArgumentException("There is no " + kind + " \"" + TerminalEscapes.name(word) + "\". " + help);
    }

    private static String plain(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[-_]", "");
    }

    private static void require(boolean condition, String sentence) {
        if (!condition) {
            throw new IllegalArgumentException(TerminalEscapes.name(sentence));
        }
    }
}
