package io.barnabas.metadata.controller;

import java.util.List;

import io.barnabas.metadata.controller.mirror.MirrorSupport;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.BrokerRegistrationRequest;
import io.barnabas.protocol.message.ControllerRegistrationRequest;
import org.junit.jupiter.api.Test;

import static io.barnabas.metadata.controller.MirrorBench.ofSource;
import static io.barnabas.metadata.controller.MirrorBench.request;
import static io.barnabas.protocol.ErrorCode.UNSUPPORTED_VERSION;
import static io.barnabas.protocol.mirror.MirrorAction.ADD_TOPICS;
import static io.barnabas.protocol.mirror.MirrorAction.FINISH;
import static io.barnabas.protocol.mirror.MirrorAction.MOVE;
import static io.barnabas.protocol.mirror.MirrorAction.START;
import static org.junit.jupiter.api.Assertions.assertEquals;

class MirrorSupportTest {
    private final MirrorBench bench = new MirrorBench(bound -> 0);

    @Test
    void aBrokerOfAnEarlierReleaseCountsEvenIfItIsFenced() {
        bench.image = bench.image.apply(Deciders.registration(4, true));
        bench.refuse(request(START), UNSUPPORTED_VERSION, "broker 4 runs an earlier release");
        bench.image = bench.image.apply(MirrorBench.upgraded(4));
        bench.succeed(request(START));
    }

    @Test
    void everyVoterMustHaveSaidThatItKnowsMirrors() {
        bench.voters(1, 2, 7);
        bench.refuse(request(START), UNSUPPORTED_VERSION, "controller 7");
        registerController(7, List.of());
        bench.refuse(request(START), UNSUPPORTED_VERSION, "controller 7");
        registerController(7, List.of(MirrorSupport.ofController()));
        registerController(8, List.of());
        bench.succeed(request(START));
    }

    @Test
    void withoutFixedVotersEveryRegisteredControllerCounts() {
        bench.image = bench.image.apply(Deciders.level("kraft.version", 1));
        registerController(8, List.of());
        bench.refuse(request(START), UNSUPPORTED_VERSION, "controller 8");
    }

    @Test
    void anEarlierReleaseDoesNotBarTheWayOut() {
        bench.succeed(request(START));
        bench.succeed(request(ADD_TOPICS, ofSource("t", 1)));
        bench.voters(1, 7);
        bench.refuse(request(ADD_TOPICS, ofSource("u", 1)), UNSUPPORTED_VERSION, "controller 7");
        bench.succeed("t", MOVE, FINISH);
    }

    @Test
    void aBrokerOfAnEarlierReleaseCannotJoinWhileThereIsAMirror() {
        bench.succeed(request(START));
        assertEquals(UNSUPPORTED_VERSION, registerBroker(false));
        assertEquals(ErrorCode.NONE, registerBroker(true));
        bench.succeed(request(FINISH));
        assertEquals(ErrorCode.NONE, registerBroker(false));
    }

    private void registerController(int id, List<ControllerRegistrationRequest.Feature> features) {
        var request = new ControllerRegistrationRequest().controllerId(id).features(features);
        bench.commit(new ControllersDecider(Deciders.NODE).register(bench.image, request));
    }

    private ErrorCode registerBroker(boolean knowsMirrors) {
        var request = new BrokerRegistrationRequest()
                .brokerId(4)
                .clusterId(Deciders.CLUSTER)
                .logDirs(List.of(Deciders.directory(4)))
                .listeners(List.of(new BrokerRegistrationRequest.Listener()));
        request.features()
                .add(new BrokerRegistrationRequest.Feature()
                        .name("metadata.version")
                        .maxSupportedVersion((short) 30));
        if (knowsMirrors) {
            request.features().add(MirrorSupport.ofBroker());
        }
        return ErrorCode.of(bench.deciders
                .registrations
                .register(bench.image, request, 0)
                .response()
                .errorCode());
    }
}
