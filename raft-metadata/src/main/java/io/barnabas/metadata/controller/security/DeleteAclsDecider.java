package io.barnabas.metadata.controller.security;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import io.barnabas.metadata.controller.decision.ChangeNote;
import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.image.AclFilter;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.acl.AclBinding;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.acl.AclPermission;
import io.barnabas.protocol.acl.AclResourceType;
import io.barnabas.protocol.acl.CodedConstant;
import io.barnabas.protocol.acl.PatternType;
import io.barnabas.protocol.message.DeleteAclsRequest;
import io.barnabas.protocol.message.DeleteAclsResponse;
import io.barnabas.protocol.message.DeleteAclsResponse.DeleteAclsFilterResult;
import io.barnabas.protocol.message.DeleteAclsResponse.DeleteAclsMatchingAcl;
import io.barnabas.protocol.metadata.RemoveAccessControlEntryRecord;

/** Decides one DeleteAcls request. The ACLs that its filters match are removed together. */
public final class DeleteAclsDecider {
    /** Keeps a request from occupying the controller for more than a fraction of a second. */
    private static final long MAX_COMPARISONS = 20_000_000;
    /** Limits the response, which lists an ACL once for each filter that matches it. */
    private static final int MAX_MATCHES = 100_000;

    private final List<Map.Entry<Uuid, AclBinding>> all;
    private final Map<String, List<Map.Entry<Uuid, AclBinding>>> byName;
    private final Map<Uuid, AclBinding> removed = new LinkedHashMap<>();
    private long comparisons;
    private int matches;

    private DeleteAclsDecider(MetadataImage image) {
        all = new ArrayList<>(image.acls().byId().entrySet());
        byName = all.stream()
                .collect(Collectors.groupingBy(entry -> entry.getValue().resourceName()));
    }

    public static Decision<DeleteAclsResponse> delete(
            MetadataImage image, DeleteAclsRequest request, String requester) {
        return new DeleteAclsDecider(image).decide(request, requester);
    }

    private Decision<DeleteAclsResponse> decide(DeleteAclsRequest request, String requester) {
        var response = new DeleteAclsResponse();
        for (var filter : request.filters()) {
            response.filterResults().add(remove(filter(filter)));
            var excess = excess();
            if (excess != null) {
                return Decision.nothing(new DeleteAclsResponse()
                        .filterResults(request.filters().stream()
                                .map(each -> invalid(excess))
                                .toList()));
            }
        }
        var note = new ChangeNote(requester);
        removed.values().forEach(acl -> note.add("removed the ACL " + acl.describe()));
        var records = removed.keySet().stream()
                .map(id -> new RemoveAccessControlEntryRecord().id(id))
                .toList();
        return new Decision<>(records, response, note.line());
    }

    private String excess() {
        if (removed.size() > Decision.MAX_RECORDS) {
            return "Cannot remove more than " + Decision.MAX_RECORDS + " acls in a single delete operation.";
        }
        return comparisons > MAX_COMPARISONS || matches > MAX_MATCHES
                ? "The filters apply to too many ACLs. Send fewer filters in one request."
                : null;
    }

    private DeleteAclsFilterResult remove(AclFilter filter) {
        if (!CodedConstant.isKnown(AclResourceType.values(), filter.resourceType())
                || !CodedConstant.isKnown(PatternType.values(), filter.patternType())) {
            return invalid("Unknown patternFilter.");
        }
        if (!CodedConstant.isKnown(AclOperation.values(), filter.operation())
                || !CodedConstant.isKnown(AclPermission.values(), filter.permissionType())) {
            return invalid("Unknown entryFilter.");
        }
        var candidates = filter.needsExactName() ? byName.getOrDefault(filter.resourceName(), List.of()) : all;
        comparisons += candidates.size();
        var result = new DeleteAclsFilterResult().errorMessage(null);
        for (var candidate : candidates) {
            if (filter.matches(candidate.getValue()) && excess() == null) {
                matches++;
                removed.put(candidate.getKey(), candidate.getValue());
                result.matchingAcls().add(matching(candidate.getValue()));
            }
        }
        return result;
    }

    private static AclFilter filter(DeleteAclsRequest.DeleteAclsFilter filter) {
        return new AclFilter(
                filter.resourceTypeFilter(),
                filter.resourceNameFilter(),
                filter.patternTypeFilter(),
                filter.principalFilter(),
                filter.hostFilter(),
                filter.operation(),
                filter.permissionType());
    }

    private static DeleteAclsMatchingAcl matching(AclBinding acl) {
        return new DeleteAclsMatchingAcl()
                .errorMessage(null)
                .resourceType(acl.resourceType())
                .resourceName(acl.resourceName())
                .patternType(acl.patternType())
                .principal(acl.principal())
                .host(acl.host())
                .operation(acl.operationCode())
                .permissionType(acl.permissionType());
    }

    private static DeleteAclsFilterResult invalid(String reason) {
        return new DeleteAclsFilterResult()
                .errorCode(ErrorCode.INVALID_REQUEST.code())
                .errorMessage(reason);
    }
}
