package io.barnabas.broker.tool.launch;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.ObjLongConsumer;

import io.barnabas.broker.client.http.BoundedHttpClient;
import io.barnabas.broker.client.http.CallLimits;
import io.barnabas.broker.client.http.HttpStatus;
import io.barnabas.broker.client.http.NoResponseException;
import io.barnabas.broker.client.http.ResponseTooLargeException;
import io.barnabas.broker.text.TerminalEscapes;
import io.barnabas.protocol.pacing.ExponentialBackoff;

/** A server or a folder with jars in Maven's layout. */
interface MavenRepository {
    int TIMEOUT_MS = 30_000;
    int RETRIES = 3;
    ExponentialBackoff BACKOFF = new ExponentialBackoff(5_000, 20_000);

    /** Returns what the repository has in the place of this jar. The caller checks it. */
    byte[] read(PinnedJar jar) throws IOException;

    /** Before a retry, {@code pause} gets the reason, and waits so many milliseconds. */
    static MavenRepository at(String urlOrFolder, Path here, ObjLongConsumer<String> pause) {
        var text = urlOrFolder.strip();
        if (!text.matches("(?s)\\w+:/.*")) {
            return inFolder(here.resolve(text));
        }
        if (text.startsWith("file:")) {
            return inFolder(Path.of(URI.create(text.replace(" ", "%20"))));
        }
        if (!text.matches("(?i)https?://[^/@?#\\s][^@?#\\s]*")) {
            throw new CommandRefusedException(
                    "--repository needs a folder, or a URL of http or https without a user, a password or a query.");
        }
        var base = URI.create(text.replaceFirst("/*$", "/"));
        return jar -> download(base.resolve(jar.path()), jar.bytes(), pause);
    }

    /** One failure among so many requests is common, and the build of an image would then begin with the first jar again. */
    private static byte[] download(URI url, int bytes, ObjLongConsumer<String> pause) {
        // The page for an error may be larger than a small file.
        var limits = CallLimits.of(TIMEOUT_MS, Math.max(bytes, CallLimits.MIB));
        for (int failures = 0; ; failures++) {
            String problem;
            boolean isTemporary = true;
            try {
                var response = BoundedHttpClient.download(url, limits);
                int status = response.status();
                if (status != HttpStatus.OK) {
                    problem = "The request to " + url + " failed (HTTP status " + status + ").";
                    isTemporary = status == HttpStatus.TOO_MANY_REQUESTS || status >= HttpStatus.INTERNAL_ERROR;
                } else if (response.body().length < bytes) {
                    problem = "The response of " + url + " has only " + response.body().length + " of " + bytes
                            + " bytes.";
                } else {
                    return response.body();
                }
            } catch (NoResponseException | ResponseTooLargeException e) {
                problem = e.getMessage();
                isTemporary = e instanceof NoResponseException;
            }
            if (failures == RETRIES || !isTemporary) {
                throw new CommandRefusedException(problem
                        + " Run the command again to continue, or name another Maven repository with --repository.");
            }
            pause.accept(problem, BACKOFF.pauseMs(failures));
        }
    }

    private static MavenRepository inFolder(Path folder) {
        return jar -> {
            var file = folder.resolve(jar.path());
            if (!Files.isRegularFile(file)) {
                throw new CommandRefusedException(
                        "The folder " + TerminalEscapes.name(folder.toString()) + " has no " + jar.path() + ".");
            }
            try (var in = Files.newInputStream(file)) {
                return in.readNBytes(jar.bytes() + 1);
            }
        };
    }
}
