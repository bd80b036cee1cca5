package io.barnabas.broker.logging;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * An element or attribute of a log4j file in XML, YAML or JSON. A list is several elements with the same name.
 *
 * @param text empty if it has none
 */
record Log4jElement(String name, String text, List<Log4jElement> children) {
    static final int MAX_DEPTH = 50;

    /** In lower case, because log4j ignores the case. Its strict syntax has the kind in the attribute "type". */
    String kind() {
        return value("type").orElse(name).toLowerCase(Locale.ROOT);
    }

    /** The text of an attribute or child. Log4j 1 has it in the child's attribute "value". */
    Optional<String> value(String key) {
        return children.stream()
                .filter(child -> child.name.equalsIgnoreCase(key))
                .reduce((earlier, later) -> later)
                .map(child -> child.value("value").orElse(child.text).strip());
    }
}
