package io.barnabas.compat.faults;

import java.io.IOException;
import java.nio.file.Path;
import java.util.logging.FileHandler;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/** Keeps the newest warnings of Kafka's clients, because only they say why a client retries. */
final class ClientLog {
    private static final int BYTES_PER_FILE = 10 << 20;
    private static final Logger CLIENTS = Logger.getLogger("org.apache.kafka");

    private ClientLog() {}

    static void writeTo(Path folder) throws IOException {
        var files = new FileHandler(folder.resolve("clients-%g.log").toString(), BYTES_PER_FILE, 2);
        files.setFormatter(new SimpleFormatter());
        CLIENTS.setUseParentHandlers(false);
        CLIENTS.addHandler(files);
        CLIENTS.setLevel(Level.WARNING);
    }
}
