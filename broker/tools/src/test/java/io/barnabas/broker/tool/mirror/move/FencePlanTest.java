package io.barnabas.broker.tool.mirror.move;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.barnabas.broker.client.HurriedClock;
import io.barnabas.broker.client.InMemoryChannel;
import io.barnabas.broker.tool.mirror.FenceNotes;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclBinding;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.acl.AclPermission;
import io.barnabas.protocol.acl.AclResourceType;
import io.barnabas.protocol.acl.PatternType;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.DescribeAclsResponse;
import io.barnabas.protocol.message.DescribeClusterResponse;
import io.barnabas.protocol.message.DescribeConfigsResponse;
import io.barnabas.protocol.message.DescribeTransactionsResponse;
import io.barnabas.protocol.message.MetadataResponse;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponseBroker;
import io.barnabas.protocol.wire.ApiMessage;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A fence must neither lock out readers nor open a topic to strangers. */
class FencePlanTest {
    private final DescribeAclsResponse acls = new DescribeAclsResponse();
    private final DescribeConfigsResponse.DescribeConfigsResult configs =
            new DescribeConfigsResponse.DescribeConfigsResult().resourceName("1");
    private int clusterRights = -1;

    private String authorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
    private ErrorCode withoutAcl = ErrorCode.TRANSACTIONAL_ID_NOT_FOUND;

    private List<AclBinding> plan(Optional<Boolean> operatorsWord) {
        InMemoryChannel channel = (broker, request) -> answer(request);
        var source = channel.client(new HurriedClock());
        var shown = new ArrayList<>(configs.configs());
        shown.add(new DescribeConfigsResponse.DescribeConfigsResourceResult()
                .name("authorizer.class.name")
                .value(authorizer));
        configs.configs(shown);
        return new FencePlan(source, operatorsWord)
                .acls(List.of("orders")).stream()
                        .sorted(Comparator.comparing(AclBinding::operation))
                        .toList();
    }

    private ApiMessage answer(ApiMessage request) {
        return switch (ApiKey.of(request.apiKey()).orElseThrow()) {
            case METADATA -> new MetadataResponse().brokers(List.of(new MetadataResponseBroker().nodeId(1)));
            case DESCRIBE_ACLS -> acls;
            case DESCRIBE_CLUSTER -> new DescribeClusterResponse().clusterAuthorizedOperations(clusterRights);
            case DESCRIBE_CONFIGS -> new DescribeConfigsResponse().results(List.of(configs));
            case DESCRIBE_TRANSACTIONS ->
                new DescribeTransactionsResponse()
                        .transactionStates(List.of(
                                new DescribeTransactionsResponse.TransactionState().errorCode(withoutAcl.code())));
            default -> throw new AssertionError("A plan only reads: " + request);
        };
    }

    private void sourceShows(String value) {
        configs.configs(List.of(new DescribeConfigsResponse.DescribeConfigsResourceResult()
                .name("allow.everyone.if.no.acl.found")
                .value(value)));
    }

    private void sourceHas(String name, PatternType pattern, AclOperation operation, AclPermission permission) {
        acls.resources(List.of(new DescribeAclsResponse.DescribeAclsResource()
                .resourceType(AclResourceType.TOPIC.code())
                .resourceName(name)
                .patternType(pattern.code())
                .acls(List.of(new DescribeAclsResponse.AclDescription()
                        .principal("User:*")
                        .host("*")
                        .operation(operation.code())
                        .permissionType(permission.code())))));
    }

    private void assertDenies(Optional<Boolean> operatorsWord) {
        assertEquals(List.of(FenceNotes.deny("orders")), plan(operatorsWord));
    }

    private void assertAllowsAndDenies(Optional<Boolean> operatorsWord) {
        assertEquals(List.of(FenceNotes.allow("orders"), FenceNotes.deny("orders")), plan(operatorsWord));
    }

    private void assertRefuses(String words) {
        var refusal = assertThrows(ApiException.class, () -> plan(Optional.empty()));
        assertTrue(refusal.getMessage().contains(words), refusal.getMessage());
    }

    @Test
    void aTopicOfSuperUsersStaysClosed() {
        assertDenies(Optional.empty());
        sourceShows("false");
        assertDenies(Optional.of(true));
    }

    @Test
    void anOpenTopicStaysReadable() {
        sourceShows("TRUE");
        assertAllowsAndDenies(Optional.empty());
    }

    @Test
    void aHiddenValueIsNotGuessed() {
        sourceShows(null);
        assertRefuses("--allow-everyone");
        assertDenies(Optional.of(false));
        assertAllowsAndDenies(Optional.of(true));
    }

    @Test
    void anOrdinaryUserWhoSeesATopicWithoutAclsProvesNothing() {
        sourceShows(null);
        clusterRights = (1 << AclOperation.ALTER.code()) | (1 << AclOperation.DESCRIBE.code());
        assertRefuses("--allow-everyone");
        assertDenies(Optional.of(false));
    }

    @Test
    void aRefusalWithoutAnAclOutweighsTheOperatorsWord() {
        sourceShows(null);
        withoutAcl = ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
        assertDenies(Optional.empty());
        assertDenies(Optional.of(true));
    }

    @Test
    void anotherAuthorizerNeverGetsAnAllow() {
        authorizer = "com.example.Roles";
        assertRefuses("--allow-everyone");
        assertDenies(Optional.of(false));
        sourceShows("true");
        assertRefuses("may grant something new");
    }

    @Test
    void anAllowThatWasPlannedEarlierDoesNotOpenATopicThatHasGotAcls() {
        sourceHas("ord", PatternType.PREFIXED, AclOperation.READ, AclPermission.ALLOW);
        InMemoryChannel channel = (broker, request) -> answer(request);
        var source = new SourceAcls(channel.client(new HurriedClock()));
        var planned = Set.of(FenceNotes.allow("orders"));
        var refusal = assertThrows(ApiException.class, () -> source.requirePresent(planned, planned));
        assertTrue(refusal.getMessage().contains("since the write block was planned"), refusal.getMessage());
    }

    @Test
    void anyAclThatCoversTheTopicMakesTheAllowNeedless() {
        sourceShows("true");
        sourceHas("ord", PatternType.PREFIXED, AclOperation.READ, AclPermission.ALLOW);
        assertDenies(Optional.empty());
        sourceHas("*", PatternType.LITERAL, AclOperation.READ, AclPermission.ALLOW);
        assertDenies(Optional.empty());
        sourceHas("ord", PatternType.LITERAL, AclOperation.READ, AclPermission.ALLOW);
        assertAllowsAndDenies(Optional.empty());
    }

    @Test
    void theOperatorsOwnDenyIsNotOurs() {
        sourceHas("orders", PatternType.LITERAL, AclOperation.WRITE, AclPermission.DENY);
        assertEquals(List.of(), plan(Optional.empty()));
    }

    @Test
    void aFenceThatCannotBeMadeIsRefused() {
        clusterRights = 1 << AclOperation.DESCRIBE.code();
        assertRefuses("ALTER");
        acls.errorCode(ErrorCode.SECURITY_DISABLED.code());
        assertRefuses("--writers-stopped");
    }
}
