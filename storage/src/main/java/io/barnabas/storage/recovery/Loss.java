package io.barnabas.storage.recovery;

import java.nio.file.Path;
import java.util.Optional;

/**
 * A log may have had more records than it has after the start.
 *
 * @param description follows the name of the log in a sentence
 * @param setAside the stray log with the intact batches that were cut off
 */
public record Loss(String description, Optional<Path> setAside) {
    Loss(String description) {
        this(description, Optional.empty());
    }
}
