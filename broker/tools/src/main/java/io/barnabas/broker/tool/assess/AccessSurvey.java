package io.barnabas.broker.tool.assess;

import java.util.List;
import java.util.Optional;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.access.Operation;
import io.barnabas.broker.client.access.PatternType;
import io.barnabas.broker.client.access.Permission;
import io.barnabas.broker.client.access.ResourceType;
import io.barnabas.broker.tool.assess.Report.Section;
import io.barnabas.broker.tool.mirror.Remote;
import io.barnabas.broker.tool.mirror.Rights;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.DescribeAclsRequest;
import io.barnabas.protocol.message.DescribeAclsResponse;
import io.barnabas.protocol.message.DescribeClientQuotasRequest;
import io.barnabas.protocol.message.DescribeClientQuotasResponse;
import io.barnabas.protocol.message.DescribeUserScramCredentialsRequest;
import io.barnabas.protocol.message.DescribeUserScramCredentialsResponse;

/** Looks at ACLs, quotas and users, and finds out how writers can be stopped. */
final class AccessSurvey {
    private final Remote source;
    private final Report report;

    AccessSurvey(Remote source, Report report) {
        this.source = source;
        this.report = report;
    }

    void readAcls() {
        report.figure("canFence", false);
        report.figure("acls", null);
        DescribeAclsResponse response = source.ask(new DescribeAclsRequest()
                .resourceTypeFilter(ResourceType.ANY.code())
                .resourceNameFilter(null)
                .patternTypeFilter(PatternType.ANY.code())
                .principalFilter(null)
                .hostFilter(null)
                .operation(Operation.ANY.code())
                .permissionType(Permission.ANY.code()));
        if (response.errorCode() == ErrorCode.SECURITY_DISABLED.code()) {
            report.figure("acls", 0);
            cannotFence("The source has no authorizer, so you must");
            return;
        }
        if (response.errorCode() == ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code()) {
            report.add(Section.RIGHTS, "DESCRIBE on the cluster, to copy the ACLs and to list all groups and users.");
            report.add(Section.UNSEEN, "The ACLs, and the groups that this user may not describe.");
            withAuthorizer(false);
            return;
        }
        Client.check(response.errorCode(), response.errorMessage());
        int count = response.resources().stream()
                .mapToInt(resource -> resource.acls().size())
                .sum();
        report.figure("acls", count);
        if (count > 0) {
            report.add(
                    Section.CONTENTS,
                    Report.count(count, "ACL") + ". The new cluster needs authorizer.class.name to enforce them.");
        }
        report.add(
                Section.DIFFERENCES,
                "ACLs on the resource \"cluster\" are copied only after you have made the first one in the new cluster,"
                        + " so that they lock nobody out. These principals have some",
                response.resources().stream()
                        .filter(resource -> resource.resourceType() == ResourceType.CLUSTER.code())
                        .flatMap(resource -> resource.acls().stream())
                        .map(acl -> acl.principal())
                        .distinct()
                        .sorted()
                        .toList());
        withAuthorizer(!Rights.onCluster(source).lacks(Operation.ALTER));
    }

    private void withAuthorizer(boolean mayAlter) {
        report.add(Section.UNSEEN, "Topics that this user may not describe. They would not be copied.");
        report.add(Section.UNSEEN, "Permissions that a vendor keeps outside the ACLs, such as IAM policies and roles.");
        if (mayAlter) {
            report.figure("canFence", true);
            report.add(
                    Section.CONTENTS,
                    "\"mirror cut-over --fence acl\" can stop the writers, except those that are super users.");
        } else {
            report.add(Section.RIGHTS, "ALTER on the cluster, for \"mirror cut-over --fence acl\".");
            cannotFence("This user may not create ACLs. Grant it ALTER on the cluster, or");
        }
    }

    private void cannotFence(String beginning) {
        report.add(
                Section.CONTENTS, beginning + " stop the writers yourself, for \"mirror cut-over --writers-stopped\".");
    }

    void readQuotas() {
        report.figure("quotas", null);
        DescribeClientQuotasResponse response = source.ask(new DescribeClientQuotasRequest());
        if (response.errorCode() == ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code()) {
            report.add(Section.UNSEEN, "The quotas.");
            return;
        }
        Client.check(response.errorCode(), response.errorMessage());
        int count = response.entries() == null ? 0 : response.entries().size();
        report.figure("quotas", count);
        if (count > 0) {
            report.add(
                    Section.CONTENTS,
                    "Quotas for " + Report.count(count, "client")
                            + ". One that applies to this user also slows the copy.");
        }
    }

    void readUsers() {
        report.figure("scramUsers", null);
        // An empty list means all users, as null does. But Kafka never answers if it refuses a request with null.
        DescribeUserScramCredentialsResponse response =
                source.ask(new DescribeUserScramCredentialsRequest().users(List.of()));
        if (response.errorCode() == ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code()) {
            report.add(Section.UNSEEN, "The SCRAM users.");
            return;
        }
        Client.check(response.errorCode(), response.errorMessage());
        var users = response.results().stream()
                .map(result -> result.user())
                .sorted()
                .toList();
        report.figure("scramUsers", users);
        report.add(
                Section.DIFFERENCES,
                "Kafka does not tell passwords. Give those of these SCRAM users to \"mirror start --passwords\"",
                users.stream()
                        .filter(user -> !source.user().equals(Optional.of(user)))
                        .toList());
        source.user()
                .filter(users::contains)
                .ifPresent(own -> report.add(
                        Section.DIFFERENCES,
                        "The source's user " + own + " needs credentials and permissions in the new cluster only if"
                                + " applications or administrators use it too."));
    }
}
