package io.barnabas.broker.tool.mirror.copy;

import java.util.SortedMap;

/**
 * What becomes of the configs of a topic.
 *
 * @param configs what the topic sets here: what it sets at the source, and the source's defaults where ours differ
 * @param leftOut for each key that the topic sets at the source but not here, the reason
 * @param adapted for each key that has another value or name here, what it becomes
 */
public record TranslatedConfigs(
        SortedMap<String, String> configs, SortedMap<String, String> leftOut, SortedMap<String, String> adapted) {}
