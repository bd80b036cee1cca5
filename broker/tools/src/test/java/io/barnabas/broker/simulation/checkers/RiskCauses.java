package io.barnabas.broker.simulation.checkers;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** The findings for which a run has given a cause so far. Without this, a command that cried wolf would pass. */
public final class RiskCauses {
    public static final String GAINED = "gained-permissions";
    public static final String LOST = "lost-permissions";
    public static final String UNKNOWN = "unknown-permissions";
    public static final String CONFLICTS = "conflicts";

    private static final Pattern RESOURCE = Pattern.compile("(?:topic|group|transactional-id):[\\w*-]+");
    private static final Pattern ACL = Pattern.compile("(?:allow|deny) User:\\S+ \\S+ (" + RESOURCE + ")");

    private final Map<String, Predicate<String>> sentencesByRisk = new HashMap<>();

    public void add(Predicate<String> sentences, String... risks) {
        for (var risk : risks) {
            sentencesByRisk.merge(risk, sentences, Predicate::or);
        }
    }

    /** For an ACL that only one cluster may have. It may open or close its resources to all users. */
    public void addAclIn(String text) {
        ACL.matcher(text).results().forEach(acl -> {
            add(said -> said.contains(acl.group()), CONFLICTS);
            add(
                    said -> RESOURCE.matcher(said).results().anyMatch(named -> overlap(named.group(), acl.group(1))),
                    GAINED,
                    LOST);
        });
    }

    private static boolean overlap(String one, String other) {
        return one.startsWith(other.replace("*", "")) || other.startsWith(one.replace("*", ""));
    }

    /** Requires a cause for the risk that a value of {@code --accept} names. */
    public void require(String acceptance, String sentence) {
        var risk = acceptance.split(":", 2)[0];
        assertTrue(
                sentencesByRisk.getOrDefault(risk, any -> false).test(sentence),
                "A finding without a cause: " + sentence);
    }
}
