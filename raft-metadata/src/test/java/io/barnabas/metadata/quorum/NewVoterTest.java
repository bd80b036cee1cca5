package io.barnabas.metadata.quorum;

import java.nio.file.Path;

import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

class NewVoterTest {
    @TempDir
    Path directory;

    /** A node that is catching up must neither vote nor lead: to lead, it would vote for itself. */
    @Test
    void nodesVoteOnlyForTheirKind() throws Exception {
        var request = RequestVoteRequest.getDefaultInstance();
        var voter = new NewVoter(directory, new MetadataSpace(directory, 0), null);
        for (boolean isNew : new boolean[] {true, false}) {
            if (isNew) {
                voter.load(true);
            } else {
                voter.caughtUp();
            }
            assertEquals(isNew, voter.refuses(request, false));
            assertEquals(!isNew, voter.refuses(request, true));
        }
    }
}
