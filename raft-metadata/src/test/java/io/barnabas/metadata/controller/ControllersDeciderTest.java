package io.barnabas.metadata.controller;

import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.ControllerRegistrationRequest;
import io.barnabas.protocol.message.UnregisterControllerRequest;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

class ControllersDeciderTest {
    private static final int OTHER = 2;

    private final ControllersDecider controllers = new ControllersDecider(Deciders.NODE);
    private MetadataImage image = Deciders.cluster(1).apply(Deciders.level("metadata.version", 33));

    private void register(ControllerRegistrationRequest request) {
        image = image.applyAll(controllers
                .register(image, request.controllerId(OTHER).incarnationId(new Uuid(1, 2)))
                .records());
    }

    private ErrorCode unregister(int id) {
        var decision = controllers.unregister(image, new UnregisterControllerRequest().controllerId(id));
        image = image.applyAll(decision.records());
        return ErrorCode.of(decision.response().errorCode());
    }

    /** AddRaftVoter registers the address of a new voter, but does not know its features. */
    @Test
    void anAddressAloneKeepsTheFeatures() {
        var withFeatures = new ControllerRegistrationRequest();
        withFeatures.features().add(new ControllerRegistrationRequest.Feature().name("group.version"));
        register(withFeatures);
        var withAddress = new ControllerRegistrationRequest();
        withAddress.listeners().add(new ControllerRegistrationRequest.Listener().name("CONTROLLER"));
        register(withAddress);

        var registered = image.controllers().byId(OTHER);
        assertEquals("group.version", registered.features().get(0).name());
        assertEquals("CONTROLLER", registered.endPoints().get(0).name());
    }

    @Test
    void unregisters() {
        register(new ControllerRegistrationRequest());
        assertEquals(ErrorCode.INVALID_REQUEST, unregister(Deciders.NODE));
        assertEquals(ErrorCode.CONTROLLER_ID_NOT_REGISTERED, unregister(7));
        assertEquals(ErrorCode.NONE, unregister(OTHER));
        assertNull(image.controllers().byId(OTHER));
        assertEquals(ErrorCode.CONTROLLER_ID_NOT_REGISTERED, unregister(OTHER));
    }

    @Test
    void recordsOfAnOlderReleaseCannotUnregister() {
        register(new ControllerRegistrationRequest());
        image = image.apply(Deciders.level("metadata.version", 32));
        assertEquals(ErrorCode.UNSUPPORTED_VERSION, unregister(OTHER));
    }
}
