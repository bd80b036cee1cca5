package io.barnabas.broker.registry.rules;

import java.util.EnumSet;
import java.util.Optional;

import io.barnabas.broker.registry.state.RegistryError;

/** Reads the names of constants in any case. */
final class EnumNames {
    private EnumNames() {}

    static <E extends Enum<E>> Optional<E> find(Class<E> type, String name) {
        return EnumSet.allOf(type).stream()
                .filter(constant -> constant.name().equalsIgnoreCase(name.strip()))
                .findAny();
    }

    static <E extends Enum<E>> E parse(Class<E> type, String name, String what, RegistryError error) {
        return find(type, name)
                .orElseThrow(() -> error.exception(
                        "The " + what + " must be one of " + EnumSet.allOf(type) + ", not '" + name + "'."));
    }
}
