package io.barnabas.metadata.controller.security;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Supplier;

import io.barnabas.metadata.controller.decision.ChangeNote;
import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.controller.decision.Refusal;
import io.barnabas.metadata.controller.limits.SecurityLimits;
import io.barnabas.metadata.controller.limits.SettingsRoom;
import io.barnabas.metadata.image.HeapWeight;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.acl.AclBinding;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.acl.AclPermission;
import io.barnabas.protocol.acl.AclResourceType;
import io.barnabas.protocol.acl.CodedConstant;
import io.barnabas.protocol.acl.PatternType;
import io.barnabas.protocol.message.CreateAclsRequest;
import io.barnabas.protocol.message.CreateAclsResponse;
import io.barnabas.protocol.message.CreateAclsResponse.AclCreationResult;

/** Decides CreateAcls. The valid ACLs of a request are committed together; one that exists already counts as created. */
public final class CreateAclsDecider {
    private static final byte CLUSTER = 4;
    private static final String CLUSTER_NAME = "kafka-cluster";

    private CreateAclsDecider() {}

    public static Decision<CreateAclsResponse> create(
            MetadataImage image, CreateAclsRequest request, String requester, Supplier<Uuid> ids, SettingsRoom room) {
        var acls = request.creations().stream().map(CreateAclsDecider::acl).toList();
        if (acls.stream().anyMatch(CreateAclsDecider::isFilter)) {
            // Kafka fails the whole request in this way. Its clients never send such an ACL.
            return refuseAll(acls, new Refusal(ErrorCode.UNKNOWN_SERVER_ERROR, null));
        }
        var response = new CreateAclsResponse();
        var added = new LinkedHashSet<AclBinding>();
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
        added.forEach(acl -> note.add("added the ACL " + acl.describe()));
        var records = added.stream().map(acl -> acl.toRecord(ids.get())).toList();
        return new Decision<>(records, response, note.line());
    }

    private static AclBinding acl(CreateAclsRequest.AclCreation creation) {
        return new AclBinding(
                creation.resourceType(),
                creation.resourceName(),
                creation.resourcePatternType(),
                creation.principal(),
                creation.host(),
                creation.operation(),
                creation.permissionType());
    }

    /** Whether it has a code that only filters may have. */
    private static boolean isFilter(AclBinding acl) {
        return acl.resourceType() == AclBinding.ANY
                || acl.patternType() == AclBinding.ANY
                || acl.patternType() == AclBinding.MATCH
                || acl.operationCode() == AclBinding.ANY
                || acl.permissionType() == AclBinding.ANY;
    }

    private static Refusal refusal(MetadataImage image, AclBinding acl) {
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
        var ofNetwork = CidrNetworks.flaw(acl.host());
        return ofNetwork == null
                ? null
                : Refusal.invalidRequest("Invalid CIDR notation '" + acl.host() + "': " + ofNetwork);
    }

    private static String flaw(AclBinding acl) {
        if (acl.resourceType() == CLUSTER && !acl.resourceName().equals(CLUSTER_NAME)) {
            return "The only valid name for the CLUSTER resource is " + CLUSTER_NAME;
        } else if (acl.resourceName().isEmpty()) {
            return "Invalid empty resource name";
        } else if (!CodedConstant.isKnown(AclResourceType.values(), acl.resourceType())) {
            return "Invalid resourceType UNKNOWN";
        } else if (!CodedConstant.isKnown(PatternType.values(), acl.patternType())) {
            return "Invalid patternType UNKNOWN";
        } else if (!CodedConstant.isKnown(AclOperation.values(), acl.operationCode())) {
            return "Invalid operation UNKNOWN";
        } else if (!CodedConstant.isKnown(AclPermission.values(), acl.permissionType())) {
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

    private static Decision<CreateAclsResponse> refuseAll(List<AclBinding> acls, Refusal refusal) {
        return Decision.nothing(new CreateAclsResponse()
                .results(acls.stream().map(acl -> result(refusal)).toList()));
    }

    private static AclCreationResult result(Refusal refusal) {
        return new AclCreationResult().errorCode(refusal.error().code()).errorMessage(refusal.message());
    }
}
