package io.barnabas.broker.tool.mirror;

import java.util.List;
import java.util.Map;

/** What a command tells its user. Control characters are escaped, so any text may contain names from a cluster. */
public interface CommandOutput {
    /** Says what happens. */
    void say(String sentence);

    /** Says what the user must not overlook. */
    void warn(String sentence);

    /** Shows a line that the next one replaces, if a person watches. */
    void progress(String line);

    /** Prints the outcome, in the form that the user has asked for. */
    void result(Map<String, Object> json, List<String> lines);
}
