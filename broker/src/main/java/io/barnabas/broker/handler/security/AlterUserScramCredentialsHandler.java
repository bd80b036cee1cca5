package io.barnabas.broker.handler.security;

import java.util.TreeSet;

import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.ControllerCall;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.AlterUserScramCredentialsRequest;
import io.barnabas.protocol.message.AlterUserScramCredentialsResponse;
import io.barnabas.protocol.message.AlterUserScramCredentialsResponse.AlterUserScramCredentialsResult;
import io.barnabas.protocol.message.ApiKey;

/** API 51 · AlterUserScramCredentials · v0. Connections of a user stay open when its credential is changed or removed. */
final class AlterUserScramCredentialsHandler
        extends ChangeHandler<AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse> {
    AlterUserScramCredentialsHandler(
            ControllerCall<AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse> controller) {
        super(ApiKey.ALTER_USER_SCRAM_CREDENTIALS, Access.cluster(AclOperation.ALTER), controller);
    }

    @Override
    AlterUserScramCredentialsResponse refusal(
            RequestContext context, AlterUserScramCredentialsRequest request, ErrorCode error, String message) {
        var users = new TreeSet<String>();
        request.deletions().forEach(deletion -> users.add(deletion.name()));
        request.upsertions().forEach(upsertion -> users.add(upsertion.name()));
        var response = new AlterUserScramCredentialsResponse();
        users.forEach(user -> response.results()
                .add(new AlterUserScramCredentialsResult()
                        .user(user)
                        .errorCode(error.code())
                        .errorMessage(message)));
        return response;
    }
}
