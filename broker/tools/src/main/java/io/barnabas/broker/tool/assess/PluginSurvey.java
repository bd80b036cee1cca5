package io.barnabas.broker.tool.assess;

import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

import io.barnabas.broker.config.PluginSetting;
import io.barnabas.broker.tool.assess.AssessmentReport.Section;

/** Says which plugins of the source will work, and which prevent a move. Only their names can be seen from outside. */
final class PluginSurvey {
    /** Makers whose plugins are parts of their own brokers. */
    private static final List<String> OF_OTHER_BROKERS =
            List.of("io.confluent.", "com.amazonaws.kafka.", "software.amazon.msk.");

    private PluginSurvey() {}

    static void report(Collection<PluginSetting> plugins, AssessmentReport report) {
        var loaded = new TreeSet<String>();
        var ofMakers = new TreeSet<String>();
        for (var plugin : plugins) {
            var named = List.of(plugin.toString());
            switch (plugin.support()) {
                case LOADED ->
                    (OF_OTHER_BROKERS.stream().anyMatch(plugin.className()::startsWith) ? ofMakers : loaded)
                            .addAll(named);
                case IGNORED ->
                    report.add(
                            Section.DIFFERENCES, "Barnabas starts without this plugin. " + plugin.alternative(), named);
                case REFUSED ->
                    report.add(
                            Section.OBSTACLES,
                            "Barnabas does not start with this plugin. " + plugin.alternative(),
                            named);
            }
        }
        report.add(
                Section.OBSTACLES,
                "These plugins belong to their maker's broker. Replace them, for example by ACLs and Kafka's own logins",
                ofMakers);
        report.add(
                Section.DIFFERENCES,
                "These plugins work if plugin.path has their jars and kafka-clients, unless they reach into Kafka's server. Try them on one node first",
                loaded);
    }
}
