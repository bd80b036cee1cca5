package io.barnabas.broker.client.doctor;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.text.ShellSyntax;

/**
 * One thing that is wrong with a cluster. Its texts may contain users' names, so whoever shows them escapes them.
 *
 * @param summary one sentence
 * @param subjects the names of all nodes, partitions or groups that it is about, for programs
 * @param evidence a few sentences about what was seen
 * @param remedies the safest comes first
 */
public record Finding(
        FindingKind kind,
        Severity severity,
        String summary,
        List<String> subjects,
        List<String> evidence,
        List<Remedy> remedies) {
    Map<String, Object> json(List<String> clusterOptions, ShellSyntax shell) {
        var json = new LinkedHashMap<String, Object>();
        json.put("kind", kind.id());
        json.put("severity", severity.id());
        json.put("summary", summary);
        json.put("subjects", subjects);
        json.put("evidence", evidence);
        json.put(
                "remedies",
                remedies.stream()
                        .map(remedy -> remedy.json(clusterOptions, shell))
                        .toList());
        return json;
    }
}
