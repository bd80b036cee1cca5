package io.barnabas.compat.logins;

import java.nio.file.Path;
import java.util.List;

/** A real client that makes attempts. */
interface ClientLibrary {
    /** An attempt at one broker. */
    record Visit(Attempt attempt, String address) {}

    boolean supports(Attempt attempt);

    /**
     * On each visit, writes a record to {@link SecuredBrokers#TOPIC}, checks that it is there, and lists the topics.
     *
     * @return for each visit {@code sees [TOPIC, ...]}, or {@code TLS fails} or {@code login fails} with what the
     *     client tells its user
     */
    List<String> run(List<Visit> visits, Path folder) throws Exception;
}
