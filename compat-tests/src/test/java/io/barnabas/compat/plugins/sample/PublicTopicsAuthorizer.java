package io.barnabas.compat.plugins.sample;

import java.util.List;

import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;

/** Kafka's ACLs, and everybody may use what has a name that begins with "public-". */
public final class PublicTopicsAuthorizer extends StandardAuthorizer {
    @Override
    public List<AuthorizationResult> authorize(AuthorizableRequestContext context, List<Action> actions) {
        return actions.stream()
                .map(action -> action.resourcePattern().name().startsWith("public-")
                        ? AuthorizationResult.ALLOWED
                        : super.authorize(context, List.of(action)).get(0))
                .toList();
    }
}
