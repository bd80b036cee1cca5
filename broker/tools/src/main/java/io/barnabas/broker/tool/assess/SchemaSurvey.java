package io.barnabas.broker.tool.assess;

import java.util.HashSet;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.LogBound;
import io.barnabas.broker.tool.assess.AssessmentReport.Section;
import io.barnabas.broker.tool.mirror.SchemaMigration;
import io.barnabas.broker.tool.mirror.TopicChoice;
import io.barnabas.broker.tool.mirror.check.SchemaTopicReader;
import io.barnabas.protocol.message.MetadataResponse;
import io.barnabas.protocol.schema.SchemaTopic;

/** Finds what the source's schema registry uses, and the built-in one lacks. */
record SchemaSurvey(Client source, AssessmentReport report) {
    private static final String ENCODERS = "_schema_encoders";

    void run(MetadataResponse metadata, TopicChoice choice, TopicSurvey topics) {
        var names = new HashSet<String>();
        metadata.topics().forEach(topic -> names.add(topic.name()));
        if (names.contains(ENCODERS)) {
            report.add(
                    Section.DIFFERENCES,
                    "The source's schema registry has keys for sensitive metadata in " + ENCODERS
                            + ". The built-in registry does not decrypt such values. If you use them, keep your registry.");
        }
        if (names.contains(SchemaTopic.NAME) && !choice.matches(SchemaTopic.NAME)) {
            report.add(Section.DIFFERENCES, SchemaMigration.LEFT_OUT);
        } else if (topics.readable().contains(SchemaTopic.NAME)) {
            report.add(
                    Section.CONTENTS,
                    "The schemas in _schemas keep their ids, with your registry or with the built-in one.");
            findAssociations();
        }
    }

    private void findAssociations() {
        var live = new HashSet<Map<String, Object>>();
        new SchemaTopicReader(source).read(bound(LogBound.START), bound(LogBound.HIGH_WATERMARK), entry -> {
            if (entry.value().isEmpty()) {
                live.remove(entry.key());
            } else if (entry.type().equals("ASSOC")) {
                live.add(entry.key());
            }
        });
        if (!live.isEmpty()) {
            report.add(
                    Section.DIFFERENCES,
                    "_schemas has " + AssessmentReport.count(live.size(), "association")
                            + " of topics with subjects. The built-in registry serves none, so serializers would choose other subjects.");
        }
    }

    private long bound(LogBound bound) {
        return source.partitions()
                .bounds(List.of(SchemaTopic.NAME), bound)
                .getOrDefault(SchemaTopicReader.PARTITION, 0L);
    }
}
