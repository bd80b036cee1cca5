package io.barnabas.compat.logins;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;

import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Prints a line for each client file in its arguments, as {@link ClientLibrary#run} says. Runs with Kafka 2.8 too. */
public final class JavaVisits {
    /** A key of the client file: whether to stay until the client has logged in again. */
    static final String TWICE = "logs.in.twice";

    private static final TopicPartition PARTITION = new TopicPartition(SecuredBrokers.TOPIC, 0);
    private static final int AT_ONCE = 5;

    private JavaVisits() {}

    public static void main(String[] files) throws InterruptedException, ExecutionException {
        Logger.getLogger("").setLevel(Level.WARNING);
        var threads = Executors.newFixedThreadPool(AT_ONCE);
        try {
            var visits = Stream.of(files).<Callable<String>>map(file -> () -> visit(Path.of(file)));
            for (var outcome : threads.invokeAll(visits.toList())) {
                System.out.println(outcome.get());
            }
        } finally {
            threads.shutdown();
        }
    }

    private static String visit(Path file) throws IOException, InterruptedException {
        var settings = new Properties();
        try (var in = Files.newInputStream(file)) {
            settings.load(in);
        }
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            var topics = new TreeSet<>(consumer.listTopics().keySet());
            var value = file.toString();
            consumer.assign(List.of(PARTITION));
            consumer.seek(PARTITION, write(settings, value).offset());
            var read = consumer.poll(Duration.ofMinutes(1)).iterator().next().value();
            return read.equals(value) ? "sees " + topics : "reads " + read;
        } catch (SslAuthenticationException e) {
            return "TLS fails: " + e.getClass().getSimpleName();
        } catch (AuthenticationException e) {
            return "login fails: " + e.getClass().getSimpleName() + ": " + e.getMessage();
        } catch (ExecutionException | RuntimeException e) {
            return e.toString();
        }
    }

    private static RecordMetadata write(Properties settings, String value)
            throws InterruptedException, ExecutionException {
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            var record = new ProducerRecord<String, String>(PARTITION.topic(), value);
            while (Boolean.parseBoolean(settings.getProperty(TWICE)) && !hasLoggedInAgain(producer)) {
                producer.send(record).get();
                // Only saves CPU time while the session runs out.
                Thread.sleep(50);
            }
            return producer.send(record).get();
        }
    }

    private static boolean hasLoggedInAgain(KafkaProducer<?, ?> producer) {
        return producer.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals("successful-reauthentication-total"))
                .anyMatch(metric -> (Double) metric.metricValue() > 0);
    }

    /** Sends the JAAS option {@code token} unseen, so that it is the broker that finds a flaw. */
    public static final class GivenToken implements AuthenticateCallbackHandler {
        private String token;

        private record Token(String value, Set<String> scope, long lifetimeMs, String principalName, Long startTimeMs)
                implements OAuthBearerToken {}

        @Override
        public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
            token = (String) entries.get(0).getOptions().get("token");
        }

        @Override
        public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
            for (var callback : callbacks) {
                if (!(callback instanceof OAuthBearerTokenCallback request)) {
                    throw new UnsupportedCallbackException(callback);
                }
                long now = System.currentTimeMillis();
                request.token(
                        new Token(token, Set.of(), now + Duration.ofHours(1).toMillis(), "alice", now));
            }
        }

        @Override
        public void close() {
            token = null;
        }
    }
}
