package io.barnabas.broker.tool.mirror;

import java.util.List;
import java.util.Optional;

/**
 * A reason why a command must not end with 0.
 *
 * @param risk empty for an obstacle that no flag removes
 * @param subject what exactly the operator accepts. A finding with another subject needs the flag again
 * @param sentence says what is wrong, and the remedy
 */
public record MigrationFinding(Optional<MigrationRisk> risk, String subject, String sentence) {
    public static MigrationFinding obstacle(String sentence) {
        return new MigrationFinding(Optional.empty(), "", sentence);
    }

    public static MigrationFinding of(MigrationRisk risk, String subject, String sentence) {
        return new MigrationFinding(Optional.of(risk), subject, sentence);
    }

    String withFlag() {
        return sentence
                + risk.map(kind -> " \"--accept " + kind.word() + "\" accepts that.")
                        .orElse("");
    }

    List<String> identity() {
        return List.of(risk.orElseThrow().word(), subject);
    }
}
