package io.barnabas.broker.client.doctor;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.text.ShellSyntax;

/**
 * The result of an examination.
 *
 * @param findings worst first
 * @param muted the findings that operators have muted, which the others do not include
 */
public record DoctorReport(
        ClusterSnapshot cluster, List<Finding> findings, List<Finding> muted, List<Unchecked> unchecked) {
    public DoctorReport {
        findings = findings.stream()
                .sorted(Comparator.comparing(Finding::severity).thenComparing(Finding::kind))
                .toList();
        unchecked = unchecked.stream().distinct().toList();
    }

    /**
     * The report as maps and lists.
     *
     * @param clusterOptions the unquoted options with which the commands of remedies choose the cluster
     */
    public Map<String, Object> json(List<String> clusterOptions, ShellSyntax shell) {
        var json = new LinkedHashMap<String, Object>();
        json.put("clusterId", cluster.clusterId());
        json.put(
                "findings",
                findings.stream()
                        .map(finding -> finding.json(clusterOptions, shell))
                        .toList());
        json.put(
                "muted",
                muted.stream()
                        .map(finding -> finding.json(clusterOptions, shell))
                        .toList());
        json.put("unchecked", unchecked.stream().map(Unchecked::json).toList());
        return json;
    }
}
