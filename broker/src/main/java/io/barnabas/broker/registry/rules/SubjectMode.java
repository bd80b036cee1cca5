package io.barnabas.broker.registry.rules;

import java.util.Optional;

import io.barnabas.broker.registry.state.QualifiedSubject;
import io.barnabas.broker.registry.state.RegistryImage;
import io.barnabas.broker.registry.state.RegistryKey.KeyType;

/** Which changes a subject accepts. */
public enum SubjectMode {
    READWRITE,
    READONLY,
    /** As the mode of a context, it also holds for the subjects that have their own. */
    READONLY_OVERRIDE,
    IMPORT;

    boolean isReadOnly() {
        return this == READONLY || this == READONLY_OVERRIDE;
    }

    /** A stored mode that we do not have, such as FORWARD, permits no change. */
    static Optional<SubjectMode> own(RegistryImage image, QualifiedSubject scope) {
        return image.value(KeyType.MODE.of(scope)).map(value -> EnumNames.find(SubjectMode.class, value.text("mode"))
                .orElse(READONLY));
    }

    static SubjectMode inForce(RegistryImage image, QualifiedSubject subject) {
        var modes = SubjectConfig.scopesOf(subject)
                .flatMap(scope -> own(image, scope).stream())
                .toList();
        return modes.contains(READONLY_OVERRIDE)
                ? READONLY_OVERRIDE
                : modes.stream().findFirst().orElse(READWRITE);
    }
}
