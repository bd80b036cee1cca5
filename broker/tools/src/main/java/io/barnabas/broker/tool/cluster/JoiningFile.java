package io.barnabas.broker.tool.cluster;

import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.ConfigTable;
import io.barnabas.broker.text.Spelling;
import io.barnabas.broker.tool.launch.CommandRefusedException;

/** Finds the slips in the file of a joining node that show without asking the cluster. */
final class JoiningFile {
    private static final List<String> DIRECTORIES = List.of("log.dirs", "log.dir", "metadata.log.dir");
    private static final Pattern COMMENT = Pattern.compile("\\s#");

    private JoiningFile() {}

    /** Refuses a slip after which the wrong directory would be formatted, and warns of the others. */
    static void check(BrokerConfig config, Consumer<String> warnings) {
        boolean usesDefault = !config.isSet("log.dirs") && !config.isSet("log.dir");
        new TreeMap<>(config.layers().ofFile()).forEach((key, value) -> {
            if (COMMENT.matcher(value).find()) {
                var sentence = "The value of " + key + " includes the # and what follows it. A comment needs a line of"
                        + " its own.";
                if (DIRECTORIES.contains(key)) {
                    throw new CommandRefusedException(sentence);
                }
                warnings.accept(sentence);
            }
            if (usesDefault
                    && !ConfigTable.BROKER.contains(key)
                    && Spelling.nearest(key, List.of("log.dirs", "log.dir")).isPresent()) {
                throw new CommandRefusedException(key + " is no setting, so the data would be in "
                        + config.logDirs().get(0) + ". Did you mean log.dirs?");
            }
        });
        if (usesDefault) {
            warnings.accept("log.dirs is not set, so the data will be in "
                    + config.logDirs().get(0) + ", which the system may empty.");
        }
        config.warnings().forEach(warnings);
    }
}
