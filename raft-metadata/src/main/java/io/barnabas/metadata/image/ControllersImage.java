package io.barnabas.metadata.image;

import java.util.Collection;

import io.barnabas.protocol.metadata.RegisterControllerRecord;
import org.pcollections.TreePMap;

/**
 * The registered controllers. Their incarnation id is the id of their metadata directory. Immutable: callers must not
 * change the records that they get.
 */
public final class ControllersImage {
    static final ControllersImage EMPTY = new ControllersImage(TreePMap.empty());

    private final TreePMap<Integer, RegisterControllerRecord> controllers;

    private ControllersImage(TreePMap<Integer, RegisterControllerRecord> controllers) {
        this.controllers = controllers;
    }

    /** The registration of a controller; null if it has not registered. */
    public RegisterControllerRecord byId(int id) {
        return controllers.get(id);
    }

    /** All registrations, ordered by id. */
    public Collection<RegisterControllerRecord> all() {
        return controllers.values();
    }

    ControllersImage with(RegisterControllerRecord record) {
        return new ControllersImage(controllers.plus(record.controllerId(), record));
    }

    ControllersImage without(int id) {
        return controllers.containsKey(id) ? new ControllersImage(controllers.minus(id)) : this;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ControllersImage that && controllers.equals(that.controllers);
    }

    @Override
    public int hashCode() {
        return controllers.hashCode();
    }
}
