package io.barnabas.broker.network.peer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

import io.barnabas.broker.client.connection.Addresses;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.client.security.SettingsException;
import io.barnabas.broker.config.ClientProperties;
import io.barnabas.broker.peer.SourceAccess;
import io.barnabas.broker.text.TerminalEscapes;

/**
 * The client file that {@code mirror.source.config} names, as it was read at one time. Whoever may start a mirror
 * chooses its addresses, so the file itself says to which cluster its secrets may go.
 */
final class SourceFile {
    private static final String KEY = "mirror.source.config";
    private static final String SERVERS = "bootstrap.servers";
    private static final int DEFAULT_PORT = 9092;

    private final Path path;
    private final Map<String, String> values;

    private SourceFile(Path path, Map<String, String> values) {
        this.path = path;
        this.values = values;
    }

    /**
     * Reads the file for a secured source. It waits for the disk.
     *
     * @param toLog gets what only those may know who can read this node's files
     * @throws SettingsException if there is none, or if it is not meant for this source
     */
    static SourceFile read(SourceAccess access, Consumer<String> toLog) {
        var path = pathOf(access);
        try {
            var values = ClientProperties.resolve(ofClient(path, access, toLog));
            var settings = SecuritySettings.of(values);
            requireServers(settings, access);
            if (settings.text("security.protocol").orElse("PLAINTEXT").equalsIgnoreCase("PLAINTEXT")) {
                throw new SettingsException("The source needs TLS or authentication. Set security.protocol to SSL,"
                        + " SASL_SSL or SASL_PLAINTEXT.");
            }
            return new SourceFile(path, values);
        } catch (SettingsException e) {
            throw unusable(path, e);
        }
    }

    private static Path pathOf(SourceAccess access) {
        try {
            return access.clientFile()
                    .get()
                    .orElseThrow(
                            () -> new SettingsException("it needs TLS or authentication, and this broker has no client"
                                    + " file for it. Put one on each broker, and set " + KEY + " to its path."))
                    .toAbsolutePath();
        } catch (InvalidPathException e) {
            throw new SettingsException(KEY + " is not the path of a file.", e);
        }
    }

    /** One sentence for all that is no client file, so that the key cannot tell which paths exist. */
    private static Map<String, String> ofClient(Path path, SourceAccess access, Consumer<String> toLog) {
        String why;
        try {
            var values = written(path);
            if (values.containsKey(SERVERS)) {
                return values;
            }
            why = "It has no " + SERVERS + ".";
        } catch (IOException e) {
            why = e.getMessage();
        }
        toLog.accept(TerminalEscapes.name("The client file " + path + " (" + KEY + ") cannot be used. " + why));
        throw new SettingsException("It must be a readable text file with the line " + SERVERS + "=" + access.servers()
                + ". The broker's log says what is wrong.");
    }

    private static Map<String, String> written(Path path) throws IOException {
        // Opening a pipe would wait for ever.
        if (Files.exists(path) && !Files.isRegularFile(path)) {
            throw new IOException("It is not a regular file.");
        }
        if (Files.exists(path) && !Files.isReadable(path)) {
            throw new IOException("The user " + System.getProperty("user.name") + " may not read it.");
        }
        return ClientProperties.read(path.toString());
    }

    /**
     * The file must name all servers of the mirror, because the address of a broker may have come from any of them. The
     * sentences quote nothing from the file, because the key may name any file of this machine.
     */
    private static void requireServers(SecuritySettings settings, SourceAccess access) {
        var wanted = SERVERS + "=" + access.servers();
        var text = settings.text(SERVERS)
                .orElseThrow(() -> new SettingsException(
                        "It must say for which cluster it is. Add the line " + wanted + " to it."));
        if (text.contains("\"") || text.contains("'")) {
            throw new SettingsException(
                    "Remove the quotes from " + SERVERS + ": in a properties file they are a part" + " of the value.");
        }
        List<HostPort> servers;
        try {
            servers = addresses(text);
        } catch (IllegalArgumentException e) {
            throw new SettingsException(SERVERS + " must be a list of HOST:PORT, separated by commas.");
        }
        for (var address : addresses(access.servers())) {
            if (!servers.contains(address)) {
                throw new SettingsException(
                        "Add " + address + " to its " + SERVERS + ", if it is meant for that server.");
            }
        }
    }

    private static List<HostPort> addresses(String text) {
        return Addresses.parse(text, DEFAULT_PORT).stream()
                .map(SourceFile::inLowerCase)
                .toList();
    }

    private static HostPort inLowerCase(HostPort address) {
        return new HostPort(address.host().toLowerCase(Locale.ROOT), address.port());
    }

    Map<String, String> values() {
        return values;
    }

    /** Puts the name of the file in front of a sentence about its content. */
    SettingsException unusable(SettingsException why) {
        return unusable(path, why);
    }

    private static SettingsException unusable(Path path, Exception why) {
        return new SettingsException(
                "the client file " + path + " (" + KEY + ") cannot be used. " + why.getMessage(), why);
    }
}
