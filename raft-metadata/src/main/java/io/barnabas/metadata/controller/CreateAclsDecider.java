package io.barnabas.metadata.controller;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Supplier;

import io.barnabas.metadata.image.Acl;
import io.barnabas.metadata.image.HeapWeight;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.CreateAclsRequest;
import io.barnabas.protocol.message.CreateAclsResponse;
import io.barnabas.protocol.message.CreateAclsResponse.AclCreationResult;

/** Decides CreateAcls. The valid ACLs of a request are committed together; one that exists already counts as created. */
final class CreateAclsDecider {
    private static final byte CLUSTER = 4;
    private static final String CLUSTER_NAME = "kafka-cluster";

    private CreateAclsDecider() {}

    static Decision<CreateAclsResponse> create(
            MetadataImage image, CreateAclsRequest request, String requester, Supplier<Uuid> ids, SettingsRoom room) {
        var acls = request.creations().stream().map(CreateAclsDecider::acl).toList();
        if (acls.stream().anyMatch(CreateAclsDecider::isFilter)) {
            // Kafka fails the whole request in this way. Its clients never send such an ACL.
            return refuseAll(acls, new Refusal(ErrorCode.UNKNOWN_SERVER_ERROR, null));
        }
        var response = new CreateAclsResponse();
        var added = new LinkedHashSet<Acl>();
        for (var acl : acls) {
            var refusal = refusal(image, acl);
            response.results().add(refusal == null ? new AclCreationResult() : result(refusal));
            if (refusal == null && !image.acls().contains(acl)) {
                added.add(acl);
            }
            if (added.size() > Decision.MAX_RECORDS) {
                return refuseAll(acls, SecurityLimits.TOO_MANY_CHANGES);
            }
        }
        if (!added.isEmpty() && image.acls().size() + added.size() > SecurityLimits.MAX_ACLS) {
            return refuseAll(acls, SecurityLimits.full(SecurityLimits.MAX_ACLS, "ACLs"));
        }
        var full = room.addOfCluster(added.stream().mapToLong(HeapWeight::of).sum());
        if (full != null) {
            return refuseAll(acls, full);
        }
        var note = new ChangeNote(requester);
        added.forEach(acl -> note.add("added the ACL " + AclCodes.describe(acl)));
        var records = added.stream().map(acl -> acl.toRecord(ids.get())).toList();
        return new Decision<>(records, response, note.line());
    }

    private static Acl acl(CreateAclsRequest.AclCreation creation) {
        return new Acl(
                creation.resourceType(),
                creation.resourceName(),
                creation.resourcePatternType(),
                creation.principal(),
                creation.host(),
                creation.operation(),
                creation.permissionType());
    }

    /** Whether it has a code that only filters may have. */
    private static boolean isFilter(Acl acl) {
        return acl.resourceType() == Acl.ANY
                || acl.patternType() == Acl.ANY
                || acl.patternType() == Acl.MATCH
                || acl.operation() == Acl.ANY
                || acl.permissionType() == Acl.ANY;
    }

    private static Refusal refusal(MetadataImage image, Acl acl) {
        var flaw = flaw(acl);
        if (flaw != null) {
            return Refusal.invalidRequest(flaw);
        }
        if (!acl.host().contains("/")) {
            return null;
        }
        if (!image.features().allowsNetworksInAcls()) {
            return new Refusal(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "CIDR-based ACL host patterns require metadata version 4.4-IV1 or higher.");
        }
        var ofNetwork = Networks.flaw(acl.host());
        return ofNetwork == null
                ? null
                : Refusal.invalidRequest("Invalid CIDR notation '" + acl.host() + "': " + ofNetwork);
    }

    private static String flaw(Acl acl) {
        if (acl.resourceType() == CLUSTER && !acl.resourceName().equals(CLUSTER_NAME)) {
            return "The only valid name for the CLUSTER resource is " + CLUSTER_NAME;
        } else if (acl.resourceName().isEmpty()) {
            return "Invalid empty resource name";
        } else if (!AclCodes.RESOURCE_TYPES.knows(acl.resourceType())) {
            return "Invalid resourceType UNKNOWN";
        } else if (!AclCodes.PATTERN_TYPES.knows(acl.patternType())) {
            return "Invalid patternType UNKNOWN";
        } else if (!AclCodes.OPERATIONS.knows(acl.operation())) {
            return "Invalid operation UNKNOWN";
        } else if (!AclCodes.PERMISSION_TYPES.knows(acl.permissionType())) {
            return "Invalid permissionType UNKNOWN";
        } else if (SecurityLimits.isTooLong(acl.resourceName())
                || SecurityLimits.isTooLong(acl.principal())
                || SecurityLimits.isTooLong(acl.host())) {
            return SecurityLimits.tooLong("The resource name, the principal and the host of an ACL each");
        } else if (!acl.principal().contains(":")) {
            return "Could not parse principal from `" + acl.principal()
                    + "` (no colon is present separating the principal type from the principal name)";
        }
        return acl.host().isEmpty() ? "Host pattern cannot be null or empty" : null;
    }

    private static Decision<CreateAclsResponse> refuseAll(List<Acl> acls, Refusal refusal) {
        return Decision.nothing(new CreateAclsResponse()
                .results(acls.stream().map(acl -> result(refusal)).toList()));
    }

    private static AclCreationResult result(Refusal refusal) {
        return new AclCreationResult().errorCode(refusal.error().code()).errorMessage(refusal.message());
    }
}
