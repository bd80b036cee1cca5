package io.barnabas.compat.cluster;

/** What a node of a cluster is. */
public enum Role {
    BROKER,
    CONTROLLER,
    BOTH;

    String processRoles() {
        return switch (this) {
            case BROKER -> "broker";
            case CONTROLLER -> "controller";
            case BOTH -> "broker,controller";
        };
    }

    String listeners(int port, int controllerPort) {
        var ofBroker = "PLAINTEXT://127.0.0.1:" + port;
        var ofController = "CONTROLLER://127.0.0.1:" + controllerPort;
        return switch (this) {
            case BROKER -> ofBroker;
            case CONTROLLER -> ofController;
            case BOTH -> ofBroker + "," + ofController;
        };
    }
}
