package io.barnabas.broker.tool.command;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.doctor.FindingKind;
import io.barnabas.broker.testing.ManualClassicMember;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** A user who lacks a single right is told what that has kept from being checked. */
@Tag("long")
@Tag("suite-tools")
class DoctorRightsIT extends OnExaminedBroker {
    @BeforeEach
    void startWithAllRights() throws Exception {
        start(Map.of(
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found",
                "true"));
        done("topic create orders");
    }

    private static void awaitGap(DoctorTrial trial, String text) {
        trial.awaitReport(report -> report.code() == 3 && report.out().contains(text));
    }

    @Test
    void withoutReadTheLastRecordCannotBeToldFromAMarker() throws Exception {
        write(Duration.ZERO);
        done("group reset billing orders:0 --to 9 --yes");
        var later = doctor.later(Duration.ofMinutes(12));
        done("doctor mute clock-wrong");
        var member = new ManualClassicMember(broker.bootstrapServers(), "billing", "consumer", new byte[0]);
        try (member) {
            later.awaitFinding(FindingKind.GROUP_STUCK);
            done("acl allow ANONYMOUS describe,describe-configs topic:orders");
            awaitGap(later, "lacks READ");
        }
    }

    @Test
    void withoutDescribeConfigsOneBrokerCannotBeToldFromAnother() {
        done("acl allow ANONYMOUS describe,alter,cluster-action cluster");
        awaitGap(doctor, "lacks DESCRIBE_CONFIGS on the cluster");
    }

    @Test
    void aListOfTransactionsIsIncompleteWithoutTheTopics() {
        done("acl allow anna read topic:*");
        awaitGap(doctor, "hidden topics");
        var answer = DoctorTrial.run(List.of("transaction", "list", "--server", broker.bootstrapServers()));
        assertEquals(2, answer.code(), answer::toString);
        assertEquals(
                "Only the topics that your user may describe were searched.\nNo open transaction was found.\n",
                answer.err());
    }

    @Test
    void aHiddenGroupIsNoHealthyGroup() {
        done("group reset billing orders:0 --to 0 --yes");
        done("acl allow anna read group:billing");
        awaitGap(doctor, "some groups. Group authorization failed");
    }
}
