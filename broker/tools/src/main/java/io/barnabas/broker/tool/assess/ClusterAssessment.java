package io.barnabas.broker.tool.assess;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.tool.assess.AssessmentReport.Section;
import io.barnabas.broker.tool.mirror.AccessStatements;
import io.barnabas.broker.tool.mirror.CommandOutput;
import io.barnabas.broker.tool.mirror.TopicChoice;
import io.barnabas.broker.tool.mirror.access.SourceQuestions;
import io.barnabas.broker.tool.mirror.copy.CopyTiering;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;

/**
 * Looks at a running cluster as far as its user may. A refused question becomes a line of the report. It never asks for
 * a coordinator, because Kafka would create the internal topics for that.
 */
public final class ClusterAssessment {
    private final Client source;
    private final CommandOutput output;
    private final AssessmentReport report;
    private final AccessStatements stated;

    /** @param start has the options that the operator has given, and gets those that the source calls for */
    public ClusterAssessment(Client source, CommandOutput output, AccessStatements stated, StartLine start) {
        this.source = source;
        this.output = output;
        this.stated = stated;
        report = new AssessmentReport(start);
    }

    /**
     * Assesses the cluster and some of its topics.
     *
     * @param measureMs for how long at least the writes are counted
     * @throws ApiException if the cluster does not describe itself
     */
    public AssessmentReport run(TopicChoice choice, CopyTiering tiering, long measureMs) {
        var metadata = source.metadataWithRights(null);
        var brokers = new BrokerSurvey(source, report);
        if (!brokers.findReleases(metadata)) {
            return report;
        }
        var topics = new TopicSurvey(source, report, metadata, choice, tiering, brokers.answering());
        var volumes = new VolumeSurvey(source, report, topics, brokers.answering());
        var transactions = new TransactionSurvey(source, report, brokers.answering());

        part("the configs of the topics", Section.OBSTACLES, topics::run);
        part("the records", Section.OBSTACLES, volumes::begin);
        part("the open transactions", Section.UNSEEN, () -> transactions.begin(topics.readable()));
        part("the records", Section.OBSTACLES, () -> volumes.use(RecordSamples.take(source, report, volumes.logs())));
        part("the settings of the brokers", Section.UNSEEN, brokers::readSettings);
        part("the groups", Section.UNSEEN, new GroupSurvey(source, report, brokers.answering())::run);
        part("the schemas", Section.UNSEEN, () -> new SchemaSurvey(source, report).run(metadata, choice, topics));
        var access = new AccessSurvey(source, report);
        part("the ACLs", Section.UNSEEN, access::readAcls);
        part("the permissions", Section.UNSEEN, () -> access.ask(SourceQuestions.of(source, choice, stated)));
        report.ask(choice.unmatched(
                topics.all().stream().map(topic -> topic.name()).toList()));
        part("the quotas", Section.UNSEEN, access::readQuotas);
        part("the users", Section.UNSEEN, access::readUsers);
        part("the sizes of the logs", Section.UNSEEN, volumes::readSizes);
        part("the rate of writes", Section.UNSEEN, () -> volumes.measure(measureMs));
        part("the open transactions", Section.UNSEEN, () -> transactions.end(brokers.longestTransactionMs()));
        volumes.report();
        return report;
    }

    /** @param section where it belongs if this cannot be read */
    private void part(String subject, Section section, Runnable survey) {
        output.progress("Reading " + subject + " ...");
        try {
            survey.run();
        } catch (ApiException e) {
            if (e.error() == ErrorCode.INCONSISTENT_CLUSTER_ID) {
                throw e;
            }
            report.add(section, "Cannot read " + subject + ". " + e.getMessage());
        }
        if (source.clock().isInterrupted()) {
            throw new ApiException(ErrorCode.REQUEST_TIMED_OUT, "The command was interrupted.");
        }
    }
}
