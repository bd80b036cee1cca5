package io.barnabas.broker.testing;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Reads the pages on the admin endpoints of brokers in this JVM. With {@link #ANY_PORT}, the brokers choose free ports
 * and log them. Create this object before the brokers, because it reads the ports from the log.
 */
public final class AdminPages implements AutoCloseable {
    /** The value of {@code admin.listeners} that lets a broker choose a free port. */
    public static final String ANY_PORT = "127.0.0.1:0";

    private static final Pattern URL = Pattern.compile("are at (https?://\\S+)");
    private static final long START_S = 30;

    private final CapturedLog log = CapturedLog.of("io.barnabas.broker.admin");
    private final HttpClient http = HttpClient.newHttpClient();

    /** Returns a page of the broker that opened its endpoint last. Waits until there is one. */
    public HttpResponse<String> get(String path) throws Exception {
        return get(url(), path);
    }

    /**
     * Returns the text of a page as soon as it has a status. On a slow machine a health check may fail for a moment,
     * because a thread did not run in time.
     */
    public String await(String path, int status) throws Exception {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_S);
        var answer = get(path);
        while (answer.statusCode() != status) {
            if (System.nanoTime() > deadlineNanos) {
                throw new AssertionError(path + " has status " + answer.statusCode() + ": " + answer.body());
            }
            TimeUnit.MILLISECONDS.sleep(50);
            answer = get(path);
        }
        return answer.body();
    }

    /** Returns the same page of each broker, in the order in which they opened their endpoints. Waits for all of them. */
    public List<String> ofEach(int brokers, String path) throws Exception {
        var pages = new ArrayList<String>();
        for (var url : urls(brokers)) {
            pages.add(get(url, path).body());
        }
        return pages;
    }

    /** Like {@link #ofEach}, but leaves out brokers that opened their endpoints later, and may have stopped. */
    public List<String> firstOfEach(int brokers, String path) throws Exception {
        var pages = new ArrayList<String>();
        for (var url : urls(brokers).subList(0, brokers)) {
            pages.add(get(url, path).body());
        }
        return pages;
    }

    /** The URL of the endpoint that was opened last. Waits until there is one. */
    public String url() throws InterruptedException {
        var urls = urls(1);
        return urls.get(urls.size() - 1);
    }

    public HttpResponse<String> get(String url, String path) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create(url + path)).build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    /** The URLs of all endpoints that were opened. Waits until there are so many. */
    public List<String> urls(int atLeast) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_S);
        while (true) {
            var urls = log.lines().stream()
                    .flatMap(line -> URL.matcher(line).results())
                    .map(found -> found.group(1))
                    .toList();
            if (urls.size() >= atLeast) {
                return urls;
            }
            if (System.nanoTime() > deadlineNanos) {
                throw new AssertionError(urls.size() + " of " + atLeast + " endpoints are open: " + log.lines());
            }
            TimeUnit.MILLISECONDS.sleep(5);
        }
    }

    @Override
    public void close() {
        log.close();
    }
}
