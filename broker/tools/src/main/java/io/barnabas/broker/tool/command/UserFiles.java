package io.barnabas.broker.tool.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.security.ScramAlgorithm;
import io.barnabas.broker.tool.security.ClientFile;
import io.barnabas.broker.tool.security.LoginFiles;
import io.barnabas.broker.tool.security.SecretFiles;
import io.barnabas.broker.tool.terminal.TextFile;
import joptsimple.OptionParser;

/**
 * The client files that {@code barnabas user} writes. They are drafted before the password changes, so that a generated
 * one is not lost to a full disk, and get their names afterwards.
 */
final class UserFiles implements AutoCloseable {
    private static final String JAVA = "write-java";
    private static final String LIBRDKAFKA = "write-librdkafka";

    private final Map<String, SecretFiles.Draft> drafts = new LinkedHashMap<>();

    static void declare(OptionParser parser) {
        parser.accepts(
                        JAVA,
                        "writes a client file for Java and --command-config, or puts the credentials into an existing one")
                .withRequiredArg()
                .describedAs("FILE");
        parser.accepts(LIBRDKAFKA, "writes a client file for librdkafka and kcat -F")
                .withRequiredArg()
                .describedAs("FILE");
    }

    static boolean areWanted(Call call) {
        return call.has(JAVA) || call.has(LIBRDKAFKA);
    }

    void draft(Call call, String user, String password, List<ScramAlgorithm> mechanisms) throws IOException {
        if (!areWanted(call)) {
            return;
        }
        if (call.value(JAVA).equals(call.value(LIBRDKAFKA))) {
            throw new IllegalArgumentException("--" + JAVA + " and --" + LIBRDKAFKA + " need different files.");
        }
        var texts = new LoginFiles(connection(call, user), user, password, mechanisms);
        if (call.has(JAVA)) {
            add(call.value(JAVA).orElseThrow(), texts.forJava());
        }
        if (call.has(LIBRDKAFKA)) {
            var name = call.value(LIBRDKAFKA).orElseThrow();
            if (Files.exists(Path.of(name))
                    && TextFile.read(name).lines().noneMatch(("sasl.username=" + user)::equals)) {
                throw isOfAnother(name, user);
            }
            add(name, texts.forLibrdkafka());
        }
    }

    private static Map<String, String> connection(Call call, String user) throws IOException {
        var existing = call.value(JAVA).filter(name -> Files.exists(Path.of(name)));
        if (existing.isEmpty()) {
            return LoginFiles.connectionLike(call.clientFile(), call.servers());
        }
        var written = ClientFile.properties(existing.get());
        if (!LoginFiles.areFreeFor(user, ClientFile.of(written))) {
            throw isOfAnother(existing.get(), user);
        }
        return written;
    }

    private static IOException isOfAnother(String file, String user) {
        return new IOException(file + " exists and is not the client file of " + user + ". Choose another name.");
    }

    private void add(String name, String text) throws IOException {
        var file = Path.of(name);
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new IOException(name + " is not a regular file.");
        }
        try {
            drafts.put(name, SecretFiles.draft(file, text));
        } catch (IOException e) {
            throw new IOException(name + " cannot be written. Check that its folder exists and is writable.", e);
        }
    }

    /** Gives the files their names, and returns these. */
    List<String> publish() throws IOException {
        for (var draft : drafts.values()) {
            draft.publish();
        }
        return new ArrayList<>(drafts.keySet());
    }

    /** Leaves the drafts beside the files, whose old password may still be the right one. Says where they are. */
    List<String> keep() {
        var sentences = new ArrayList<String>();
        drafts.forEach((name, draft) -> draft.keep()
                .ifPresent(kept -> sentences.add(kept + " has the new password, and can replace " + name + ".")));
        return sentences;
    }

    @Override
    public void close() throws IOException {
        for (var draft : drafts.values()) {
            draft.close();
        }
    }
}
